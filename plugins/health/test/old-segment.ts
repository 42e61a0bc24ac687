import { facts } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { withPartitionSnapshots } from './partition-snapshots.ts'

/** Log 1 has a second segment since LSN 31, which was started at this time (null: Restate did not store it). The latest snapshot ends at `archivedLsn`. */
export const withOldSegment = (createdAt: string | null, archivedLsn: string): ClusterBuilder =>
  withPartitionSnapshots(clusterBuilder(), {}, { leader: { archivedLsn } }).change(facts.logs, (logs) => ({
    ...logs,
    logs: logs.logs.map((log) => {
      const [first] = log.chain
      if (log.id !== 1 || first === undefined) return log
      const second: Segment = { ...first, index: 1, baseLsn: '31', createdAt }
      return { ...log, chain: [first, second] }
    }),
  }))

export const daysAgo = '2025-12-28T12:00:00.000Z'
