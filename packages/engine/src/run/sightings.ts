import { type Fact, facts, type FindingDraft, type Snapshot } from '@restate-preflight/core'
import { errorKind, factOf, type Recording } from '@restate-preflight/core/host'
import { isSameFinding } from './confirm/same-finding.ts'
import { listFoundDrafts, type FoundDraft, type JudgedPlan } from '../judge/judge.ts'

/** The findings of a snapshot, with the time since when each has existed without interruption, in milliseconds since the epoch. */
export type Sightings = ReadonlyMap<FindingDraft, Sighting>

interface Sighting {
  readonly check: string
  /** Check, message and target. There can be several findings with the same place. */
  readonly place: string
  readonly sinceMs: number
}

/** Updates the sightings with another snapshot. Findings that are gone are removed. */
export const sightingsAfter = (
  before: Sightings | undefined,
  judged: readonly JudgedPlan[],
  { endedAt }: Snapshot,
): Sightings => {
  const earlier = Map.groupBy(before ?? [], ([, { place }]) => place)
  return new Map(
    listFoundDrafts(judged).map(({ planned: { check }, target, draft }) => {
      const place = `${check.id} ${draft.message} ${target.kind} ${target.id}`
      const same = earlier.get(place)?.find(([was]) => isSameFinding(check, was, draft))
      return [draft, { check: check.id, place, sinceMs: same?.[1].sinceMs ?? Date.parse(endedAt) }]
    }),
  )
}

/**
 * How long a finding has existed, in milliseconds: over several snapshots, or as long as one snapshot waited for its silent node. Only
 * the checked node counts, because a check may also have read answers of nodes that are about to change.
 */
export const ageMs = (
  { planned, target, draft }: FoundDraft,
  snapshot: Recording,
  sightings: Sightings,
): number => {
  const endedMs = Date.parse(snapshot.endedAt)
  const silences = draft.evidence
    .filter(({ subject }) => target.kind === 'node' && subject === target.id)
    .map(({ fact, subject }) => waitedInVainMs(snapshot.facts[fact]?.[subject]) ?? 0)
  const recordedMs = snapshot.findingAgesMs?.[planned.check.id] ?? 0
  return Math.max(recordedMs, endedMs - (sightings.get(draft)?.sinceMs ?? endedMs), ...silences)
}

/** Adds the ages of the findings to a snapshot that is saved without the reads before it. */
export const withFindingAges = (snapshot: Snapshot, sightings: Sightings): Recording => {
  const ages = [...Map.groupBy(sightings.values(), ({ check }) => check)]
    .map(([check, all]) => {
      const sinceMs = all.reduce((latest, one) => Math.max(latest, one.sinceMs), 0)
      return [check, Date.parse(snapshot.endedAt) - sinceMs] as const
    })
    .filter(([, ms]) => ms > 0)
  return ages.length === 0 ? snapshot : { ...snapshot, findingAgesMs: Object.fromEntries(ages) }
}

/** The nodes for which a snapshot has waited in vain for at least this time, so that a run usually waits for a hung node only once. */
export const silentNodes = (snapshot: Snapshot, minMs = 0): ReadonlySet<string> =>
  new Set(
    snapshot.nodes
      .map(({ key }) => key)
      .filter((key) => (waitedInVainMs(factOf(snapshot, facts.ident, key)) ?? -1) >= minMs),
  )

const timeouts: ReadonlySet<string | undefined> = new Set(['connect-timeout', 'hung'])

/** How long a read waited for an answer that never came, in milliseconds; null if it did not time out. */
const waitedInVainMs = (fact: Fact<unknown> | undefined): number | null =>
  fact?.status === 'unavailable' && timeouts.has(errorKind(fact.error))
    ? Date.parse(fact.gaveUpAt) - Date.parse(fact.askedAt)
    : null
