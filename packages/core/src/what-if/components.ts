/**
 * Divides a cluster into components that stop separately, so that the effect of stopping nodes can be computed.
 * @packageDocumentation
 */

import { raftMembers } from '../cluster/raft.ts'
import { settlingSeconds } from '../model/state.ts'
import { roleReadiness } from './role-readiness.ts'
import type { Fact } from '../facts/fact.ts'
import type { Ident, Role } from '../model/index.ts'
import { majority } from '../cluster/quorum.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { Component, Failure, Readiness } from './component.ts'
import { logComponents } from './logs.ts'
import { partitionComponents } from './partitions.ts'
import type { ClusterParts } from './parts-of.ts'
import { memberReadiness, nodesInRole, readinessOf, withStorage } from './readiness.ts'

/** All components of a cluster. */
export const componentsOf = (parts: ClusterParts): readonly Component[] => [
  ...metadataComponent(parts),
  ...logComponents(parts),
  ...partitionComponents(parts),
  ...roleComponent(parts, 'admin', 'admin', { kind: 'no-admin', detail: '' }),
  ...roleComponent(parts, 'http-ingress', 'ingress', { kind: 'no-ingress', detail: '' }),
]

/** Members that do not answer also count for the size of the majority. None if the metadata is stored outside of the cluster. */
const metadataComponent = (parts: ClusterParts): readonly Component[] => {
  const members = raftMembers(parts.servers, parts.configuration)
  if (members.length === 0) return []
  const needed = majority(members.length)
  return [
    {
      subsystem: 'metadata',
      ids: ['metadata'],
      nodes: new Map(members.map((id) => [id, memberReadinessIn(parts, id)])),
      uses: new Set(members),
      fails: (nodes) => {
        const left = members.filter((id) => nodes.has(id)).length
        return left >= needed
          ? null
          : { kind: 'no-quorum', detail: `${left} of ${members.length} servers left, ${needed} needed` }
      },
    },
  ]
}

/**
 * A member that does not know the leader that the others report has not joined yet, or they cannot reach it. One that knows the leader
 * may vote even if the admin nodes cannot reach the node, because Raft also uses the connections that the member opens itself.
 */
const memberReadinessIn = (parts: ClusterParts, id: number): Readiness => {
  // Raft does not use gossip.
  const own = readinessOf({ ...parts, disputes: new Map() }, id, memberReadiness)
  const readiness = withStorage(parts, id, 'metadata-server', own)
  const leader = parts.servers.get(nodeKey(id))?.leader
  const ident = parts.identOf(nodeKey(id))
  const isMember = ident.status === 'collected' && ident.value.metadataServerStatus === 'member'
  if (hasLostItsStore(ident) || parts.alreadyDown?.has(id) === true) return 'down'
  if (readiness === 'down' && isMember && leader !== null) return 'unknown'
  const isLeftOut = leader === null && [...parts.servers.values()].some((server) => server.leader !== null)
  return readiness === 'ready' && (isLeftOut || isBehind(parts, id)) ? 'arriving' : readiness
}

/** A member that lacks entries cannot confirm new ones, so it adds nothing to a quorum until it has caught up. */
const isBehind = ({ servers, members = [] }: ClusterParts, id: number): boolean => {
  if (members.some(({ node, state }) => state === 'stuck' && node === nodeKey(id))) return true
  const own = servers.get(nodeKey(id))?.raft ?? null
  return (
    own !== null &&
    [...servers.values()].some(({ raft }) => BigInt(raft?.committed ?? 0) - BigInt(own.applied) > maxRaftLag)
  )
}

/** Number of entries. Servers report their indexes only every 5 s, so a small lag is normal. */
const maxRaftLag = 1_000n

/**
 * A member that stands by for longer than a start takes has lost its store. The leader never accepts it again. Source: `join_cluster` in
 * `member.rs`.
 */
const hasLostItsStore = (ident: Fact<Ident>): boolean =>
  ident.status === 'collected' &&
  ident.value.metadataServerStatus === 'standby' &&
  ident.value.ageSeconds > settlingSeconds

/** A role of which any one node is enough. */
const roleComponent = (
  parts: ClusterParts,
  role: Role,
  subsystem: 'admin' | 'ingress',
  failure: Failure,
): readonly Component[] => {
  // Nodes do not report the status of their ingress.
  const nodes = nodesInRole(parts, role, ({ adminStatus }) =>
    subsystem === 'admin' ? roleReadiness(adminStatus) : 'ready',
  )
  return [
    {
      subsystem,
      ids: [subsystem],
      nodes,
      uses: nodes,
      fails: (up) => ([...nodes.keys()].some((id) => up.has(id)) ? null : failure),
    },
  ]
}
