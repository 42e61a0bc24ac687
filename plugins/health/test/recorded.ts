import { facts, type RecordedHistory } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder, testTime } from '@restate-preflight/testkit'

/** A healthy cluster with this history. By default, nothing has happened. */
export const recordedCluster = (
  history: Partial<RecordedHistory>,
  builder = clusterBuilder(),
): ClusterBuilder =>
  builder.set(facts.history, {
    nodes: {},
    elections: null,
    leaderChanges: null,
    limits: {},
    growingLogs: [],
    ...history,
  })

/** So many days after the snapshot. */
export const dayAfter = (days: number): string =>
  new Date(Date.parse(testTime) + days * 86_400_000).toISOString()
