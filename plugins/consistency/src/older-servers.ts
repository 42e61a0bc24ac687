import { nodeKey, type Target, type NameOf } from '@restate-preflight/core'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'

/** A release as [major, minor, patch]. */
export type Release = readonly [major: number, minor: number, patch: number]

/** Since this release, `nodes_config` has features and epoch metadata has a leadership policy. Older servers drop both. */
export const knowsFeatures: Release = [1, 7, 0]

/** Since this release, epoch metadata has a placement policy. */
export const knowsPlacement: Release = [1, 7, 3]

/**
 * The registered nodes whose server is older than a release, and so rewrites metadata without what it does not know. Servers
 * older than 1.6 register no version.
 */
export const olderThan = ({ nodes }: NodesConfiguration, release: Release): readonly RegisteredNode[] =>
  nodes.filter(({ binaryVersion }) => isBefore(binaryVersion, release))

/** `n2 (N2) with 1.6.2`. */
export const describeServers = (nodes: readonly RegisteredNode[], nameOf: NameOf): readonly string[] =>
  nodes.map(({ id, binaryVersion }) => `${nameOf(id)} with ${binaryVersion ?? 'a version before 1.6'}`)

/** Nodes as targets of a finding. */
export const nodeTargets = (nodes: readonly RegisteredNode[]): readonly Target[] =>
  nodes.map(({ id }) => ({ kind: 'node', id: nodeKey(id) }))

/** Whether a version is older than a release. Servers before 1.6 have no version. */
export const isBefore = (version: string | null, release: Release): boolean => {
  if (version === null) return true
  const [, ...parts] = /^v?(\d+)\.(\d+)(?:\.(\d+))?/.exec(version) ?? []
  if (parts.length === 0) return false
  const difference = release.map((part, index) => Number(parts[index] ?? 0) - part).find((d) => d !== 0)
  return difference !== undefined && difference < 0
}
