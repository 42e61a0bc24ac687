/**
 * The parts of the programs that cut links between nodes. They change the packet filter, so they run in a network of their own.
 * Their arguments are the command, and the nodes as JSON.
 */
import { startCluster, type LocalCluster, type NodeOptions } from '@restate-preflight/local-cluster'
import { enterOwnNetwork, groupOf } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

const [command = '', layout = '[]'] = process.argv.slice(2)
enterOwnNetwork()

/** Starts the nodes in the arguments. */
export const startCuttable = (): Promise<LocalCluster> =>
  startCluster({
    driver: 'processes',
    nodes: (JSON.parse(layout) as readonly NodeOptions[]).map((node, index) => ({
      ...node,
      gid: groupOf(index),
    })),
  })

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
