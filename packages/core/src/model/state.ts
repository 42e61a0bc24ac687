import type { Action } from '../steps/action.ts'
import type { FailingCalls } from './services.ts'
import type { HandlerDoubt, Outage } from './outage.ts'

/** The states of a node. */
export const nodeStates = [
  'unreachable',
  'hung',
  'booting',
  'awaiting-provisioning',
  'orphan',
  'joining',
  'starting',
  'serving',
  'zombie',
  'isolated',
  'shutting-down',
] as const
/** The state of a node. */
export type NodeState = (typeof nodeStates)[number]

/** The states of a cluster. */
export const clusterStates = [
  'not-examined',
  'no-contact',
  'split',
  'unprovisioned',
  'provisioning',
  'forming',
  'bootstrapping',
  'metadata-unavailable',
  'reconfiguring',
  'degraded',
  'serving',
] as const
/** The state of a cluster. */
export type ClusterState = (typeof clusterStates)[number]

/** The state of a cluster and its nodes, derived from one snapshot. */
export interface Lifecycle {
  readonly state: ClusterState
  /** The reason for the state, in one sentence. */
  readonly because: string
  /** What the cluster is waiting for; empty if nothing is pending. */
  readonly waitsFor: readonly string[]
  /** What to do next, in order, with complete commands. */
  readonly nextSteps: readonly Action[]
  /** The state of every node in the snapshot, by node key. */
  readonly nodes: ReadonlyMap<string, NodeLifecycle>
  /**
   * Whether the cluster changed within the last minute: a node started or was lost, or the cluster was formed. Problems may then be
   * temporary, so a check waits for the cluster to settle (`--settle`).
   */
  readonly settling: boolean
  /** Changes in progress that usually end within seconds, such as a starting node. Empty if the cluster has settled. */
  readonly transitions: readonly string[]
  /** What does not work for callers. An outage comes before those that it can cause. */
  readonly outages: readonly Outage[]
  /** The handlers without an outage that are not known to work. Missing if there are none. */
  readonly doubts?: readonly HandlerDoubt[]
  /** The entries of `facts.failingCalls` whose calls are retried on purpose. Missing if there are none. */
  readonly polling?: readonly FailingCalls[]
}

/** The state of a node, and the reason for it. */
export interface NodeLifecycle {
  readonly state: NodeState
  readonly because: string
}

/**
 * The progress in the lifecycle. It never goes back: a provisioned cluster cannot become unprovisioned, and a node that has joined cannot
 * wait to be provisioned, unless data was lost or another cluster answers.
 */
export type Stage = 0 | 1 | 2

/** Node key → its state. */
export type NodeStates = ReadonlyMap<string, NodeLifecycle>

/** Time after a start or registration. Bootstraps in tests settled within 16 s. */
export const settlingSeconds = 30

/**
 * A node serves immediately after its start, but the others notice it up to 6 s later. Until then, its log server does not accept
 * records, and partitions whose leader has not moved make no progress (seen on 1.8.1 after a restart of two of three nodes).
 */
export const rejoiningSeconds = 10
