/** Restate's design for two regions: each has its own bucket for snapshots, and the buckets copy each other. */
import { createServer, request } from 'node:http'
import type { LocalCluster, NodeOptions } from '@restate-preflight/local-cluster'
import { listen, snapshotSettings, startObjectStore } from '@restate-preflight/local-cluster/harness'
import { operatorOf } from '../../src/operator.ts'

export const replicationOverRegions = {
  logReplication: '{node: 3, region: 2}',
  partitionReplication: '{region: 2}',
}

/** With fewer, a single failure would stop the cluster while `west` is drained. */
const nodesInEast = 3

/** Starts the buckets, and returns nodes of which the first three are in `east`. Both names lead to one bucket, so each copy is immediate. */
export const planRegions = async (count: number, running: AsyncDisposableStack): Promise<NodeOptions[]> => {
  const store = running.use(await startObjectStore())
  const buckets = createServer((incoming, response) => {
    const path = incoming.url?.replace(/^\/(?:east|west)/, '/snapshots')
    const { method, headers } = incoming
    const outgoing = request(`${store.settings['aws-endpoint-url']}${path}`, { method, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers)),
    )
    incoming.pipe(outgoing.on('error', () => response.destroy()))
  })
  const endpoint = `http://${await listen(buckets)}`
  running.defer(() => buckets.close().closeAllConnections())
  return Array.from({ length: count }, (_, index) => {
    const region = index < nodesInEast ? 'east' : 'west'
    const env = {
      ...snapshotSettings(store),
      RESTATE_LOCATION: region,
      RESTATE_WORKER__SNAPSHOTS__DESTINATION: `s3://${region}/cluster`,
      RESTATE_WORKER__SNAPSHOTS__AWS_ENDPOINT_URL: endpoint,
      RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL: '1h',
    }
    return { env }
  })
}

/** Moves all work to `east`, as before a planned outage of `west`. Its nodes keep running. */
export const drainWest = async (cluster: LocalCluster): Promise<void> => {
  const { ctl, idOf } = operatorOf(() => cluster)
  const west = cluster.nodes.slice(nodesInEast)
  const ids = (await Promise.all(west.map(({ name }) => idOf(name)))).join()
  await ctl('config', 'set', '--replication', '{node: 2}')
  await ctl('metadata-server', 'remove-node', ids)
  await ctl('nodes', 'set-storage-state', '--nodes', ids, '--storage-state', 'read-only', '--force')
  await ctl('nodes', 'set-worker-state', '--nodes', ids, '--worker-state', 'draining', '--force')
  await cluster.waitUntilServing()
}
