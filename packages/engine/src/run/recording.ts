import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { findEarliest, findLatest, type Recording } from '@restate-preflight/core/host'
import type { PlannedCheck } from '../select/plan.ts'

/** All snapshots of a run are compared with the same earlier one. Its facts are saved once, and only those that checks asked for. */
export const buildRecording = (
  first: Recording,
  rereads: readonly Snapshot[],
  compared: ReadonlySet<string>,
): Recording => {
  const { rereads: _replayed, previous = {}, ...snapshot } = first
  const kept = Object.entries(previous).filter(([id]) => compared.has(id))
  return {
    ...snapshot,
    ...(kept.length === 0 ? {} : { previous: Object.fromEntries(kept) }),
    ...(rereads.length === 0 ? {} : { rereads: rereads.map(({ previous: _same, ...reread }) => reread) }),
  }
}

/** The checked snapshot with the times and the cost of all reads of the run, including the later reads of the counters. */
export const wholeRun = (first: Snapshot, all: readonly Snapshot[]): Snapshot => {
  const reads = all.flatMap((snapshot) => [snapshot, ...(valueOf(snapshot, facts.memberReads) ?? [])])
  const endedAt = findLatest(reads.map((read) => read.endedAt)) ?? first.endedAt
  const takenAt = findEarliest(all.map((snapshot) => snapshot.takenAt)) ?? first.takenAt
  return {
    ...first,
    takenAt,
    endedAt,
    cost: {
      rpcs: all.reduce((sum, { cost }) => sum + cost.rpcs, 0),
      bytesReceived: all.reduce((sum, { cost }) => sum + cost.bytesReceived, 0),
      durationMs: Date.parse(endedAt) - Date.parse(takenAt),
      effects: [...new Set(all.flatMap(({ cost }) => cost.effects))].sort(),
    },
  }
}

/** The IDs of the facts whose previous values were asked for, and of the checks that have asked. */
export interface Compared {
  readonly facts: Set<string>
  readonly checks: Set<string>
}

/** Adds to `compared` when the check asks for a previous value. */
export const notingPrevious = (planned: PlannedCheck, compared: Compared): PlannedCheck => ({
  ...planned,
  onRead: (_, { name, previous }) => {
    const fact = planned.check.facts[name]
    if (!previous || fact === undefined) return
    compared.facts.add(fact.id)
    compared.checks.add(planned.check.id)
  },
})
