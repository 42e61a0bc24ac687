import { derived } from '../facts/derived.ts'
import type { EarlierServices, EarlierSnapshot } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { dayMs } from '../words/quantities.ts'
import { valueOf, type Snapshot } from '../snapshot/snapshot.ts'
import { collectedAt, ofCluster, withFacts } from '../snapshot/with-facts.ts'
import { clusterStateTable } from './cluster-states.ts'
import type { Stage } from '../model/state.ts'
import { lifecycleOf } from './lifecycle-of.ts'
import { nodeStateTable } from './node-states.ts'
import { earlierMetadataOf } from './earlier-metadata.ts'
import type { NodeState } from '../model/state.ts'
import { dropExpired, passOnLoss } from '../metadata/reported-losses.ts'
import { followSubscriptions } from './subscription-progress.ts'
import { stageReached } from './transition.ts'
import { editsUntil } from '../metadata/edits.ts'
import { noteStarts } from '../metadata/feature-sighting.ts'
import { recentTerms } from '../members/elections.ts'
import { termReadingOf } from '../members/weakness.ts'
import { withSetbacks } from '../metadata/setbacks.ts'
import { witnessesAt } from '../metadata/witnesses.ts'

/** The data of a snapshot that a later one is compared with. Includes the furthest stage from earlier comparisons. */
export const earlierSnapshotOf = (snapshot: Snapshot): EarlierSnapshot => {
  const { state, nodes } = lifecycleOf(snapshot)
  const before = valueOf(snapshot, facts.earlierSnapshot)
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const reached = (own: NodeState, key: string): Stage =>
    furthest(before?.nodes.find((node) => node.key === key)?.reached, stageReached(nodeStateTable, [own]))
  const fingerprint = configuration?.clusterFingerprint ?? before?.fingerprint ?? null
  return {
    takenAt: snapshot.takenAt,
    state,
    reached: furthest(before?.reached, stageReached(clusterStateTable, [state])),
    fingerprint,
    replaced: replacedBy(fingerprint, before, snapshot),
    nodes: snapshot.nodes.map(({ key, id, address }) => {
      const own = nodes.get(key)?.state ?? 'unreachable'
      const registered = configuration?.nodes.find((node) => node.id === id)
      return {
        key,
        address,
        state: own,
        reached: reached(own, key),
        generation: registered?.currentGeneration.generation ?? null,
      }
    }),
    // Versions, features and policies of another cluster cannot be compared.
    metadata: earlierMetadataOf(snapshot, before?.fingerprint === fingerprint ? before?.metadata : undefined),
    terms: recentTerms(termReadingOf(snapshot)),
    services: lastServices(snapshot, before?.services),
    subscriptions: before?.subscriptions ?? followSubscriptions(snapshot, undefined),
  }
}

const lastServices = (
  snapshot: Snapshot,
  before: EarlierServices | undefined,
): EarlierServices | undefined => {
  const services = valueOf(snapshot, facts.services)
  if (services === undefined) return before
  const seenAt = snapshot.takenAt
  const [first] = services
  if (first === undefined) return before && passOnLoss(before, 'services', snapshot, before.seenAt)
  const count = services.length
  const hasShrunk =
    before !== undefined &&
    before.peak.count > count &&
    Date.parse(seenAt) - Date.parse(before.peak.seenAt) < 7 * dayMs
  return { seenAt, count, example: first.name, peak: hasShrunk ? before.peak : { count, seenAt } }
}

/** Otherwise, a run after the next would compare the new cluster with itself, and all would seem well. */
const replacedBy = (
  fingerprint: string | null,
  before: EarlierSnapshot | undefined,
  snapshot: Snapshot,
): EarlierSnapshot['replaced'] => {
  if (before === undefined) return undefined
  // The first cluster is back.
  if (before.replaced?.fingerprint === fingerprint) return undefined
  if (before.fingerprint !== null && before.fingerprint !== fingerprint) {
    const first: EarlierSnapshot['replaced'] = { fingerprint: before.fingerprint, seenAt: before.takenAt }
    return passOnLoss(first, 'replaced', snapshot, snapshot.takenAt)
  }
  return before.replaced && passOnLoss(before.replaced, 'replaced', snapshot, before.replaced.seenAt)
}

/** Adds an earlier snapshot for comparison. */
export const withEarlierSnapshot = (snapshot: Snapshot, earlier: Snapshot): Snapshot => {
  const summary = withStarts(summaryOf(earlier), snapshot)
  const previous = lastReadFacts(earlier)
  // What the earlier run could not read may be from the cluster that this one has replaced.
  const lastRead = summary.replaced === undefined ? { ...earlier, facts: previous } : earlier
  const compared = {
    ...summary,
    replaced: dropExpired(summary.replaced, snapshot.takenAt),
    services: dropExpired(summary.services, snapshot.takenAt),
    subscriptions: followSubscriptions(snapshot, summary.subscriptions),
    edits: editsUntil(snapshot, lastRead, summary),
  }
  const fact = collectedAt(withSetbacks(compared, snapshot, lastRead), earlier.takenAt)
  return { ...withFacts(snapshot, ofCluster(facts.earlierSnapshot, fact)), previous }
}

const withStarts = (summary: EarlierSnapshot, snapshot: Snapshot): EarlierSnapshot => {
  const { metadata } = summary
  if (metadata?.sightings === undefined) return summary
  const sightings = metadata.sightings.map((one) => ({
    ...one,
    witnesses: witnessesAt(one.witnesses, snapshot),
  }))
  const featureSighting = metadata.featureSighting && noteStarts(metadata.featureSighting, snapshot)
  return { ...summary, metadata: { ...metadata, sightings, featureSighting } }
}

/** The facts of a snapshot. Where it has no value, that of the last run that read the fact. */
export const lastReadFacts = ({ facts: own, previous = {} }: Snapshot): Snapshot['facts'] => ({
  ...own,
  ...Object.fromEntries(
    Object.entries(previous).map(([id, bySubject]) => {
      const unread = Object.entries(bySubject).filter(
        ([subject, { status }]) => status === 'collected' && own[id]?.[subject]?.status !== 'collected',
      )
      return [id, { ...own[id], ...Object.fromEntries(unread) }]
    }),
  ),
})

/** Each read of a run is compared with the same earlier snapshot. */
const summaryOf = derived(earlierSnapshotOf)

const furthest = (a: Stage = 0, b: Stage): Stage => (a > b ? a : b)
