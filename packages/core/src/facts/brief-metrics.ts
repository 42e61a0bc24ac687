/**
 * The metrics of a node as evidence.
 * @packageDocumentation
 */

import type { Json, NodeMetrics } from '../model/index.ts'

/** Only unusual values, because a node has about a dozen databases and two dozen memory pools. */
export const briefMetrics = ({
  bytes,
  databases,
  failureDetector,
  blockedPartitions,
  absent,
}: NodeMetrics): Json => ({
  bytes,
  stalled: (databases ?? []).filter(({ isWriteStopped }) => isWriteStopped === true).map(({ name }) => name),
  backgroundErrors: (databases ?? []).reduce((sum, { backgroundErrors }) => sum + (backgroundErrors ?? 0), 0),
  lonely: failureDetector?.lonely ?? null,
  blockedPartitions: (blockedPartitions ?? [])
    .slice(0, 5)
    .map(({ partition, reason }) => `${partition}: ${reason}`),
  absent: absent.length,
})
