import { PreflightError } from '@restate-preflight/core'
import { canI, readMembership } from '@restate-preflight/engine'
import type { Change } from './change.ts'
import type { Guard } from './guard.ts'
import { upgradeBegunBy } from './image.ts'
import type { Objects } from './objects.ts'
import { fabricAddressesOf } from './pod-nodes.ts'
import { questionFor } from './question.ts'
import { answerRules, changeRules, nodeRules, objectRules, type Rule, type WithObjects } from './rules.ts'
import { allowed, type Verdict } from './verdict.ts'

/** A verdict, and the objects that it rests on; null if it needed none. */
export interface Judgement extends Verdict {
  readonly objects: Objects | null
}

/**
 * The verdict of the first rule that applies. Each group of rules needs one more read, which is only made if no earlier rule applies.
 * Writes nothing.
 * @throws PreflightError if Kubernetes cannot be read, or when the signal fires.
 */
export const judge = async (
  guard: Omit<Guard, 'api'>,
  change: Change,
  readObjects: () => Promise<Objects>,
  signal: AbortSignal,
): Promise<Judgement> => {
  const early = firstVerdict(changeRules, change)
  if (early !== null) return { ...early, objects: null }
  const objects = await readObjects()
  const seen = { ...objects, change, settings: guard.settings }
  return { ...(firstVerdict(objectRules, seen) ?? (await askRestate(guard, seen, signal))), objects }
}

const askRestate = async (
  guard: Omit<Guard, 'api'>,
  known: WithObjects,
  signal: AbortSignal,
): Promise<Verdict> => {
  const { tool, checks, clock, settings } = guard
  await using source = await guard.openCluster(fabricAddressesOf(known.pods))
  const seen = { ...known, membership: await readMembership({ source, clock, signal }) }
  throwIfLate(signal)
  const byNodes = firstVerdict(nodeRules, seen)
  if (byNodes !== null) return byNodes
  const question = questionFor(seen)
  const { step, nodes: names, alreadyDown } = question
  const downtimeMs = step === 'restart' ? settings.approvalTimeoutMs : undefined
  const { report } = await canI({
    tool,
    source,
    checks,
    clock,
    signal,
    step,
    nodes: { names },
    to: upgradeBegunBy(seen),
    alreadyDown,
    downtimeMs,
  })
  throwIfLate(signal)
  return (
    firstVerdict(answerRules, { ...seen, question, report }) ?? {
      ...allowed('safe', report.because),
      rule: 'can-i',
    }
  )
}

const firstVerdict = <Seen>(rules: readonly Rule<Seen>[], seen: Seen): Verdict | null => {
  for (const rule of rules) {
    const judged = rule.judge(seen)
    if (judged !== null) return { ...judged, rule: rule.name }
  }
  return null
}

/** A read that was cut short shows nodes as silent that may work. */
const throwIfLate = ({ aborted }: AbortSignal): void => {
  if (aborted)
    throw new PreflightError('RP1272', 'the cluster could not be read within the timeout of the webhook')
}
