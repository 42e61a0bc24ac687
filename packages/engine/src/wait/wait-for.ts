import { type ClusterState, facts, type Lifecycle, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  canFollow,
  clusterStateTable,
  instantOf,
  lifecycleOf,
  rejoiningSeconds,
  secondsText,
  stageReached,
} from '@restate-preflight/core/host'
import type { Clock } from '../clock.ts'
import { type Decide, done, type Moment } from '../drive/decide.ts'
import { drive } from '../drive/drive.ts'
import type { TimedRead } from '../drive/timeline.ts'
import type { WaitReport, WaitState, WaitStep } from '../report/wait-report.ts'
import type { SnapshotSource } from '../source.ts'
import { pauseMs, type Streak, streakAfter } from '../drive/backoff.ts'
import { judgeCondition, needsOf, type Condition, type ConditionOutcome } from './condition.ts'
import { recentWrites, withMetadataWrites } from './recent-writes.ts'
import { caveatsOfServing } from './not-serving.ts'
import { describeReturningNodes } from './returning-nodes.ts'
import type { StatusReport } from '../report/report.ts'

export interface WaitInput {
  readonly source: SnapshotSource
  /** All conditions must be met at the same time. */
  readonly conditions: readonly Condition[]
  /** How long they must stay met, in milliseconds. */
  readonly holdMs: number
  /** Fires at the deadline or on interruption. The result then contains the last known state. */
  readonly signal: AbortSignal
  readonly clock: Clock
  /** Checks the last snapshot of a wait that has failed. If that forbids restarts, its steps replace those of the state. */
  readonly examine?: (snapshot: Snapshot) => Promise<Pick<StatusReport, 'cluster'>>
  readonly onSnapshot?: (progress: WaitProgress) => void
}

/** The result of a snapshot. */
export interface WaitProgress {
  readonly step: WaitStep
  /** Time since the last change. */
  readonly unchangedMs: number
  /** Since when all conditions are met; null if they are not. */
  readonly heldMs: number | null
}

/** The result. The caller adds name, version and exit code. */
export type WaitOutcome = Omit<WaitReport, 'schemaVersion' | 'tool' | 'exitCode'>

const maxTimeline = 1_000

/**
 * Takes snapshots until all conditions are met, an operator must act first, or the signal fires. Pauses get longer while nothing
 * changes.
 */
export const waitFor = async (input: WaitInput): Promise<WaitOutcome> => {
  const { source, clock, signal, onSnapshot } = input
  const { outcome, progress, snapshot } = await drive(decideWait(input), {
    source,
    clock,
    signal,
    onProgress: onSnapshot,
  })
  onSnapshot?.(progress)
  if (outcome.met || input.examine === undefined) return outcome
  const { impact, lifecycle } = (await input.examine(snapshot)).cluster
  if (impact.warning === undefined) return outcome
  const nextSteps = [{ text: impact.warning }, ...lifecycle.nextSteps]
  return { ...outcome, cluster: { ...outcome.cluster, nextSteps } }
}

type WaitPlan = Pick<WaitInput, 'conditions' | 'holdMs'>

/** What a wait remembers of its reads. Only the last snapshot is kept, because a wait can take hours. */
interface Watched {
  readonly startedMs: number
  readonly seen: Seen
  /** The write counts of the last seconds. */
  readonly writes: readonly Snapshot[]
  readonly step: WaitStep
  readonly timeline: readonly WaitStep[]
  readonly streak: Streak
  readonly changedMs: number
  /** Since when all conditions are met; null if they are not. */
  readonly heldSinceMs: number | null
  readonly heldMs: number | null
  /** The last read at which the conditions had held for long enough. The wait then only goes on for returning nodes. */
  readonly served: { readonly seen: Seen; readonly atMs: number } | undefined
  readonly polls: number
  readonly rpcs: number
}

