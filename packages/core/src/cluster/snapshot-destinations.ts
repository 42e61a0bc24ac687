/**
 * Whether the worker nodes share their partition snapshots.
 * @packageDocumentation
 */

import type { NodeSettings, RegisteredNode } from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { compareText } from '../words/compare-text.ts'
import { restateDurationMs } from '../words/quantities.ts'
import { domainOf } from './quorum.ts'

/** How the snapshot destinations of the workers relate. */
export type SnapshotDestinations =
  /** All workers that report their settings have the same destination, or none. */
  | { readonly kind: 'same' }
  /** The workers are in several regions, and those of some region do not report their settings. */
  | { readonly kind: 'unknown' }
  /** Each region has one. This works if each partition snapshot is copied to the others within `trimDelayMs`. */
  | { readonly kind: 'by-region'; readonly regions: readonly string[]; readonly trimDelayMs: number }
  /** Each region has one, but a worker leaves no time for the copy. */
  | { readonly kind: 'by-region-without-delay' }
  | { readonly kind: 'different' }

/** Compares the destinations of the workers among these nodes. `settings` are by node key. */
export const compareDestinations = (
  nodes: readonly RegisteredNode[],
  settings: ReadonlyMap<string, NodeSettings> = new Map(),
): SnapshotDestinations => {
  const workers = nodes.filter(({ roles }) => roles.includes('worker'))
  const regions = new Set(workers.flatMap((node) => domainOf(node, 'region') ?? []))
  const known = workers.flatMap((node) => {
    const own = settings.get(nodeKey(node.id))
    if (own === undefined) return []
    const destination = own['worker.snapshots.destination'] ?? null
    return [{ region: domainOf(node, 'region'), destination, trimDelayMs: readTrimDelayMs(own) }]
  })
  const byRegion = Map.groupBy(known, ({ region }) => region)
  if (countDestinations(known) < 2) {
    const isRegionUnread = regions.size > 1 && [...regions].some((region) => !byRegion.has(region))
    return { kind: isRegionUnread ? 'unknown' : 'same' }
  }
  if (known.some(({ region, destination }) => region === null || destination === null))
    return { kind: 'different' }
  if ([...byRegion.values()].some((own) => countDestinations(own) > 1)) return { kind: 'different' }
  const trimDelayMs = Math.min(...known.map((own) => own.trimDelayMs))
  if (trimDelayMs === 0) return { kind: 'by-region-without-delay' }
  return { kind: 'by-region', regions: [...regions].sort(compareText), trimDelayMs }
}

/** How long a worker waits after a partition snapshot until it trims the log. Restate does not report a delay of 0, and snapshots of older versions of this tool lack the setting. */
export const readTrimDelayMs = (settings: NodeSettings): number =>
  restateDurationMs(settings['worker.trim-delay-interval'] ?? '0') || 0

const countDestinations = (workers: readonly { readonly destination: string | null }[]): number =>
  new Set(workers.map(({ destination }) => destination)).size
