/**
 * The members and the leader of the metadata store, from what its servers report.
 * @packageDocumentation
 */

import { isMetadataMember, type MetadataServerView, type NodesConfiguration } from '../model/index.ts'

/** The members of the Raft group in one version, as a server reports them. */
export type RaftConfiguration = NonNullable<MetadataServerView['configuration']>

/**
 * The plain node IDs of the members, in ascending order: from the newest configuration that a server reports, or else from nodes_config.
 * Empty if neither is known, or if the metadata is stored outside of the cluster.
 */
export const raftMembers = (
  servers: ReadonlyMap<string, MetadataServerView>,
  registered?: NodesConfiguration,
): readonly number[] => {
  if (registered?.hasMovedOut === true) return []
  const reported = Object.keys(newestRaftConfiguration(servers)?.members ?? {}).map(Number)
  const members =
    reported.length > 0 ? reported : (registered?.nodes ?? []).filter(isMetadataMember).map(({ id }) => id)
  return members.toSorted((a, b) => a - b)
}

/** The configuration with the highest version, which is in use or about to be. */
export const newestRaftConfiguration = (
  servers: ReadonlyMap<string, MetadataServerView>,
): RaftConfiguration | undefined =>
  [...raftConfigurations(servers).values()].toSorted((a, b) => b.version - a.version)[0]

/** The configurations that servers report, by node. A server with version 0 has never heard from a leader, so it is left out. */
export const raftConfigurations = (
  servers: ReadonlyMap<string, MetadataServerView>,
): ReadonlyMap<string, RaftConfiguration> =>
  new Map(
    [...servers].flatMap(([node, { configuration }]) =>
      configuration === null || configuration.version === 0 ? [] : [[node, configuration] as const],
    ),
  )

/** The view that names the leader of the latest term. During an election, two servers can report different leaders. */
export const viewWithRaftLeader = (
  servers: ReadonlyMap<string, MetadataServerView>,
): MetadataServerView | undefined =>
  [...servers.values()]
    .filter(({ leader }) => leader !== null)
    .toSorted((a, b) => Number(BigInt(b.raft?.term ?? 0) - BigInt(a.raft?.term ?? 0)))[0]
