import {
  compareText,
  type Fact,
  facts,
  isOutOfReach,
  majority,
  nodeKey,
  type Snapshot,
  valueOf,
  valuesOf,
} from '@restate-preflight/core'
import { newestRaftConfiguration, raftMembers } from '@restate-preflight/core/helpers'
import { factOf, isSkipped, viewWithRaftLeader } from '@restate-preflight/core/host'
import type { MetadataServerStatus, MetadataServerView, U64 } from '@restate-preflight/core/model'

/** The Raft group of the metadata store, as its servers report it. The view of a server can be up to 5 s old. */
export interface MetadataServiceReport {
  /** Node IDs from the newest configuration that a server reports, or else from nodes_config. */
  readonly members: readonly string[]
  /** The leader of the highest reported term; null if no server reports a leader. */
  readonly leader: string | null
  readonly term: U64 | null
  readonly configurationVersion: number | null
  /**
   * Number of members that report this leader, and the size of a majority. `reached` is also true if a linearizable read succeeded,
   * which requires a majority. A member that has just joined counts for the majority, but reports no leader for up to 5 s.
   */
  readonly quorum: { readonly has: number; readonly needs: number; readonly reached: boolean }
  /** Members that do not answer as members, except those that were not asked or that only this machine cannot reach. */
  readonly missing: readonly string[]
  /** All nodes with the role, and all members. */
  readonly servers: readonly MetadataServerReport[]
}

/** What a metadata server reports about its Raft group. */
export interface MetadataServerReport {
  readonly node: string
  /** Null if it did not answer. All other fields are null then, too. */
  readonly status: MetadataServerStatus | null
  readonly leader: string | null
  readonly term: U64 | null
  readonly applied: U64 | null
  readonly committed: U64 | null
  readonly configurationVersion: number | null
  readonly snapshotIndex: U64 | null
  readonly snapshotBytes: U64 | null
  /** First index of its Raft log. */
  readonly firstIndex: U64 | null
  readonly lastIndex: U64 | null
  /** Number of committed entries that it has not applied yet. */
  readonly behind: U64 | null
}

/** Null if the cluster is not provisioned, if no node answers, or if the metadata is stored elsewhere (etcd or an object store). */
export const metadataServiceOf = (snapshot: Snapshot): MetadataServiceReport | null => {
  const views = valuesOf(snapshot, facts.metadataServer)
  const members = raftMembers(views, valueOf(snapshot, facts.nodesConfiguration))
    .map(nodeKey)
    .toSorted(compareText)
  if (members.length === 0) return null
  const leading = viewWithRaftLeader(views)
  const leader = leading === undefined ? null : keyOf(leading.leader)
  const needs = majority(members.length)
  const following = members.filter((member) => leader !== null && keyOf(views.get(member)?.leader) === leader)
  return {
    members,
    leader,
    term: leading?.raft?.term ?? null,
    configurationVersion: newestRaftConfiguration(views)?.version ?? null,
    quorum: { has: following.length, needs, reached: following.length >= needs || wasRead(snapshot) },
    missing: members.filter(
      (member) =>
        views.get(member)?.status !== 'member' && !isUnseen(factOf(snapshot, facts.metadataServer, member)),
    ),
    servers: [...new Set([...serversOf(snapshot), ...members])]
      .sort(compareText)
      .map((node) => serverReport(node, views.get(node), newestCommit(members, views))),
  }
}

const isUnseen = (fact: Fact<unknown>): boolean =>
  fact.status === 'unavailable' && (isOutOfReach(fact.error) || isSkipped(fact.error))

/** Whether the store of this cluster answered. In a split, a node can belong to another cluster with its own store. */
const wasRead = (snapshot: Snapshot): boolean => {
  const own = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
  return [...valuesOf(snapshot, facts.linearizableRead).values()].some(
    ({ version, clusterFingerprint }) => version !== null && clusterFingerprint === own,
  )
}

const keyOf = (id: number | null | undefined): string | null => (id == null ? null : nodeKey(id))

/** Servers on nodes of this cluster. */
const serversOf = (snapshot: Snapshot): readonly string[] => {
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  return registered.filter(({ roles }) => roles.includes('metadata-server')).map(({ id }) => nodeKey(id))
}

const newestCommit = (members: readonly string[], views: ReadonlyMap<string, MetadataServerView>): bigint =>
  members
    .map((member) => BigInt(views.get(member)?.raft?.committed ?? 0))
    .reduce((a, b) => (a > b ? a : b), 0n)

const serverReport = (
  node: string,
  view: MetadataServerView | undefined,
  newestCommitted: bigint,
): MetadataServerReport => ({
  node,
  status: view?.status ?? null,
  leader: keyOf(view?.leader),
  term: view?.raft?.term ?? null,
  applied: view?.raft?.applied ?? null,
  committed: view?.raft?.committed ?? null,
  configurationVersion: view?.configuration?.version ?? null,
  snapshotIndex: view?.snapshot?.index ?? null,
  snapshotBytes: view?.snapshot?.bytes ?? null,
  firstIndex: view?.raft?.firstIndex ?? null,
  lastIndex: view?.raft?.lastIndex ?? null,
  behind: view?.raft == null ? null : behindBy(newestCommitted, BigInt(view.raft.applied)),
})

/** If a view is newer than all others, the result is 0, not negative. */
const behindBy = (committed: bigint, applied: bigint): U64 =>
  (committed > applied ? committed - applied : 0n).toString()