/** The decision of `wait`. Each read is handed over to a new decision that has the summary of those before. */
const decideWait =
  (
    plan: WaitPlan,
    before?: Watched,
  ): Decide<
    { readonly outcome: WaitOutcome; readonly progress: WaitProgress; readonly snapshot: Snapshot },
    WaitProgress
  > =>
  ({ reads: [read] }, now) => {
    const { conditions, holdMs } = plan
    const needs = needsOf(conditions)
    if (read === undefined) return { kind: 'read', request: { needs } }
    const watched = watchedAfter(before, read, plan)
    const { startedMs, seen, served, step, heldMs, polls, rpcs, timeline } = watched
    const { nowMs, random } = now
    const progress = {
      step,
      unchangedMs: read.endedMs - watched.changedMs,
      heldMs: seen.returning === null ? heldMs : null,
    }
    const end = endOf(watched, holdMs, now)
    if (end !== null) {
      const unchangedMs = nowMs - watched.changedMs
      const shown = end === 'met' ? (served?.seen ?? seen) : seen
      const outcome = outcomeOf(end, shown, conditions, { startedMs, nowMs, unchangedMs })
      const isServing =
        outcome.met && conditions.some(({ kind, word }) => word === 'serving' || kind === 'service')
      const notes = isServing ? [...caveatsOfServing(shown.snapshot, shown.lifecycle)] : []
      if (isServing && shown.returning !== null) notes.push(`The time ran out: ${shown.returning}.`)
      if (shown !== seen)
        notes.push(`The cluster has served, and is now settling (${seen.lifecycle.because}).`)
      return done({
        outcome: { ...outcome, ...(notes.length > 0 && { notes }), polls, rpcs, timeline },
        progress: { ...progress, unchangedMs },
        snapshot: seen.snapshot,
      })
    }
    const pause = pauseMs(watched.streak.unchangedCount, random)
    return {
      kind: 'read',
      // Gossip takes a query on each node.
      request: {
        needs: seen.returning === null && served === undefined ? needs : new Set([...needs, facts.gossip.id]),
      },
      atMs: nowMs + (heldMs === null || heldMs >= holdMs ? pause : Math.min(pause, holdMs - heldMs)),
      progress,
      handOver: decideWait(plan, watched),
    }
  }

const endOf = (watched: Watched, holdMs: number, now: Moment): WaitReport['end'] | null => {
  const { seen, served } = watched
  if (served?.seen === seen && seen.returning === null) return 'met'
  if (seen.outcomes.some(({ hopeless }) => hopeless !== null)) return 'hopeless'
  if (!now.isAborted) return null
  if (now.interruptedBy !== undefined) return 'interrupted'
  return isOnlyReturning(watched, holdMs, now) ? 'met' : 'deadline'
}

/** Once the others see a node again, partitions move back to it, and briefly have no leader. That is a part of its return. */
const isOnlyReturning = ({ seen, served }: Watched, holdMs: number, { nowMs }: Moment): boolean => {
  if (served === undefined) return false
  if (served.seen === seen) return true
  const areAllServing = [...seen.lifecycle.nodes.values()].every(({ state }) => state === 'serving')
  return areAllServing && nowMs - served.atMs < holdMs + 1_000 * rejoiningSeconds
}

const watchedAfter = (
  before: Watched | undefined,
  read: TimedRead,
  { conditions, holdMs }: WaitPlan,
): Watched => {
  const { snapshot, endedMs } = read
  const polls = (before?.polls ?? 0) + 1
  const rpcs = (before?.rpcs ?? 0) + snapshot.cost.rpcs
  // A snapshot that was cut short is incomplete, so the previous one is more useful.
  if (read.isCutShort && before !== undefined) return { ...before, polls, rpcs }
  const { startedMs = read.startedMs, timeline = [], writes = [], changedMs = endedMs } = before ?? {}
  const seen = see({
    snapshot: withMetadataWrites(snapshot, writes),
    before: before?.seen.snapshot,
    conditions,
    timeline,
  })
  const step = stepOf(seen, conditions, timeline, endedMs - startedMs)
  const streak = streakAfter(before?.streak, [
    step.state,
    step.because,
    step.waitsFor,
    step.nodes,
    step.pending,
  ])
  const hasChanged = streak.unchangedCount === 0
  const heldSinceMs = seen.outcomes.every(({ met }) => met) ? (before?.heldSinceMs ?? endedMs) : null
  const heldMs = heldSinceMs === null ? null : endedMs - heldSinceMs
  return {
    startedMs,
    seen,
    writes: recentWrites(writes, snapshot),
    step,
    timeline: hasChanged && timeline.length < maxTimeline ? [...timeline, step] : timeline,
    streak,
    changedMs: hasChanged ? endedMs : changedMs,
    heldSinceMs,
    heldMs,
    served: heldMs !== null && heldMs >= holdMs ? { seen, atMs: endedMs } : before?.served,
    polls,
    rpcs,
  }
}

/** A snapshot with the state of the conditions. */
interface Seen {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  readonly outcomes: readonly ConditionOutcome[]
  /** Why the wait goes on although all conditions are met. This never fails it. */
  readonly returning: string | null
}

