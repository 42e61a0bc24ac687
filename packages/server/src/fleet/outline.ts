import type { Severity } from '@restate-preflight/core'
import { type Receiver, wants } from '../alerts/receivers.ts'
import { maxAgeOf, type WatchedCluster } from '../setup.ts'

/** What other serve workers have to know about a configuration. It is stored, so it has no addresses and no secrets. */
export interface Outline {
  readonly clusters: readonly OutlinedCluster[]
  readonly receivers: readonly Pick<Receiver, 'id' | 'clusters' | 'minSeverity'>[]
}

interface OutlinedCluster {
  readonly key: string
  /** Those of its schedules, the most frequent first. */
  readonly profiles: readonly string[]
  readonly maxAgeMs: number
}

/** The configurations of all workers. Where they differ, the first one counts. */
export type Outlines = readonly Outline[]

export const outlineOf = (clusters: readonly WatchedCluster[], receivers: readonly Receiver[]): Outline => ({
  clusters: clusters.map((cluster) => ({
    key: cluster.key,
    profiles: cluster.schedules.map(({ profile }) => profile),
    maxAgeMs: maxAgeOf(cluster),
  })),
  receivers: receivers.map(({ id, clusters, minSeverity }) => ({ id, clusters, minSeverity })),
})

/** The keys of the clusters that any worker has. */
export const clustersIn = (outlines: Outlines): ReadonlySet<string> =>
  new Set(outlines.flatMap(({ clusters }) => clusters.map(({ key }) => key)))

/** The profiles with which any worker checks a cluster. The first one reports its outages. */
export const profilesIn = (outlines: Outlines, key: string): readonly string[] => [
  ...new Set(versionsOf(outlines, key).flatMap(({ profiles }) => profiles)),
]

/** The age from which the result of a cluster is outdated. Another worker may check it less often than this one would. */
export const findFleetMaxAge = (outlines: Outlines, key: string): number =>
  Math.max(0, ...versionsOf(outlines, key).map(({ maxAgeMs }) => maxAgeMs))

/** The IDs of the receivers to which any worker would send the alerts of an incident with this highest severity. */
export const listFleetReceivers = (
  outlines: Outlines,
  cluster: string,
  peak: Severity,
): readonly string[] => [
  ...new Set(
    outlines.flatMap(({ receivers }) =>
      receivers.filter((one) => wants(one, cluster, peak)).map(({ id }) => id),
    ),
  ),
]

const versionsOf = (outlines: Outlines, key: string): readonly OutlinedCluster[] =>
  outlines.flatMap(({ clusters }) => clusters.find((cluster) => cluster.key === key) ?? [])
