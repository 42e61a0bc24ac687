import type { EarlierMetadata, PartitionPolicies } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { isComparedKey, valuesByKey } from '../metadata/edits.ts'
import { compareFeatures, updateFeatureSighting } from '../metadata/feature-sighting.ts'
import { cachedKeys } from '../metadata/places.ts'
import { witnessesOf } from '../metadata/witnesses.ts'
import type { Instant } from '../model/index.ts'
import { maskTexts } from '../secrets/mask-text.ts'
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
  const featureSighting = updateFeatureSighting(before, snapshot)
  // Otherwise, the removal of an added feature would look like a loss.
  const { added } = compareFeatures(featureSighting?.features ?? [], features ?? [])
  const stored = storedVersions(snapshot)
  const versions = highest(before?.versions ?? {}, stored)
  const firstSeenAt: Record<string, Instant> = {}
  for (const key of cachedKeys) {
    const since = versions[key] === before?.versions[key] ? before?.firstSeenAt?.[key] : undefined
    firstSeenAt[key] = since ?? snapshot.endedAt
  }
  return {
    versions,
    sightings: updateSightings(before?.sightings ?? [], snapshot, { stored, versions }),
    firstSeenAt,
    deployments: keepDeployments(before, snapshot, stored),
    features: union(before?.features ?? null, features && features.filter((one) => !added.includes(one))),
    featureSighting,
    policies: { ...before?.policies, ...policiesOf(snapshot) },
  }
}

type Versions = EarlierMetadata['versions']
type Sightings = NonNullable<EarlierMetadata['sightings']>

/** Runs that read only the Admin API could otherwise collect removed deployments without an end. */
const maxAbsentDeployments = 1_000

/** A deployment is only forgotten if the versions show that it was removed, and not lost. A restore may be recognized several runs later. */
const keepDeployments = (
  before: EarlierMetadata | undefined,
  snapshot: Snapshot,
  stored: Versions,
): EarlierMetadata['deployments'] => {
  const read = valueOf(snapshot, facts.deployments)?.map(({ id, address, services }) => ({
    id,
    address,
    services,
  }))
  // Histories before 0.2.0 have the secrets in the path of an address.
  if (read === undefined) return maskTexts(before?.deployments)
  if (before?.deployments === undefined) return read
  const isUnread = 'schema_registry' in before.versions && !('schema_registry' in stored)
  const hasFallen = Object.entries(stored).some(([key, version]) => version < (before.versions[key] ?? 0))
  if (!isUnread && !hasFallen) return read
  const ids = new Set(read.map(({ id }) => id))
  const absent = before.deployments.filter(({ id }) => !ids.has(id)).slice(0, maxAbsentDeployments)
  return [...read, ...maskTexts(absent)]
}

/** A key keeps its witnesses until a run sees it again with its highest version. Processes that have started since may never have had it. */
const updateSightings = (
  before: Sightings,
  snapshot: Snapshot,
  { stored, versions }: { readonly stored: Versions; readonly versions: Versions },
): Sightings => {
  const values = valuesByKey(snapshot)
  const isSeen = (key: string): boolean =>
    stored[key] === versions[key] && (values.has(key) || !isComparedKey(key))
  const known = new Set(before.flatMap(({ keys }) => keys))
  const all = Object.keys(versions)
  const witnesses = witnessesOf(snapshot)
  const sightings: Sightings = [
    { keys: all.filter(isSeen), witnesses },
    ...before.map((one) => ({ ...one, keys: one.keys.filter((key) => !isSeen(key)) })),
    {
      keys: all.filter((key) => !isSeen(key) && !known.has(key)),
      witnesses: { ...witnesses, areAssumed: true },
    },
  ]
  return sightings.filter((one) => one.keys.length > 0 && one.witnesses.processes.length > 0)
}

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
