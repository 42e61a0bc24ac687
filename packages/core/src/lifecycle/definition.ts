import type { ActionText } from '../steps/action.ts'
import type { NodeEntry } from '../snapshot/snapshot.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ClusterState, NodeState, NodeStates, Stage } from '../model/state.ts'

/** The definition of a state: its meaning, its condition, how it ends, and what can follow. */
export interface StateDefinition<State extends string> {
  readonly state: State
  /** The meaning of the state, in one sentence. */
  readonly meaning: string
  /** The condition of the state in words, in addition to the condition that no earlier state in the table applies. */
  readonly holds: string
  /** How long the state usually lasts, in seconds; null if this depends on the operator or the state is permanent. */
  readonly usualSeconds: readonly [from: number, to: number] | null
  /**
   * How the state ends. `by-itself`: waiting is enough. `from-outside`: a node must be provisioned, started or reconnected, which may
   * already be in progress. `by-cause`: depends on the cause. `by-repair`: waiting does not help until an operator fixes the problem.
   * `lasts`: the state is permanent.
   */
  readonly ends: 'by-itself' | 'from-outside' | 'by-cause' | 'by-repair' | 'lasts'
  /** Null if the state does not determine the stage: no node answers, or the process has just started. */
  readonly stage: Stage | null
  /** Whether the state also occurs at later stages. It then only shows that its own stage was reached. */
  readonly alsoLater?: true
  /**
   * The states that can follow directly. `any` if the state depends on whether this machine can reach the node, which can change at any
   * time. A later snapshot can only show states that are reachable along these: see `canFollow`.
   */
  readonly next: readonly State[] | 'any'
}

/** The definition of a node state. */
export interface NodeStateDefinition extends StateDefinition<NodeState> {
  /** Why the node is in this state, or null if it is not. */
  readonly judge: (view: ClusterView, node: NodeEntry) => string | null
  /** What to do about a node in this state, to follow "N3: …"; null if no action is needed. */
  readonly nextStep: ActionText | null
}

export interface ClusterJudgement {
  readonly because: string
  readonly waitsFor?: readonly string[]
}

/** The definition of a cluster state. */
export interface ClusterStateDefinition extends StateDefinition<ClusterState> {
  /** Why the cluster is in this state, or null if it is not. */
  readonly judge: (view: ClusterView, nodes: NodeStates) => ClusterJudgement | null
  /** What to do next, in order, with the addresses of this cluster. */
  readonly nextSteps: (view: ClusterView, nodes: NodeStates) => readonly ActionText[]
}
