/**
 * The parts of the programs that cut links between nodes. They change the packet filter, so a test starts them in a network of their own,
 * with the command, the nodes as JSON, and the network of the test as arguments.
 */
import { readlinkSync } from 'node:fs'
import { startCluster, type LocalCluster, type NodeOptions } from '@restate-preflight/local-cluster'
import { execa } from 'execa'

const [command = '', layout = '[]', parentNetwork] = process.argv.slice(2)
if (parentNetwork === undefined || readlinkSync('/proc/self/ns/net') === parentNetwork)
  throw new Error('this program must run in a network namespace of its own')

/** Packets are filtered by the group of their sender, which does not need to exist. */
const groupOf = (name: string): number => 62_000 + Number(name.slice(1))

/** Starts the nodes in the arguments. */
export const startCuttable = (): Promise<LocalCluster> =>
  startCluster({
    driver: 'processes',
    nodes: (JSON.parse(layout) as readonly NodeOptions[]).map((node) => ({
      ...node,
      gid: groupOf(node.name ?? ''),
    })),
  })

/** Drops the packets between two nodes. */
export const cut = async (cluster: LocalCluster, a: string, b: string): Promise<void> => {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    const port = new URL(cluster.node(to).address).port
    const rule = `--wait 5 -A OUTPUT -p tcp --dport ${port} -m owner --gid-owner ${groupOf(from)} -j DROP`
    await execa('iptables', rule.split(' '))
  }
}

/** Runs the command against n1. */
export const runAgainst = async (
  cluster: LocalCluster,
  ...args: readonly string[]
): Promise<{ readonly exitCode: number | undefined; readonly stdout: string }> => {
  const { exitCode, stdout } = await execa(command, [...args, '-s', cluster.node('n1').address], {
    reject: false,
  })
  return { exitCode, stdout }
}
