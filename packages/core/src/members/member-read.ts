import { raftMembers, viewWithRaftLeader } from '../cluster/raft.ts'
import { isDown } from '../facts/silence.ts'
import { facts } from '../facts/facts.ts'
import type { MemberCounters, MemberRead } from '../model/index.ts'
import { factOf, nodeKey, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'

/** The counters of the registered nodes in a snapshot that has their metrics and their Raft status. */
export const memberReadOf = (snapshot: Snapshot): MemberRead => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const servers = valuesOf(snapshot, facts.metadataServer)
  const voters = raftMembers(servers, configuration)
  const leader = viewWithRaftLeader(servers)?.leader
  const loglets = valueOf(snapshot, facts.logs)?.logs.map(({ chain }) => chain.at(-1)?.loglet)
  const nodes = (configuration?.nodes ?? []).map(({ id, roles }): MemberCounters => {
    const node = nodeKey(id)
    const ident = valueOf(snapshot, facts.ident, node)
    const metrics = valueOf(snapshot, facts.metrics, node)
    const votes = voters.includes(id)
    const stores = votes || roles.includes('log-server')
    const raft = votes ? (servers.get(node)?.raft ?? null) : null
    const store = metrics?.databases?.find(({ name }) => votes && name === 'replicated-metadata-server')
    return {
      node,
      role: !votes ? 'client' : id === leader ? 'leader' : 'follower',
      isDown: isDown(factOf(snapshot, facts.ident, node)),
      generation: ident?.nodeId?.generation ?? null,
      ageSeconds: ident?.ageSeconds ?? null,
      ...(metrics?.timings ?? { fsync: null, reads: null, writes: null }),
      failedWrites: metrics?.metadataWrites?.failed ?? null,
      applied: raft && Number(raft.applied),
      committed: raft && Number(raft.committed),
      storeBytes: store?.fileBytes || null,
      storesAllLogs: loglets?.every((one) => one?.kind === 'replicated' && one.nodeset.includes(id)) ?? false,
      ...(metrics?.recentWrites && { recentWrites: metrics.recentWrites }),
      ...(metrics?.recentReadMs !== undefined && { recentReadMs: metrics.recentReadMs }),
      ...(metrics?.uploads && { uploads: metrics.uploads }),
      ...(stores && metrics?.timings?.fsync?.count === 0 && { lacksStatistics: true }),
    }
  })
  return { takenAt: snapshot.takenAt, endedAt: snapshot.endedAt, nodes }
}
