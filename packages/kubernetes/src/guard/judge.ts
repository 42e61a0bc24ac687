import { PreflightError } from '@restate-preflight/core'
import { readStoreMembers } from '@restate-preflight/core/host'
import type { SnapshotSource } from '@restate-preflight/engine'
import { canI, findUnreadCalls, readMembership, whySendsUnread } from '@restate-preflight/maintenance'
import type { RestatePod } from '../restate-pods.ts'
import { isJustApproved } from './approvals.ts'
import type { GuardedChange } from './change.ts'
import type { Guard } from './guard.ts'
import { upgradeBegunBy } from './image.ts'
import type { Objects } from './objects.ts'
import { fabricAddressesOf } from './pod-nodes.ts'
import { acceptedIn, isRemoval, buildGuardQuestion, type WithNodes } from './question.ts'
import {
  answerRules,
  changeRules,
  nodeRules,
  objectRules,
  ownNodeRules,
  type GuardRule,
  type WithObjects,
} from './rules.ts'
import { silentNodesIn } from './silent-nodes.ts'
import type { State } from './state.ts'
import { isOperated } from './stateful-set.ts'
import { settingsBegunBy } from './turned-on.ts'
import { allowed, type GuardVerdict, withOverrides } from './verdict.ts'
import { findFault, type NodeFault } from './voluntary.ts'

/** A verdict, with the weak members if it has measured the nodes. */
type MeasuredVerdict = GuardVerdict & Pick<State, 'weakMembers'>

/** A verdict, and the objects that it rests on; null if it needed none. */
export interface VerdictWithObjects extends MeasuredVerdict {
  readonly objects: Objects | null
}

/**
 * The verdict of the first rule that applies. Each group of rules needs one more read, which is only awaited if no earlier rule applies.
 * Writes nothing.
 * @throws PreflightError if Kubernetes cannot be read, or when the signal fires.
 */
export const judge = async (
  guard: Omit<Guard, 'api'>,
  change: GuardedChange,
  readObjects: () => Promise<Objects>,
  signal: AbortSignal,
): Promise<VerdictWithObjects> => {
  const alone = judgeAlone(change)
  if (alone !== null) return { ...alone, objects: null }
  const reading = readObjects()
  const fault = 'pod' in change ? await askUnlessApproved(guard, change.pod, reading, signal) : null
  const early = firstVerdict(ownNodeRules, fault)
  if (early !== null) return { ...early, objects: null }
  const objects = await reading
  const seen = { ...objects, change, settings: guard.settings }
  const verdict = firstVerdict(objectRules, { ...seen, fault }) ?? (await askRestate(guard, seen, signal))
  const wanted = change.operation === 'scale-down' ? change.after : objects.statefulSet
  const held = isRemoval(change, objects)
    ? { replicas: wanted?.spec?.replicas, isOperated: isOperated(wanted) }
    : 'pod'
  return { ...withOverrides(verdict, held, guard.settings), objects }
}

/** The verdict that needs no read; null if there is none. It is never a denial. */
export const judgeAlone = (change: GuardedChange): GuardVerdict | null => firstVerdict(changeRules, change)

/** A pod whose node hangs often becomes unready while the guard waits for the node. The API server then asks again, and must not wait twice. */
const askUnlessApproved = (
  guard: Omit<Guard, 'api'>,
  pod: RestatePod,
  reading: Promise<Objects>,
  signal: AbortSignal,
): Promise<NodeFault | null> => {
  const asking = findFault(guard, pod, async () => (await reading).pods, signal)
  const unlessApproved = ({ state, readAtMs }: Objects) =>
    isJustApproved(pod, state, readAtMs) ? null : asking
  return Promise.race([asking, reading.then(unlessApproved, () => asking)])
}

const askRestate = async (
  guard: Omit<Guard, 'api'>,
  known: WithObjects,
  signal: AbortSignal,
): Promise<MeasuredVerdict> => {
  await using source = await guard.openCluster(fabricAddressesOf(known.pods))
  const seen = { ...known, membership: await readMembership({ source, clock: guard.clock, signal }) }
  const silent = silentNodesIn(seen.membership)
  throwIfLate(signal, silent)
  const verdict = firstVerdict(nodeRules, seen) ?? (await askCanI(guard, source, seen, signal))
  throwIfLate(signal, silent)
  return verdict.outcome === 'denied'
    ? { ...verdict, message: [verdict.message, ...silent].join(' ') }
    : verdict
}

const askCanI = async (
  { tool, checks, clock, settings, openHistory }: Omit<Guard, 'api'>,
  source: SnapshotSource,
  seen: WithNodes,
  signal: AbortSignal,
): Promise<MeasuredVerdict> => {
  const question = buildGuardQuestion(seen)
  const { step, nodes: names, alreadyDown } = question
  const downtimeMs = step === 'restart' ? settings.approvalTimeoutMs : undefined
  const to = upgradeBegunBy(seen)
  const { report, snapshot, caveats } = await canI({
    tool,
    source,
    history: openHistory?.(),
    checks,
    clock,
    signal,
    step,
    nodes: { names },
    to,
    turnsOn: settingsBegunBy(seen),
    alreadyDown,
    downtimeMs,
    accepted: acceptedIn(seen),
    weakMembers: seen.state.weakMembers,
  })
  const unreadCalls =
    to === undefined
      ? null
      : (findUnreadCalls(snapshot, to)?.because ?? whySendsUnread(snapshot, { to }, acceptedIn(seen)))
  const verdict = firstVerdict(answerRules, { ...seen, question, report, unreadCalls }) ?? {
    ...allowed(
      'safe',
      report.because,
      ...(unreadCalls === null ? [] : [`Accepted: ${unreadCalls.replace(/\.$/, '')}.`]),
      ...caveats,
    ),
    ...(report.wouldNotStart && { isWarning: true }),
    rule: 'can-i',
  }
  const { members } = readStoreMembers(snapshot)
  const weakMembers = members.flatMap(({ node, slowness }) => (slowness === null ? [] : { node, slowness }))
  return members.length === 0 ? verdict : { ...verdict, weakMembers }
}

const firstVerdict = <Seen>(rules: readonly GuardRule<Seen>[], seen: Seen): GuardVerdict | null => {
  for (const rule of rules) {
    const judged = rule.judge(seen)
    if (judged !== null) return { ...judged, rule: rule.name }
  }
  return null
}

/** A read that was cut short shows nodes as silent that may work. */
const throwIfLate = ({ aborted }: AbortSignal, silent: readonly string[]): void => {
  const late = 'the cluster could not be read within the timeout of the webhook.'
  if (aborted) throw new PreflightError('RP1272', [late, ...silent].join(' '))
}
