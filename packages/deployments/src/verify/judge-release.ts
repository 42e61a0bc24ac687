import { type ErrorRecord, type FactDefinition, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { actionsFor, factOf, formatUtcSecond, toAction } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import type { AwaitedRollout } from './awaited-rollout.ts'
import {
  callsAreTooFew,
  errorIsNew,
  fewCallsSucceed,
  firstCallsAreOpen,
  handlerIsBroken,
  handlerMayDoWorse,
  movedCallsFailAgain,
  nodeIsWeak,
  oldCodeMayAnswer,
  queueIsInherited,
} from './call-rules.ts'
import { calledServiceFails, stepFails } from './effect-rules.ts'
import {
  judgeReleaseHandlers,
  type ReleaseEvidence,
  type ReleaseRule,
  type InterimResult,
  type VerifyProgress,
} from './evidence.ts'
import { keysAreHeld } from './held-keys.ts'
import { inheritanceIn } from './inheritance.ts'
import { passed, wasSuperseded } from './pass.ts'
import { rateWarnings } from './rate-changes.ts'
import { rateHint } from './rate.ts'
import { noteComparisonLimits, noteUnseenHandlers } from './release-words.ts'
import type { ServiceRelease } from './release.ts'
import { withRollback } from './rollback.ts'
import {
  smokeCallsAreOpen,
  smokeCallsOf,
  smokeTestFailed,
  smokeTestMadeNoCall,
  smokeTestRuns,
} from './smoke-rules.ts'
import {
  deploymentIsDown,
  downtimeNotes,
  mayBeWarmingUp,
  onlySlowFirstCalls,
  waitingCallsAreOpen,
} from './start-rules.ts'
import { unjudgedCallsFail } from './unjudged-failures.ts'
import type { VerifyReport } from './verify-report.ts'
import { moreCallsWait } from './wait-rules.ts'

/** What one read shows about a release. */
export interface ReleaseResult extends Pick<
  VerifyReport,
  | 'result'
  | 'rule'
  | 'because'
  | 'calls'
  | 'handlers'
  | 'notes'
  | 'nextSteps'
  | 'error'
  | 'downtime'
  | 'warnings'
  | 'rollback'
> {
  /** What a further read could bring, as a clause after "because"; null if the result is final. */
  readonly waitsFor: string | null
  /** A warning that the run will probably end for lack of calls. */
  readonly hint?: string | undefined
  readonly smokeCalls?: number
}

/** The facts that a judgement needs. */
export const verifyFacts: readonly FactDefinition<unknown, 'cluster'>[] = [
  facts.adminApi,
  facts.deployments,
  facts.services,
  facts.invocations,
  facts.outcomes,
  facts.failingCalls,
]

/** The first rule that applies gives the result. If none does, the release has passed. */
const rules: readonly ReleaseRule[] = [
  deploymentIsDown,
  keysAreHeld,
  mayBeWarmingUp,
  handlerIsBroken,
  smokeTestFailed,
  stepFails,
  nodeIsWeak,
  errorIsNew,
  smokeTestRuns,
  waitingCallsAreOpen,
  onlySlowFirstCalls,
  movedCallsFailAgain,
  unjudgedCallsFail,
  fewCallsSucceed,
  queueIsInherited,
  moreCallsWait,
  smokeCallsAreOpen,
  handlerMayDoWorse,
  calledServiceFails,
  smokeTestMadeNoCall,
  firstCallsAreOpen,
  oldCodeMayAnswer,
  callsAreTooFew,
  wasSuperseded,
]

/** The result if the run ended now. `readable` is the last earlier read that has shown the calls, or else the deployments. */
export const judgeRelease = (
  snapshot: Snapshot,
  release: ServiceRelease,
  watch: VerifyProgress,
  readable = snapshot,
): ReleaseResult => {
  const { id } = release.deployment
  const registered = valueOf(snapshot, facts.deployments)
  if (registered?.some((one) => one.id === id) === false)
    return { ...nothingSeen, rule: 'replaced', because: `${id} was removed during the run` }
  const [error] = verifyFacts.flatMap((fact) => {
    const read = factOf(snapshot, fact)
    return read.status === 'unavailable' ? read.error : []
  })
  if (error !== undefined) return withoutCalls(judgeReleaseHandlers(readable, release, watch), error)
  const evidence = judgeReleaseHandlers(snapshot, release, watch)
  const ruling = rules.reduce<InterimResult | undefined>((found, rule) => found ?? rule(evidence), undefined)
  return resultOf(ruling ?? passed(evidence), evidence)
}

/** The judgement if something could not be read. */
export const unreadResult = (what: string, error: ErrorRecord): ReleaseResult => ({
  ...nothingSeen,
  rule: 'unread',
  because: `${what} could not be read`,
  notes: [`${error.code}: ${error.message}`],
  nextSteps: actionsFor(error).map(toAction),
  error,
})

/** The result if the awaited registration has not come. */
export const unregisteredResult = (
  word: string | null,
  since: Instant | undefined,
  { notes, steps }: AwaitedRollout,
): ReleaseResult => ({
  ...nothingSeen,
  rule: 'not-registered',
  because: `${word === null ? 'nothing was' : `${word} was not`} registered since ${since === undefined ? 'the run began' : formatUtcSecond(since)}`,
  notes,
  nextSteps: [
    ...steps,
    ...(since === undefined
      ? ['To include earlier registrations, add --since with the time at which the rollout began.']
      : []),
  ].map(toAction),
})

const nothingSeen = {
  result: 'inconclusive',
  calls: 0,
  handlers: [],
  notes: [],
  nextSteps: [],
  error: null,
  waitsFor: null,
} as const

/** Only a failed smoke test gives a result without the calls. The rollback rests on what was read before. */
const withoutCalls = (evidence: ReleaseEvidence, error: ErrorRecord): ReleaseResult => {
  const unread = {
    ...unreadResult('the calls', error),
    calls: evidence.settledCalls,
    handlers: evidence.handlers,
  }
  const ruling = smokeTestFailed(evidence)
  if (ruling === undefined)
    return { ...unread, ...withRollback(actionsFor(error), unread, evidence), waitsFor: unread.because }
  const { steps, notes = [], blame: _, ...rest } = ruling
  return { ...unread, ...rest, notes: [...notes, ...unread.notes], ...withRollback(steps, ruling, evidence) }
}

/** Adds what every result reports. */
const resultOf = (
  { steps, notes = [], waitsFor, blame, ...ruling }: InterimResult,
  evidence: ReleaseEvidence,
): ReleaseResult => {
  const { snapshot, release, verdicts, handlers, isSuperseded } = evidence
  const inheritance = inheritanceIn(verdicts)
  const common = [...downtimeNotes(evidence), ...inheritance.notes, ...noteUnseenHandlers(evidence)]
  const open = valueOf(snapshot, facts.invocations)?.open ?? []
  const isOver = isSuperseded && open.every(({ deployment }) => deployment !== release.deployment.id)
  const seen = {
    ...ruling,
    calls: evidence.settledCalls,
    smokeCalls: smokeCallsOf(evidence),
    handlers,
    ...(evidence.downtime && { downtime: evidence.downtime }),
    error: null,
    waitsFor: isOver ? null : waitsFor,
  }
  if (ruling.result === 'failed')
    return { ...seen, notes: [...notes, ...common], ...withRollback(steps, { ...ruling, blame }, evidence) }
  const warnings = rateWarnings(evidence)
  return {
    ...seen,
    notes: [
      ...(isSuperseded ? ['A newer deployment gets the new calls.'] : []),
      ...common,
      ...noteComparisonLimits(evidence),
      ...notes,
    ],
    ...withRollback([...inheritance.steps, ...steps], ruling, evidence),
    hint: rateHint(evidence),
    ...(warnings.length > 0 && { warnings }),
  }
}
