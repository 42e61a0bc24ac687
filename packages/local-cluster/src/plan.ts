import { randomBytes } from 'node:crypto'
import type { LocalClusterOptions, FabricTls, NodeOptions } from './types.ts'
import { defaultVersion, type RunnableVersion } from './versions.ts'

export interface NodePlan extends NodeOptions {
  readonly name: string
  readonly version: RunnableVersion
}

/** The options with all defaults filled in. */
export interface ClusterPlan {
  readonly clusterName: string
  readonly nodes: readonly NodePlan[]
  readonly env: Readonly<Record<string, string>>
  readonly tls: FabricTls | undefined
  readonly startTimeoutMs: number
}

const MAX_NODES = 32

/** Applies the defaults. Throws a RangeError for invalid options. */
export function planCluster(options: LocalClusterOptions): ClusterPlan {
  const wanted = nodeOptions(options.nodes ?? 3)
  if (wanted.length < 1 || wanted.length > MAX_NODES) {
    throw new RangeError(`invalid number of nodes: ${wanted.length}. Use 1 to ${MAX_NODES}.`)
  }
  const nodes = wanted.map((node, index) => ({
    ...node,
    name: node.name ?? `n${index + 1}`,
    version: node.version ?? options.version ?? defaultVersion,
  }))
  const names = new Set(nodes.map((node) => node.name))
  if (names.size < nodes.length) throw new RangeError(`node names must be unique: ${[...names].join(', ')}`)
  // Names are used for files and containers.
  const odd = nodes.find((node) => !/^[a-z0-9][a-z0-9-]{0,30}$/.test(node.name))
  if (odd) throw new RangeError(`invalid node name '${odd.name}'. Use lowercase letters, digits and dashes.`)
  return {
    clusterName: options.clusterName ?? `local-${randomBytes(4).toString('hex')}`,
    nodes,
    env: options.env ?? {},
    tls: options.tls,
    startTimeoutMs: options.startTimeoutMs ?? 60_000,
  }
}

function nodeOptions(nodes: number | readonly NodeOptions[]): readonly NodeOptions[] {
  return typeof nodes === 'number' ? Array.from({ length: nodes }, () => ({})) : nodes
}
