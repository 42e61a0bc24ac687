import type { NodeState, NodeStates } from '../model/state.ts'

/** The keys of the nodes whose state meets a condition. */
export const listNodesByState = (
  nodes: NodeStates,
  holds: (state: NodeState) => boolean,
): readonly string[] => [...nodes].filter(([, { state }]) => holds(state)).map(([key]) => key)

/** Whether a node does not answer. */
export const isSilent = (state: NodeState | undefined): boolean => state === 'unreachable' || state === 'hung'

/** Whether a node is about to join the cluster. */
export const isArriving = (state: NodeState): boolean =>
  state === 'booting' || state === 'joining' || state === 'starting'
