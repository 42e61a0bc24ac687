import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { collectedAt, ofCluster, withFacts } from '@restate-preflight/core/host'

/**
 * A snapshot remembers the cluster that answered at its address before, whose data may be lost. If that cluster is among those that were
 * `seenSince`, nothing is lost: the two only take turns. The values that the snapshot has taken over from it go too.
 */
export const forgetReplacement = (snapshot: Snapshot, seenSince: readonly string[]): Snapshot => {
  const earlier = seenSince.length === 0 ? undefined : valueOf(snapshot, facts.earlierSnapshot)
  if (earlier === undefined) return snapshot
  const { previous: _taken, ...own } = snapshot
  if (seenSince.includes(earlier.fingerprint ?? '')) {
    const { [facts.earlierSnapshot.id]: _ofOther, ...rest } = own.facts
    return { ...own, facts: rest }
  }
  if (earlier.replaced === undefined || !seenSince.includes(earlier.replaced.fingerprint)) return snapshot
  const fact = collectedAt({ ...earlier, replaced: undefined, services: undefined }, earlier.takenAt)
  return withFacts(own, ofCluster(facts.earlierSnapshot, fact))
}
