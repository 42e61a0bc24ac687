/**
 * A program that makes calls, cuts the worker n2 off from the log server n3 and then also from n4, and prints what `check` reports at each
 * step as JSON.
 */
import { counterIn, cut } from '@restate-preflight/local-cluster/harness'
import { runAgainst, startCuttable } from './cuttable-cluster.ts'

await using cluster = await startCuttable()
await cluster.provision({ partitions: 2, partitionReplication: 1 })
await cluster.waitUntilServing({ settled: false })
await using counter = await counterIn(cluster)
const ingress = cluster.node('n1')
await counter.callAll(ingress, 60_000)
const stop = new AbortController()
const calls = counter.callUntil(stop.signal)

const observe = async (timeoutMs: number) => ({
  areAnswered: await counter.callAll(ingress, timeoutMs).then(
    () => true,
    () => false,
  ),
  // The layout has single points of failure, which are high findings.
  check: await runAgainst(cluster, 'check', '--fail-on', 'critical', '-o', 'json'),
})

const healthy = await observe(60_000)
await cut(cluster.nodes, ['n2', 'n3'])
const withQuorum = await observe(60_000)
await cut(cluster.nodes, ['n2', 'n4'])
const withoutQuorum = await observe(3_000)
stop.abort()
await calls
console.log(JSON.stringify({ healthy, withQuorum, withoutQuorum }))
