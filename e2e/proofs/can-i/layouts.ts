import { setTimeout as delay } from 'node:timers/promises'
import type { LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { callAll, cut, type ObjectStore, snapshotSettings } from '@restate-preflight/local-cluster/harness'

type NodeOptions = Exclude<Parameters<typeof startCluster>[0]['nodes'], number | undefined>[number]

/** A cluster of the proof. */
export interface Layout {
  readonly nodes: readonly NodeOptions[]
  readonly logReplication: number | string
  readonly partitionReplication: number | string
  /** Default: as on the command line. */
  readonly partitions?: number
  /** Settings with which nodes restart after the cluster has formed, by name. */
  readonly restartedWith?: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** Whether `prepare` cuts connections. */
  readonly cuts?: boolean
  /** Changes the cluster once it serves. Resolves to the sets of nodes to ask for, if not all. */
  prepare?(cluster: LocalCluster): Promise<readonly (readonly string[])[] | undefined>
}

export const layoutNames = 'lagging,workers,snapshots,repository,roles,3x1,3x2,3x2x1,5x2,5x3,5xzone'

/** `repository` is an empty store for snapshots. `3x2x1` has 3 nodes, 2 copies of logs and 1 of partitions. */
export const layoutNamed = (name: string, repository: ObjectStore): Layout => {
  const uneven = unevenLayouts(repository)[name]
  if (uneven !== undefined) return uneven
  const [count = '3', copies = '2', replicas = copies] = name.split('x')
  if (!/^\d+$/.test(count)) throw new Error(`Unknown cluster "${name}". Use some of ${layoutNames}.`)
  const isZoned = copies === 'zone'
  return {
    nodes: Array.from({ length: Number(count) }, (_, index) =>
      isZoned ? { env: { RESTATE_LOCATION: zones[index] ?? '' } } : {},
    ),
    logReplication: isZoned ? '{zone: 2}' : Number(copies),
    partitionReplication: isZoned ? '{zone: 2}' : Number(replicas),
  }
}

const zones = ['eu.a', 'eu.a', 'eu.b', 'eu.b', 'eu.c']

const unevenLayouts = (repository: ObjectStore): Readonly<Record<string, Layout>> => {
  const withSnapshots = { env: snapshotSettings(repository) }
  const noWorker = { RESTATE_ROLES: '["admin","log-server","metadata-server","http-ingress"]' }
  const oneReplica = { logReplication: 2, partitionReplication: 1 }
  return {
    // The follower is cut off from the log and the leader, but not from the admin node.
    lagging: {
      nodes: [
        { roles: ['admin', 'metadata-server', 'http-ingress'] },
        { roles: ['log-server'] },
        { roles: ['worker'] },
        { roles: ['worker'] },
      ],
      logReplication: 1,
      partitionReplication: 2,
      partitions: 1,
      cuts: true,
      prepare: cutFollower,
    },
    // n1 is the last worker.
    workers: { ...oneReplica, nodes: [{}, {}, {}], restartedWith: { n2: noWorker, n3: noWorker } },
    // Only n1 has a repository, and the logs of its partitions are trimmed.
    snapshots: { ...oneReplica, nodes: [withSnapshots, {}, {}], prepare: trimLogs },
    // All nodes have a repository, which does not answer.
    repository: {
      ...oneReplica,
      nodes: [withSnapshots, withSnapshots, withSnapshots],
      prepare: async (cluster) => {
        await trimLogs(cluster)
        repository.pause()
        return [['n1']]
      },
    },
    // One ingress, two admin nodes, three of the other roles.
    roles: {
      nodes: [
        { roles: ['admin', 'metadata-server', 'http-ingress'] },
        { roles: ['admin', 'metadata-server', 'log-server', 'worker'] },
        { roles: ['metadata-server', 'log-server', 'worker'] },
        { roles: ['log-server', 'worker'] },
      ],
      logReplication: 2,
      partitionReplication: 2,
    },
  }
}

/** Snapshots fail for the partitions of nodes without a repository. */
const trimLogs = async (cluster: LocalCluster): Promise<undefined> => {
  const { stdout, stderr } = await cluster.restatectl(['snapshots', 'create', '--trim-log'])
  if (!/snapshot created/i.test(stdout + stderr))
    throw new Error(`no snapshot was created: ${stdout}${stderr}`)
}

const cutFollower = async (cluster: LocalCluster): Promise<readonly (readonly string[])[]> => {
  const [row] = await cluster.sql(
    "select plain_node_id from partition_state where lower(effective_mode) = 'leader'",
  )
  const leader = [...(await cluster.nodeIds())].find(([, id]) => id === row?.['plain_node_id'])?.[0]
  if (leader === undefined) throw new Error('the partition has no leader')
  const follower = leader === 'n3' ? 'n4' : 'n3'
  for (const other of ['n2', leader]) await cut(cluster.nodes, [follower, other])
  await using callers = callAll([cluster.node('n1')], 1)
  await delay(5_000)
  if (callers.calls.every(({ answeredMs }) => answeredMs === null))
    throw new Error('the cut has stopped the calls')
  return [[leader]]
}
