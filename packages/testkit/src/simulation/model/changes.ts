import { durations } from './durations.ts'
import { readable } from './questions.ts'
import type {
  ClusterModel,
  MetadataStore,
  NodeModel,
  NodesRegister,
  StoreEntry,
  ScheduledTask,
} from './state.ts'

/** Small changes to a model. */
export const withNode = (
  model: ClusterModel,
  name: string,
  change: (node: NodeModel) => Partial<NodeModel>,
): ClusterModel => ({
  ...model,
  nodes: model.nodes.map((node) => (node.name === name ? { ...node, ...change(node) } : node)),
})

type Planned = ScheduledTask extends infer T ? (T extends ScheduledTask ? Omit<T, 'at'> : never) : never

/** Schedules a task. Of several tasks with the same kind and node, only the earliest is kept. */
export const plan = (model: ClusterModel, inMs: number, planned: Planned): ClusterModel => {
  const task = { ...planned, at: model.now + inMs } as ScheduledTask
  const isSame = (other: ScheduledTask) => other.what === task.what && nodeIn(other) === nodeIn(task)
  const same = model.tasks.find(isSame)
  if (same !== undefined && same.at <= task.at) return model
  return {
    ...model,
    tasks: [...model.tasks.filter((other) => !isSame(other)), task].toSorted((a, b) => a.at - b.at),
  }
}

const nodeIn = (task: ScheduledTask): string | null => ('node' in task ? task.node : null)

type Bodies = {
  readonly nodes: NodesRegister
  readonly table: Extract<MetadataStore['table']['body'], { version: number }>
  readonly logs: Extract<MetadataStore['logs']['body'], { version: number }>
}

/** Writes a key like a server: based on the current value, with the next version, and notifies the other nodes. */
export const write = <Key extends keyof Bodies>(
  model: ClusterModel,
  key: Key,
  change: (body: Bodies[Key]) => Bodies[Key],
): ClusterModel => {
  const { store } = model
  if (store === null) return model
  const body = readable(store[key] as StoreEntry<Bodies[Key]>)
  if (body === undefined) return model
  const changed = change(body)
  if (changed === body) return model
  return plan(
    committed({ ...model, store: { ...store, [key]: { version: changed.version, body: changed } } }),
    durations.spread,
    { what: 'spread' },
  )
}

/** Adds entries to the Raft log. */
export const committed = (model: ClusterModel, entries = 1): ClusterModel =>
  model.raft === null ? model : { ...model, raft: { ...model.raft, index: model.raft.index + entries } }
