/**
 * Follows the features that running nodes may have. Nodes read them when they start, so a changed list only takes effect at a restart.
 * @packageDocumentation
 */

import type { EarlierMetadata, FeatureSighting } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import { listPossibleWitnesses, witnessesAt, witnessesOf } from './witnesses.ts'

/** Restate never adds these to an existing cluster (`ClusterFeature` in `crates/types/src/nodes_config.rs`). */
const fixedFeatures = ['controlled-idempotent-sharding']

/** The differences between two lists of features that Restate never makes itself. */
export const compareFeatures = (
  before: readonly string[],
  after: readonly string[],
): { readonly lost: readonly string[]; readonly added: readonly string[] } => ({
  lost: before.filter((feature) => !after.includes(feature)),
  added: fixedFeatures.filter((feature) => after.includes(feature) && !before.includes(feature)),
})

/** What the run of a snapshot hands on to the next run. */
export const updateFeatureSighting = (
  before: EarlierMetadata | undefined,
  snapshot: Snapshot,
): FeatureSighting | undefined => {
  const known = before?.featureSighting
  const now = readFeatures(snapshot)
  if (now === undefined) return known
  const features = known?.features ?? before?.features ?? (known === undefined ? now : [])
  if (haveSameEffect(features, now)) return { features: now, witnesses: witnessesOf(snapshot) }
  const witnesses = known?.witnesses ?? { ...witnessesOf(snapshot), areAssumed: true }
  if (known?.change !== undefined && haveSameEffect(known.change.features, now)) return known
  return { features, witnesses, change: { features: now, noticed: listPossibleWitnesses(snapshot) } }
}

/** The same sighting at a later snapshot. A changed list takes its place once all nodes have started after a run has seen the change. */
export const noteStarts = (sighting: FeatureSighting, snapshot: Snapshot): FeatureSighting => {
  const witnesses = witnessesAt(sighting.witnesses, snapshot)
  if (sighting.change === undefined) return { ...sighting, witnesses }
  const noticed = witnessesAt(sighting.change.noticed, snapshot)
  const now = readFeatures(snapshot)
  if (noticed.started === 'all' && now !== undefined && haveSameEffect(sighting.change.features, now))
    return { features: now, witnesses: witnessesOf(snapshot) }
  return { ...sighting, witnesses, change: { ...sighting.change, noticed } }
}

/** Undefined if nodes_config was not read. */
const readFeatures = (snapshot: Snapshot): readonly string[] | undefined => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  return configuration && (configuration.features ?? [])
}

const haveSameEffect = (before: readonly string[], after: readonly string[]): boolean => {
  const { lost, added } = compareFeatures(before, after)
  return lost.length === 0 && added.length === 0
}
