import { type Lifecycle, preflight, type Snapshot } from '@restate-preflight/core'
import { actionsFor, cautionFor, lifecycleOf, toAction } from '@restate-preflight/core/host'
import type { PlannedCheck } from '@restate-preflight/engine'
import {
  checksFor,
  confirming,
  done,
  type Done,
  findingsOf,
  findMissingComparison,
  guardsAmong,
  judgeSnapshot,
  type Moment,
  type NextRead,
  planOnlyForBans,
  type RecheckProgress,
  type RestartBan,
  type RestartDoubt,
  type Timeline,
} from '@restate-preflight/engine/parts'
import { type Judged, noDetails } from './question.ts'

/** A snapshot with the state of the cluster, and the results of the checks that can forbid stopping any node. */
export interface ClusterReading {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  /** The answer to every question while nodes that stop may not start again, or lose data that only they have; otherwise null. */
  readonly danger: Judged | null
  /** The answer instead of yes while a check has no result; otherwise null. */
  readonly doubt: Judged | null
  /** The answer instead of yes while the history cannot be compared; otherwise null. */
  readonly uncompared: Judged | null
}

/**
 * Runs these checks on the first read of a timeline. Their findings are re-checked like in any run, because nodes need a few seconds to notice
 * changed metadata.
 */
export const guarding = (
  checks: readonly PlannedCheck[],
  snapshot: Snapshot,
  timeline: Timeline,
  now: Moment,
): Done<ClusterReading> | Omit<NextRead<never, RecheckProgress>, 'handOver'> => {
  const lifecycle = lifecycleOf(snapshot)
  const guards = guardsAmong(checks).map(planOnlyForBans)
  const judged = judgeSnapshot(checksFor(guards, snapshot), snapshot, lifecycle)
  const policy = { mode: 'findings', failOn: 'low', showsOnlyWorst: true, mayBeExcused: () => false } as const
  const next = confirming({ ...policy, judged })(timeline, now)
  if (next.kind === 'read') return next
  const search = { guards: next.result.checks, notRun: [], historyError: findMissingComparison(snapshot) }
  const { ban, doubts } = findingsOf(search.guards, snapshot, [], { search }).restarts
  return done({
    snapshot,
    lifecycle,
    danger: ban && refuseForBan(ban, snapshot),
    doubt: refuseForCheck(doubts),
    uncompared: refuseForHistory(doubts),
  })
}

const refuseForBan = (ban: RestartBan, snapshot: Snapshot): Judged => {
  const { summary, actions, targets } = ban.finding
  const consequences = ban.checks.map((check) => `check:${check}`)
  const caution = cautionFor(snapshot, ban.finding)
  if (caution !== null)
    return {
      ...noDetails,
      answer: 'not-now',
      because: `${caution.because}, and this finding may forbid every stop: ${summary}`,
      nextSteps: [toAction(caution.instead)],
      consequences,
    }
  return {
    ...noDetails,
    answer: 'no',
    because: `a node that stops now may not start again, or may lose state: ${summary}`,
    blockers: [{ subsystem: 'metadata', reason: summary, count: targets.length, examples: [] }],
    nextSteps: actions,
    consequences,
  }
}

const refuseForCheck = (doubts: readonly RestartDoubt[]): Judged | null => {
  const doubt = doubts.find((one) => one.cause === 'no-result')
  if (doubt === undefined) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${doubt.check} has no result, and could forbid this: ${doubt.error.message}`,
    nextSteps: [toAction({ text: 'Find out why:', command: preflight('check', doubt.check) })],
  }
}

const refuseForHistory = (doubts: readonly RestartDoubt[]): Judged | null => {
  const doubt = doubts.find((one) => one.cause === 'history')
  if (doubt === undefined) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: 'nothing was compared with the history, which can show damage that forbids restarts',
    nextSteps: actionsFor(doubt.error),
    consequences: ['no-history'],
  }
}
