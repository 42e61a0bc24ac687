/**
 * A program that cuts the link between n2 and n3 of a new cluster, and prints what the command reports as JSON. It changes the packet
 * filter, so `withCutLink` starts it in a network of its own.
 */
import { readlinkSync } from 'node:fs'
import { startCluster, type NodeOptions } from '@restate-preflight/local-cluster'
import { execa } from 'execa'

const [command = '', layout = '[]', parentNetwork] = process.argv.slice(2)
if (parentNetwork === undefined || readlinkSync('/proc/self/ns/net') === parentNetwork)
  throw new Error('this program must run in a network namespace of its own')

/** Packets are filtered by the group of their sender, which does not need to exist. */
const groupOf = (name: string): number => 62_000 + Number(name.slice(1))

await using cluster = await startCluster({
  driver: 'processes',
  nodes: (JSON.parse(layout) as readonly NodeOptions[]).map((node) => ({
    ...node,
    gid: groupOf(node.name ?? ''),
  })),
})
await cluster.provision({ partitions: 8 })
await cluster.waitUntilServing()
for (const [from, to] of [
  ['n2', 'n3'],
  ['n3', 'n2'],
] as const) {
  const port = new URL(cluster.node(to).address).port
  const rule = `--wait 5 -A OUTPUT -p tcp --dport ${port} -m owner --gid-owner ${groupOf(from)} -j DROP`
  await execa('iptables', rule.split(' '))
}

const run = async (...args: readonly string[]) => {
  const { exitCode, stdout } = await execa(command, [...args, '-s', cluster.node('n1').address], {
    reject: false,
  })
  return { exitCode, stdout }
}
const check = await run('check', '-o', 'json')
console.log(JSON.stringify({ check, status: await run('status') }))
