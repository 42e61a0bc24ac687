import { nodeKey, type Target, type NameOf } from '@restate-preflight/core'
import { type Ability, hasAbility } from '@restate-preflight/core/helpers'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'

/** The registered nodes whose server lacks an ability, and so rewrites metadata without what it does not know. */
export const nodesWithout = ({ nodes }: NodesConfiguration, ability: Ability): readonly RegisteredNode[] =>
  nodes.filter(({ binaryVersion }) => !hasAbility(binaryVersion, ability))

/** `n2 (N2) with 1.6.2`. */
export const describeServers = (nodes: readonly RegisteredNode[], nameOf: NameOf): readonly string[] =>
  nodes.map(({ id, binaryVersion }) => `${nameOf(id)} with ${binaryVersion ?? 'a version before 1.6'}`)

/** Nodes as targets of a finding. */
export const nodeTargets = (nodes: readonly RegisteredNode[]): readonly Target[] =>
  nodes.map(({ id }) => ({ kind: 'node', id: nodeKey(id) }))
