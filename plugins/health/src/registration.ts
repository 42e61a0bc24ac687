import { nodeKey } from '@restate-preflight/core'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import type { Endings } from './silence.ts'

/** The entry of a node in nodes_config. If there is none, the check is skipped for the node. */
export const requireRegistration = (
  { nodes }: NodesConfiguration,
  node: string,
  { nameOf, notApplicable }: Endings,
): RegisteredNode =>
  nodes.find(({ id }) => nodeKey(id) === node) ?? notApplicable(`nodes_config does not have ${nameOf(node)}`)
