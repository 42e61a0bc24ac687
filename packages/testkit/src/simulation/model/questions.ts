import { derived } from '@restate-preflight/core'
import type {
  ClusterModel,
  EpochBody,
  NodeModel,
  RaftModel,
  RegisteredNodeBody,
  SimulatedRole,
  StoreEntry,
} from './state.ts'

/** Whether the process exists and is not stopped. */
export const isRunning = ({ life }: NodeModel): boolean => life.phase !== 'down' && !life.isHung

/** Whether two nodes can exchange messages. */
export const hear = (a: NodeModel, b: NodeModel): boolean =>
  isRunning(a) && isRunning(b) && (a === b || a.group === b.group)

/** Whether a node can send requests to another one. This uses the advertised address. */
export const reaches = (from: NodeModel, to: NodeModel): boolean =>
  hear(from, to) && (from === to || !to.isMisled)

export const nodeNamed = (model: ClusterModel, name: string): NodeModel => {
  const found = model.nodes.find((node) => node.name === name)
  if (found === undefined) {
    throw new RangeError(
      `there is no node '${name}'. Nodes: ${model.nodes.map((node) => node.name).join(', ')}`,
    )
  }
  return found
}

export const nodeWithId = (model: ClusterModel, id: number): NodeModel | undefined =>
  model.nodes.find((node) => node.id === id)

/** Cached, because searching the list for each of 200 nodes would be slow. */
const nodesById = derived(
  ({ nodes }: ClusterModel): ReadonlyMap<number, NodeModel> =>
    new Map(nodes.flatMap((node) => (node.id === null ? [] : [[node.id, node]]))),
)

/** The registered process; undefined if another process of the node is running or if the ID does not exist. */
export const processOf = (
  model: ClusterModel,
  { id, generation }: RegisteredNodeBody,
): NodeModel | undefined => {
  const node = nodesById(model).get(id)
  return node?.generation === generation ? node : undefined
}

/** The metadata servers in the settings of a node. */
export const metadataServersKnownTo = (model: ClusterModel, node: NodeModel): readonly NodeModel[] =>
  node.knowsOthers ? metadataServers(model) : metadataServers(model).filter((other) => other === node)

const metadataServers = derived(({ nodes }: ClusterModel): readonly NodeModel[] =>
  nodes.filter(({ roles }) => roles.includes('metadata-server')),
)

/** The decoded value of an entry; undefined if it is damaged or if its versions differ, which servers reject. */
export const readable = <Body extends { readonly version: number }>(
  entry: StoreEntry<Body> | null | undefined,
): Body | undefined =>
  entry == null || entry.body instanceof Uint8Array || entry.body.version !== entry.version
    ? undefined
    : entry.body

/** Whether more than half of the Raft members can hear this one, including itself. */
export const hasQuorum = (model: ClusterModel, raft: RaftModel, around: NodeModel): boolean => {
  const heard = raft.members.filter(({ id }) => {
    const member = nodeWithId(model, id)
    return member !== undefined && reaches(around, member)
  })
  return heard.length * 2 > raft.members.length
}

/** The leader, if it is running and a majority hears it. */
export const servingLeader = (model: ClusterModel): NodeModel | undefined => {
  const { raft } = model
  if (raft?.leader == null) return undefined
  const leader = nodeWithId(model, raft.leader)
  return leader !== undefined && hasQuorum(model, raft, leader) ? leader : undefined
}

/** The cluster controller: the live admin node with the lowest ID that can reach the metadata. */
export const controller = (model: ClusterModel): NodeModel | undefined => {
  const leader = servingLeader(model)
  if (leader === undefined) return undefined
  return model.nodes
    .filter((node) => isAlive(node) && node.roles.includes('admin') && hear(node, leader))
    .toSorted((a, b) => (a.id ?? 0) - (b.id ?? 0))[0]
}

export const isAlive = (node: NodeModel): boolean => isRunning(node) && node.life.phase === 'alive'

/** The available nodes with a role, by ascending ID. */
export const usable = (model: ClusterModel, role: SimulatedRole): readonly NodeModel[] =>
  model.nodes
    .filter((node) => node.id !== null && countsOn(node) && node.roles.includes(role))
    .toSorted((a, b) => (a.id ?? 0) - (b.id ?? 0))

/** A node that has just become silent is still available for some time. */
const countsOn = ({ life, silence, isGivenUp, isDraining }: NodeModel): boolean =>
  !isGivenUp && !isDraining && (life.phase === 'alive' || (life.phase === 'down' && silence !== null))

export const registeredNode = ({ store }: ClusterModel, id: number): RegisteredNodeBody | undefined =>
  readable(store?.nodes)?.nodes.find((node) => node.id === id)

export const epochsOf = (model: ClusterModel): readonly (EpochBody | undefined)[] =>
  model.store?.epochs.map((entry) => readable(entry)) ?? []
