import { setTimeout as delay } from 'node:timers/promises'
import type { Disk, LocalCluster, LocalNode } from '@restate-preflight/local-cluster'
import { type Callers, cut, reconnect } from '@restate-preflight/local-cluster/harness'
import type { Fault } from './schedule.ts'

export interface Stage {
  readonly cluster: LocalCluster
  readonly callers: Callers
  readonly disk: Disk | undefined
  readonly signal: AbortSignal
}

/** Offset after the tail of the log at which it is sealed. Its readers then wait forever for the missing records. */
const beyond = 1_000

export const inject = async (fault: Fault, stage: Stage): Promise<void> => {
  switch (fault.kind) {
    case 'kill':
      return each(fault.nodes, stage, (node) => node.kill())
    case 'hang':
      return each(fault.nodes, stage, (node) => node.pause())
    case 'stop':
    case 'restart':
      return each(fault.nodes, stage, stop)
    case 'cut':
      return cut(stage.cluster.nodes, fault.nodes)
    case 'full disk':
      return stage.disk?.fill()
    case 'sealed log':
      return seal(fault.partition, stage)
    default:
      return fault satisfies never
  }
}

/** Resolves when the servers answer again. */
export const undo = async (fault: Fault, stage: Stage): Promise<void> => {
  if (fault.kind === 'sealed log') return
  if (fault.kind === 'cut') return reconnect()
  if (fault.kind === 'full disk') {
    stage.disk?.free()
    // After a failed write, a database stays read-only until it is opened again.
    await each(fault.nodes, stage, (node) => node.kill())
  }
  await Promise.all(
    fault.nodes.map(async (name) => {
      const node = stage.cluster.node(name)
      await (fault.kind === 'hang' ? node.resume() : node.start())
      stage.callers.use(name)
    }),
  )
}

/** Callers stop using a node before it goes down, as with a load balancer. */
const each = async (
  names: readonly string[],
  { cluster, callers }: Stage,
  act: (node: LocalNode) => Promise<void>,
): Promise<void> => {
  for (const name of names) callers.avoid(name)
  await Promise.all(names.map((name) => act(cluster.node(name))))
}

/** If a server cannot hand over its partitions to another one, stopping it may take too long. */
const stop = (node: LocalNode): Promise<void> =>
  node.stopGracefully({ timeoutMs: 15_000 }).catch(() => node.kill())

/** The servers then create a new segment that starts at the end of the sealed one. */
const seal = async (partition: number, stage: Stage): Promise<void> => {
  const log = String(partition)
  const tail = await tailOf(log, stage)
  const sealed = await stage.cluster.restatectl(['logs', 'forced-seal', log, String(tail + beyond), '--yes'])
  if (!sealed.stdout.includes('has been sealed'))
    throw new Error(`could not seal log ${log}: ${sealed.stdout}${sealed.stderr}`)
}

/** After the previous fault, the log servers may still be starting. */
const tailOf = async (log: string, { cluster, signal }: Stage): Promise<number> => {
  const lastMs = performance.now() + 30_000
  for (;;) {
    const { stdout } = await cluster.restatectl(['logs', 'find-tail', log])
    const tail = Number(/(\d+)\s*$/u.exec(stdout)?.[1])
    if (Number.isInteger(tail)) return tail
    if (performance.now() > lastMs) throw new Error(`could not find the tail of log ${log}: ${stdout}`)
    await delay(1_000, undefined, { signal })
  }
}
