import { type ClusterState, facts, type NodeState, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf, lifecycleOf } from '@restate-preflight/core/host'
import {
  type Decide,
  done,
  drive,
  type DriveInput,
  everyRunReads,
  fullRequest,
} from '@restate-preflight/engine/parts'
import { isSeenAlive } from '../question/seen-alive.ts'

/** The nodes of a cluster, to find out which of them a question is about. */
export interface Membership {
  readonly state: ClusterState
  /** The reason for the state, in one sentence. */
  readonly because: string
  readonly nodes: readonly ListedNode[]
  /** The nodes and given addresses that did not answer, and why. */
  readonly silent: readonly (Pick<ListedNode, 'name' | 'address'> & {
    readonly cause: string
    readonly code: string
  })[]
}

/** A node that is registered, or whose address was given. */
export interface ListedNode {
  /** `N3`, or the address of a node without an ID. */
  readonly id: string
  readonly name: string | null
  readonly address: string
  /** Whether the node is in nodes_config. */
  readonly isRegistered: boolean
  readonly state: NodeState
  /** The version of Restate that it has registered; null if none. */
  readonly version: string | null
  /** Whether the other nodes count it as alive, even if it does not answer here. */
  readonly isSeenAlive: boolean
}

/** Reads the nodes and their states once, without running a check. */
export const readMembership = (input: DriveInput): Promise<Membership> => drive(afterOneRead, input)

const afterOneRead: Decide<Membership> = ({ reads: [read] }) =>
  read === undefined
    ? { kind: 'read', request: fullRequest(everyRunReads) }
    : done(membershipIn(read.snapshot))

const membershipIn = (snapshot: Snapshot): Membership => {
  const { state, because, nodes: states } = lifecycleOf(snapshot)
  const entries = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const nodes = snapshot.nodes.map(({ id, key, name, address, registered }) => ({
    id: key,
    name,
    address,
    isRegistered: registered,
    state: states.get(key)?.state ?? 'unreachable',
    version: entries.find((entry) => entry.id === id)?.binaryVersion ?? null,
    isSeenAlive: id !== null && isSeenAlive(snapshot, id),
  }))
  return { state, because, nodes, silent: silentIn(snapshot) }
}

/** Without any answer, a snapshot has addresses but no nodes. */
const silentIn = (snapshot: Snapshot): Membership['silent'] => {
  const { nodes, addresses } = snapshot
  return [
    ...nodes.map(({ key, name, address }) => ({ name, address, fact: factOf(snapshot, facts.ident, key) })),
    ...addresses
      .filter((address) => !nodes.some((node) => node.address === address))
      .map((address) => ({ name: null, address, fact: factOf(snapshot, facts.addressContact, address) })),
  ].flatMap(({ fact, ...node }) =>
    fact.status === 'unavailable' ? [{ ...node, cause: fact.error.message, code: fact.error.code }] : [],
  )
}
