import { failed, type LocalCluster, type StartOptions } from '@restate-preflight/local-cluster'
import { vi } from 'vitest'
import { eventually } from './eventually.ts'

/** What an operator does to a cluster, and reads from `restatectl`. The cluster may start later. */
export const operatorOf = (cluster: () => LocalCluster) => {
  const idOf = async (name: string): Promise<string> => (await cluster().nodeIds()).get(name) ?? ''
  /** Repeats the command until it succeeds, because leaders of the metadata store, the cluster controller and partitions can change. */
  const ctl = (...words: readonly string[]): Promise<string> =>
    vi.waitFor(async () => {
      const result = await cluster().restatectl([...words, '--yes'])
      if (failed(result)) throw new Error(`restatectl ${words.join(' ')}\n${result.stdout}\n${result.stderr}`)
      return result.stdout
    }, eventually)
  const patch = (key: string, path: string, value: string) =>
    ctl('metadata', 'patch', '--key', key, '--patch', `[{"op":"replace","path":"${path}","value":${value}}]`)
  /** Once the partition does not move. */
  const replicasOf = (partition: number): Promise<readonly string[]> =>
    vi.waitFor(async () => {
      const placement = await ctl('partitions', 'placement', 'show')
      const settled = new RegExp(String.raw`^\s*${partition}\s+\[(.*?)\] \S+\s+- `, 'm').exec(placement)
      if (settled === null) throw new Error(`partition ${partition} moves:\n${placement}`)
      return settled[1]?.match(/N\d+/g) ?? []
    }, eventually)
  /** A node without a replica of this partition. */
  const outsiderOf = async (partition: number): Promise<string> => {
    const replicas = await replicasOf(partition)
    return ['N1', 'N2', 'N3'].find((id) => !replicas.includes(id)) ?? ''
  }
  /** A partition whose leader is on this node. */
  const ledBy = (name: string): Promise<string> =>
    vi.waitFor(async () => {
      const leaders = await ctl('partitions', 'leadership', 'show')
      const led = new RegExp(String.raw`^\s*(\d+)\s+${await idOf(name)}\s`, 'm').exec(leaders)?.[1]
      if (led === undefined) throw new Error(`${name} leads no partition:\n${leaders}`)
      return led
    }, eventually)
  const restart = async (name: string, options?: StartOptions): Promise<void> => {
    await cluster().node(name).kill()
    await cluster().node(name).start(options)
  }
  return { idOf, ctl, patch, replicasOf, outsiderOf, ledBy, restart }
}
