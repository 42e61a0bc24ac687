import type { CrashingReplica } from '@restate-preflight/core/model'
import type { SnapshotMembers } from './members.ts'

type Members = Pick<SnapshotMembers, 'members'>

/** A replica stops once or twice in a healthy cluster, for example to load a partition snapshot after its log was trimmed. */
const minErrors = 3

/** The replicas that are not active, and whose node has counted several errors for them. */
export const crashingReplicasOf = ({ members }: Members): readonly CrashingReplica[] => {
  const inactive = inactiveReplicas({ members })
  return members.flatMap(({ entry, contact }) => {
    const metrics = contact?.replies.metrics
    const { replicaErrors, failedDownloads } = metrics?.ok === true ? metrics.value : {}
    return [...(inactive.get(entry.id) ?? [])]
      .toSorted((a, b) => a - b)
      .map((partition) => ({
        node: entry.key,
        partition,
        errors: replicaErrors?.[partition] ?? 0,
        ...(failedDownloads !== undefined && { failedDownloads }),
      }))
      .filter(({ errors }) => errors >= minErrors)
  })
}

/** The partitions that an admin node sees starting or catching up, by node ID. */
export const inactiveReplicas = ({ members }: Members): ReadonlyMap<number | null, ReadonlySet<number>> => {
  const inactive = new Map<number, Set<number>>()
  const seen = members.flatMap(({ contact }) =>
    contact?.replies.clusterState?.ok === true ? contact.replies.clusterState.value.nodes : [],
  )
  for (const node of seen.filter((one) => one.state === 'alive'))
    for (const { partitionId, replayStatus } of node.partitions)
      if (replayStatus !== 'active') inactive.getOrInsert(node.id, new Set()).add(partitionId)
  return inactive
}
