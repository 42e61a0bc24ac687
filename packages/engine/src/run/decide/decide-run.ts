import { errorRecord, type Lifecycle, type Snapshot } from '@restate-preflight/core'
import type { TimedRead } from '../../drive/timeline.ts'
import { confirmedChecks } from '../confirm/rechecks.ts'
import { recheckRead, type RecheckProgress } from '../confirm/confirm.ts'
import { type Decide, done, type Next } from '../../drive/decide.ts'
import type { ConfirmedOutcome, JudgedCheck } from '../../judge/judged-check.ts'
import { silentNodes, withFindingAges } from '../sightings.ts'
import { briefReadBefore } from './brief-reads.ts'
import { fullRequest, pollRequest } from './requests.ts'
import { firstRule, type RuleInput, type RunStep, settleLeftMs } from './rules.ts'
import { type RunPlan, type RunSituation, situationAfter } from './situation.ts'
import { checksWithCauses, unreadForCauses, withFurtherFacts } from './causes.ts'

/** The results of a run, before waivers and the gate. */
export interface RunFindings {
  /** The snapshot that was checked, with its derived facts. */
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  readonly checks: readonly JudgedCheck[]
  /** The read that was checked. */
  readonly read: TimedRead
  /** The snapshot as it was read, and its re-checks. Checking them again gives the same results. */
  readonly first: Snapshot
  readonly rereads: readonly Snapshot[]
}

/** Why a run pauses, with the snapshot that it is checking. */
export type RunProgress = { readonly snapshot: Snapshot } & (
  | { readonly kind: 'settling'; readonly awaited: readonly string[]; readonly leftMs: number }
  | ({ readonly kind: 'confirming' } & RecheckProgress)
)

const pollMs = 1_000

/** The decision of `check`, `gate` and `serve`: applies the rules to the reads so far, and turns their step into a read or a result. */
export const decideRun = (plan: RunPlan): Decide<RunFindings, RunProgress> => {
  const situationIn = foldReads<RunSituation>((before, read) => situationAfter(before, read, plan))
  return ({ startedMs, reads }, now) => {
    const situation = situationIn(reads)
    if (situation === undefined) return { kind: 'read', request: fullRequest(plan.needs) }
    const input = { ...now, situation, plan, startedMs }
    return carryOut(firstRule(input).step, input)
  }
}

const carryOut = (step: RunStep, input: RuleInput): Next<RunFindings, RunProgress> => {
  const { situation, plan, nowMs } = input
  const { snapshot } = situation
  switch (step.kind) {
    case 'poll': {
      const { leftMs = settleLeftMs(input) } = step
      return {
        kind: 'read',
        request: pollRequest(plan.needs, snapshot),
        atMs: nowMs + Math.min(pollMs, leftMs),
        progress: { kind: 'settling', snapshot, awaited: step.awaited, leftMs },
      }
    }
    case 'read-all':
      return {
        kind: 'read',
        request: fullRequest(plan.needs, step.asksSilentNodes ? undefined : silentNodes(snapshot)),
      }
    case 'recheck': {
      const read = recheckRead(situation, step.afterMs, input)
      const brief = input.isLive ? briefReadBefore(situation, step.afterMs, nowMs) : null
      return { ...read, ...brief, progress: { ...read.progress, kind: 'confirming', snapshot } }
    }
    case 'read-causes':
      return {
        kind: 'read',
        request: {
          ...fullRequest(unreadForCauses(situation, plan), silentNodes(snapshot)),
          isForCauses: true,
        },
      }
    case 'start-over':
      return { kind: 'read', request: fullRequest(plan.needs) }
    case 'report':
      return done(observed(situation, checksWithCauses(situation, plan)))
    case 'report-passes-as-unknown':
      return done(observed(situation, confirmedChecks(situation).map(withoutPasses)))
  }
}

const observed = (situation: RunSituation, checks: readonly JudgedCheck[]): RunFindings => {
  const { snapshot, lifecycle, read, rechecks } = situation
  // Costly facts are large, so they are only saved if they have shown a cause.
  const saved = checks.some(({ onlyInOutage }) => onlyInOutage)
    ? withFurtherFacts(read.snapshot, situation)
    : read.snapshot
  const first = withFindingAges(saved, situation.sightings)
  return { snapshot, lifecycle, checks, read, first, rereads: rechecks.map((recheck) => recheck.snapshot) }
}

/** Turns outdated passes into unknown outcomes. Findings that count are kept. */
const withoutPasses = (judged: JudgedCheck): JudgedCheck => ({
  ...judged,
  judgements: judged.judgements.map(({ target, outcome }) => ({
    target,
    outcome: isPass(outcome) ? { kind: 'unknown', error: errorRecord('RP6008') } : outcome,
  })),
})

const isPass = (outcome: ConfirmedOutcome): boolean =>
  outcome.kind === 'finding'
    ? outcome.drafts.every(({ confirmation }) => confirmation === 'transient')
    : outcome.kind === 'pass'

/**
 * Creates a function that reduces the reads of a timeline to a state; undefined without reads. It remembers the last state, so that a
 * growing timeline has each read judged once.
 */
const foldReads = <State>(
  step: (before: State | undefined, read: TimedRead) => State,
): ((reads: readonly TimedRead[]) => State | undefined) => {
  let known: { readonly read: TimedRead; readonly state: State } | undefined
  return (reads) => {
    const from = known === undefined ? 0 : reads.lastIndexOf(known.read) + 1
    if (from === 0) known = undefined
    for (const read of reads.slice(from)) known = { read, state: step(known?.state, read) }
    return known?.state
  }
}
