import type { EarlierMetadata, PartitionPolicies } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { valueOf, valuesOf, type Snapshot } from '../snapshot/snapshot.ts'

/**
 * The metadata that a later snapshot is compared with. Data that could not be read comes from the previous snapshot. In a healthy
 * cluster, versions and features never decrease, so the highest versions and all features are kept: every later snapshot then shows a
 * loss, not only the next one. Operators can add and remove policies, so only the latest ones are kept.
 */
export const earlierMetadataOf = (
  snapshot: Snapshot,
  before: EarlierMetadata | undefined,
): EarlierMetadata => {
  const features = valueOf(snapshot, facts.nodesConfiguration)?.features ?? null
  return {
    versions: highest(before?.versions ?? {}, storedVersions(snapshot)),
    features: union(before?.features ?? null, features),
    policies: { ...before?.policies, ...policiesOf(snapshot) },
  }
}

type Versions = EarlierMetadata['versions']

/** Uses the version in the value, like the nodes do. The envelope of a damaged value can contain any version. */
const storedVersions = (snapshot: Snapshot): Versions =>
  Object.fromEntries(
    [...valuesOf(snapshot, facts.stored)].flatMap(([key, value]) =>
      value?.bodyVersion == null ? [] : [[key, value.bodyVersion]],
    ),
  )

const highest = (a: Versions, b: Versions): Versions => ({
  ...a,
  ...Object.fromEntries(Object.entries(b).map(([key, version]) => [key, Math.max(version, a[key] ?? 0)])),
})

const union = (a: readonly string[] | null, b: readonly string[] | null): readonly string[] | null =>
  a === null ? b : b === null ? a : [...new Set([...a, ...b])].sort()

const policiesOf = (snapshot: Snapshot): { readonly [partition: string]: PartitionPolicies } =>
  Object.fromEntries(
    [...valuesOf(snapshot, facts.epoch)].flatMap(([partition, epoch]) =>
      epoch === null
        ? []
        : [[partition, { leadership: epoch.leadershipPolicy, placement: epoch.placementPolicy }]],
    ),
  )
