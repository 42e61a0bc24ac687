import { type Check, type Lifecycle, preflight, type Snapshot, type Target } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { actionsFor, cautionFor, lifecycleOf, neededFacts, toAction } from '@restate-preflight/core/host'
import type { JudgedCheck, PlannedCheck } from '@restate-preflight/engine'
import {
  checksFor,
  confirming,
  done,
  type Done,
  findBanHistory,
  findingsOf,
  guardsAmong,
  judgeSnapshot,
  type Moment,
  type NextRead,
  type RecheckProgress,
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
  const guards = guardsAmong(checks).map((guard): PlannedCheck => ({ ...guard, isOnlyForBans: true }))
  const judged = judgeSnapshot(checksFor(guards, snapshot), snapshot, lifecycle)
  const policy = { mode: 'findings', failOn: 'low', showsOnlyWorst: true, mayBeExcused: () => false } as const
  const next = confirming({ ...policy, judged })(timeline, now)
  if (next.kind === 'read') return next
  const danger = dangerIn(next.result.checks, snapshot)
  const doubt = doubtIn(next.result.checks, { snapshot, lifecycle }) ?? requireHistory(snapshot)
  return done({ snapshot, lifecycle, danger, doubt })
}

const dangerIn = (checks: readonly JudgedCheck[], snapshot: Snapshot): Judged | null => {
  const { ban } = findingsOf(checks, snapshot)
  if (ban === null) return null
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

/**
 * The answer instead of yes if a check has no result; null if all have one. What a node that is down would have reported is not needed. And
 * without the metadata store, no node that runs may stop anyway.
 */
const doubtIn = (
  checks: readonly JudgedCheck[],
  { snapshot, lifecycle: { state, nodes } }: Pick<ClusterReading, 'snapshot' | 'lifecycle'>,
): Judged | null => {
  if (state === 'metadata-unavailable') return null
  const isDown = (node: string) => isSilent(nodes.get(node)?.state)
  const [lacking] = checks
    .filter(({ required }) => required)
    .flatMap(({ check, judgements }) => {
      const unread = unreadBy(check, snapshot)
      const lacksOnlyDown = unread.length > 0 && unread.every(({ kind, id }) => kind === 'node' && isDown(id))
      return judgements.flatMap(({ target, outcome }) => {
        const isExcused = target.kind === 'node' ? isDown(target.id) : lacksOnlyDown
        return outcome.kind === 'error' || (outcome.kind === 'unknown' && !isExcused)
          ? [{ id: check.id, reason: outcome.error.message }]
          : []
      })
    })
  if (lacking === undefined) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${lacking.id} has no result, and could forbid this: ${lacking.reason}`,
    nextSteps: [toAction({ text: 'Find out why:', command: preflight('check', lacking.id) })],
  }
}

/** The answer instead of yes if the policy requires a history that could not be compared; otherwise null. */
const requireHistory = (snapshot: Snapshot): Judged | null => {
  const history = findBanHistory(snapshot)
  if (history?.isRequired !== true || history.comparison.error === null) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: '`policy.requireHistory` is set, but nothing was compared with the history',
    nextSteps: actionsFor(history.comparison.error),
    consequences: ['no-history'],
  }
}

/** What the facts of a check could not be read for. */
const unreadBy = (check: Check, { facts }: Snapshot): readonly Target[] =>
  neededFacts([check]).flatMap(({ id, per }) =>
    Object.entries(facts[id] ?? {}).flatMap(([subject, { status }]) =>
      status === 'unavailable' ? [{ kind: per, id: subject }] : [],
    ),
  )
