import { withNode } from './model/changes.ts'
import { corrupt, type Damage } from './model/corrupt.ts'
import { advance, provision, settle } from './model/model.ts'
import { cut, hang, kill, loseDisk, resume, start } from './model/nodes.ts'
import { isAlive, nodeNamed } from './model/questions.ts'
import { remove } from './model/remove.ts'
import type { ClusterModel, SimulatedVersion } from './model/state.ts'

/** A change to a cluster, as data. Scenarios can therefore be saved, replayed on real servers and reduced by tests. */
export type Step =
  /** Starts the process with its previous data, optionally with another version. */
  | { readonly do: 'start'; readonly node: string; readonly version?: SimulatedVersion }
  /** SIGKILL: its port refuses connections. */
  | { readonly do: 'kill'; readonly node: string }
  /** SIGSTOP: its port accepts connections, but does not answer. */
  | { readonly do: 'hang'; readonly node: string }
  /** SIGCONT. */
  | { readonly do: 'resume'; readonly node: string }
  /** Kills the node, starts it with the given version, and waits until it is alive. Also for downgrades. */
  | { readonly do: 'upgrade'; readonly node: string; readonly version: SimulatedVersion }
  /** Disconnects nodes in different sets. Readers can still reach all nodes. Nodes that are in no set belong to the first one. */
  | { readonly do: 'partition'; readonly sets: readonly (readonly string[])[] }
  /** Connects all nodes again. */
  | { readonly do: 'heal' }
  /** `restatectl provision` on a waiting node. */
  | { readonly do: 'provision'; readonly node: string }
  /** Damages the metadata store, without using the servers. */
  | ({ readonly do: 'corrupt' } & Damage)
  /** Deletes the data of a log server while its node is down. When the node is started again, it reports the loss and exits. */
  | { readonly do: 'lose-disk'; readonly node: string }
  /** Drains a node and removes it from the cluster. Its process exits. If it is started again, it gets a new ID. */
  | { readonly do: 'remove'; readonly node: string }
  /** Sets the clock of a node ahead of the others, or behind them with a negative number. */
  | { readonly do: 'set-clock'; readonly node: string; readonly aheadMs: number }
  /** Advances the time. */
  | { readonly do: 'advance'; readonly ms: number }
  /** Advances the time until the cluster has settled and all nodes have noticed the changes. */
  | { readonly do: 'settle' }

/**
 * The cluster after a step. Pure and deterministic.
 * @throws RangeError if the step is not possible, for example because the node does not exist or is already running.
 */
export const applyStep = (model: ClusterModel, step: Step): ClusterModel => {
  switch (step.do) {
    case 'start':
      return start(model, step.node, step.version)
    case 'kill':
      return kill(model, step.node)
    case 'hang':
      return hang(model, step.node)
    case 'resume':
      return resume(model, step.node)
    case 'upgrade':
      return restarted(model, step.node, step.version)
    case 'partition':
      return cut(model, step.sets)
    case 'heal':
      return cut(model, [])
    case 'provision':
      return provision(model, step.node)
    case 'corrupt':
      return corrupt(model, step)
    case 'lose-disk':
      return loseDisk(model, step.node)
    case 'remove':
      return remove(model, step.node)
    case 'set-clock':
      return withNode(model, step.node, () => ({ clockAheadMs: step.aheadMs }))
    case 'advance':
      return advance(model, step.ms)
    case 'settle':
      return settle(model)
  }
}

/** Waits until the node has started, but at most a minute. For longer waits, use further steps. */
const restarted = (model: ClusterModel, name: string, version: SimulatedVersion): ClusterModel => {
  const { life } = nodeNamed(model, name)
  let next = start(life.phase === 'down' ? model : kill(model, name), name, version)
  for (let second = 0; second < 60 && !isAlive(nodeNamed(next, name)); second++) next = advance(next, 1000)
  return next
}
