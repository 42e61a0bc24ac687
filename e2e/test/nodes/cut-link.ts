/** A program that cuts the link between n2 and n3 of a new cluster, and prints what the command reports as JSON. */
import { cut } from '@restate-preflight/local-cluster/harness'
import { runAgainst, startCuttable } from './cuttable-cluster.ts'

await using cluster = await startCuttable()
await cluster.provision({ partitions: 8 })
await cluster.waitUntilServing()
await cut(cluster.nodes, ['n2', 'n3'])
const check = await runAgainst(cluster, 'check', '-o', 'json')
console.log(JSON.stringify({ check, status: await runAgainst(cluster, 'status') }))
