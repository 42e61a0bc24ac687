import {
  errorRecord,
  type Check,
  type FindingDraft,
  type Lifecycle,
  type Snapshot,
  type Target,
} from '@restate-preflight/core'
import { errorCodes, evaluateCheck, type Judgement, messageOf } from '@restate-preflight/core/host'
import { createScopeRule } from './applies.ts'
import { withholdPasses } from './stray-errors.ts'
import { judgeWithBans } from './judge-for-bans.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { TimeLimitReached, withTimeLimit } from './time-limit.ts'

export interface JudgedPlan {
  readonly planned: PlannedCheck
  readonly judgements: readonly Judgement[]
  readonly durationMs: number
}

/** A finding with its check and target. */
export interface FoundDraft {
  readonly planned: PlannedCheck
  readonly target: Target
  readonly draft: FindingDraft
}

/**
 * A check only computes over a snapshot, so if it takes this long, it does not return. Each check needs a few microseconds for each
 * partition: with 65,535 partitions and 130,000 facts, all checks took 14 s. If all checks together exceed the limit, each one runs
 * again on its own.
 */
const checkLimitMs = (snapshot: Snapshot): number => 2_000 + Math.round(factsIn(snapshot) / 3)

const factsIn = ({ facts }: Snapshot): number =>
  Object.values(facts).reduce((count, bySubject) => count + Object.keys(bySubject).length, 0)

/**
 * Runs each check on a snapshot, in the order of the plan. An error in one check does not affect the others. A check that does not
 * return is aborted and reported as RP7002.
 */
export const judgeSnapshot = (
  plan: readonly PlannedCheck[],
  snapshot: Snapshot,
  lifecycle: Lifecycle,
): readonly JudgedPlan[] => {
  const limitMs = checkLimitMs(snapshot)
  const judge = (planned: PlannedCheck, evaluate: typeof evaluateCheck): JudgedPlan => {
    const started = performance.now()
    const { check, options, onRead } = planned
    const results = judgeWithBans(planned, snapshot, (seen) =>
      evaluate(check, { snapshot: seen, lifecycle, options, outside: createScopeRule(check, seen), onRead }),
    )
    const judgements = withholdPasses(planned, results)
    return { planned, judgements, durationMs: Math.round((performance.now() - started) * 10) / 10 }
  }
  // Each time limit costs a thread, so all checks share one. Only if it is exceeded, the checks run one by one to find the cause.
  try {
    return withTimeLimit(limitMs, () => plan.map((planned) => judge(planned, evaluateCheck)))
  } catch {
    return plan.map((planned) => judge(planned, (check, input) => evaluateWithin(limitMs, check, input)))
  }
}

/** Every finding in the results. */
export const listFoundDrafts = (judged: readonly JudgedPlan[]): readonly FoundDraft[] =>
  judged.flatMap(({ planned, judgements }) =>
    judgements.flatMap(({ target, outcome }) =>
      outcome.kind === 'finding' ? outcome.drafts.map((draft) => ({ planned, target, draft })) : [],
    ),
  )

const evaluateWithin = (
  limitMs: number,
  check: Check,
  input: Parameters<typeof evaluateCheck>[1],
): readonly Judgement[] => {
  try {
    return withTimeLimit(limitMs, () => evaluateCheck(check, input))
  } catch (error) {
    const code = error instanceof TimeLimitReached ? errorCodes.checkTimedOut : errorCodes.checkThrew
    const reason = messageOf(error)
    const record = errorRecord(code, {
      target: check.id,
      message: `${check.id}: ${reason}`,
      layers: ['check', reason],
    })
    return [{ target: { kind: check.per, id: '*' }, outcome: { kind: 'error', error: record } }]
  }
}
