import { compareDestinations } from '../cluster/snapshot-destinations.ts'
import { derived, replicasIn } from '../facts/derived.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { ClusterParts } from './parts-of.ts'

/** Where a node keeps partition snapshots; null if it has no repository, undefined if it does not report its settings. */
export const destinationOf = (
  { settings }: Pick<ClusterParts, 'settings'>,
  id: number,
): string | null | undefined => settings?.get(nodeKey(id))?.['worker.snapshots.destination']

/**
 * The last LSN of the latest partition snapshot that all of these worker nodes would find; null if there is none. A worker with another repository, or without
 * one, starts with an empty store and stops at the trim point. The repositories of regions count as copies of each other.
 * Source: `Snapshots::download_latest_snapshot`.
 */
export const usablePartitionSnapshotLsn = (
  partition: number,
  workers: readonly number[],
  parts: Pick<ClusterParts, 'configuration' | 'settings' | 'views'>,
): bigint | null => {
  const archived = [...parts.views.values()]
    .flatMap((view) => replicasIn(view, partition))
    .flatMap(({ node, replica: { archivedLsn } }) =>
      archivedLsn === null ? [] : [{ source: destinationOf(parts, node.id), lsn: BigInt(archivedLsn) }],
    )
  if (archived.length === 0) return null
  const destinations = areCopied(parts) ? [] : [...new Set(workers.map((id) => destinationOf(parts, id)))]
  return archived
    .filter(({ source }) =>
      destinations.every(
        (own) => own !== null && (own === undefined || source === undefined || own === source),
      ),
    )
    .reduce<bigint | null>((latest, { lsn }) => (latest === null || lsn > latest ? lsn : latest), null)
}

/** Whether each region has its own repository, and time to copy the partition snapshots of the others. Cached, because each partition asks. */
export const areCopied = derived(
  ({ configuration, settings }: Pick<ClusterParts, 'configuration' | 'settings'>): boolean =>
    compareDestinations(configuration.nodes, settings).kind === 'by-region',
)

/** A worker node with a repository asks it before it starts a new replica, even if the log is complete, and waits until it answers. */
export const needsRepository = (parts: Pick<ClusterParts, 'settings'>, id: number): boolean =>
  destinationOf(parts, id) !== null