interface Sight {
  readonly snapshot: Snapshot
  readonly before: Snapshot | undefined
  readonly conditions: readonly Condition[]
  readonly timeline: readonly WaitStep[]
}

const see = ({ snapshot, before, conditions, timeline }: Sight): Seen => {
  const lifecycle = lifecycleOf(snapshot)
  const reached = stageReached(clusterStateTable, [
    ...timeline.map(({ state }) => stateBehind(state)),
    lifecycle.state,
  ])
  const observation = { snapshot, lifecycle, reached, before }
  const outcomes = conditions.map((condition) => judgeCondition(condition, observation))
  const isServing = conditions.some(({ word }) => word === 'serving') && outcomes.every(({ met }) => met)
  return { snapshot, lifecycle, outcomes, returning: isServing ? describeReturningNodes(snapshot) : null }
}

interface WaitTimes {
  readonly startedMs: number
  readonly nowMs: number
  readonly unchangedMs: number
}

const outcomeOf = (
  end: WaitReport['end'],
  { snapshot, lifecycle, outcomes, returning }: Seen,
  conditions: readonly Condition[],
  { startedMs, nowMs, unchangedMs }: WaitTimes,
): Omit<WaitOutcome, 'polls' | 'rpcs' | 'timeline'> => ({
  met: end === 'met',
  end,
  reason: end === 'met' ? null : reasonFor(end, { outcomes, returning }, nowMs - startedMs, unchangedMs),
  conditions: conditions.map(({ word }, index) => ({
    for: word,
    met: outcomes[index]?.met ?? false,
    because: outcomes[index]?.because ?? '',
  })),
  startedAt: instantOf(startedMs),
  endedAt: instantOf(nowMs),
  durationMs: nowMs - startedMs,
  cluster: {
    name: valueOf(snapshot, facts.nodesConfiguration)?.clusterName ?? null,
    state: stateFor(conditions, lifecycle.state),
    because: lifecycle.because,
    waitsFor: lifecycle.waitsFor,
    nextSteps: lifecycle.nextSteps,
    nodes: snapshot.nodes.map(({ key, name, address }) => ({ id: key, name, address })),
    unchangedMs,
  },
})

const stepOf = (
  { snapshot, lifecycle, outcomes, returning }: Seen,
  conditions: readonly Condition[],
  timeline: readonly WaitStep[],
  afterMs: number,
): WaitStep => {
  const { state, because, waitsFor, nodes } = lifecycle
  const last = timeline.at(-1)
  const reached = stageReached(
    clusterStateTable,
    timeline.map((step) => stateBehind(step.state)),
  )
  return {
    at: snapshot.endedAt,
    afterMs,
    state: stateFor(conditions, state),
    because: returning === null ? because : `${because}, but ${returning}`,
    waitsFor,
    nodes: Object.fromEntries([...nodes].map(([key, own]) => [key, own.state])),
    pending: conditions.flatMap(({ word }, index) => {
      if (word === 'serving' && returning !== null) return [{ for: word, because: returning }]
      const outcome = outcomes[index]
      return outcome === undefined || outcome.met ? [] : [{ for: word, because: outcome.because }]
    }),
    illegal: last !== undefined && !canFollow(clusterStateTable, stateBehind(last.state), state, reached),
  }
}

/** Without the epochs, a cluster that moves replicas looks like one that serves, so `serving` is not reported. */
const stateFor = (conditions: readonly Condition[], state: ClusterState): WaitState =>
  state === 'serving' && !needsOf(conditions).has(facts.epoch.id) ? 'provisioned' : state

const stateBehind = (state: WaitState): ClusterState => (state === 'provisioned' ? 'serving' : state)

const reasonFor = (
  end: Exclude<WaitReport['end'], 'met'>,
  { outcomes, returning }: Pick<Seen, 'outcomes' | 'returning'>,
  durationMs: number,
  unchangedMs: number,
): string => {
  const pending = outcomes.filter(({ met }) => !met).map(({ because }) => because)
  const what =
    pending.length === 0
      ? 'the conditions did not stay met for long enough'
      : [...new Set(pending)].join('; ')
  switch (end) {
    case 'hopeless':
      return `waiting cannot help: ${outcomes.flatMap(({ hopeless }) => hopeless ?? []).join('; ')}`
    case 'deadline':
      return `timed out after ${secondsText(durationMs)}, unchanged for ${secondsText(unchangedMs)}: ${what}`
    case 'interrupted':
      return `interrupted after ${secondsText(durationMs)}: ${returning ?? what}`
  }
}
