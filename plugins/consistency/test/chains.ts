import { facts } from '@restate-preflight/core'
import type { LogletCopy, Segment } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'

/** A segment of log 0. */
export const segment = (index: number, baseLsn: number, nodeset = [1, 2, 3]): Segment => ({
  index,
  baseLsn: String(baseLsn),
  createdAt: null,
  loglet: {
    kind: 'replicated',
    logletId: String(index),
    sequencer: { id: 1, generation: 1 },
    replication: { node: 2 },
    nodeset,
  },
})

export const sealMarker = (index: number, baseLsn: number): Segment => ({
  ...segment(index, baseLsn),
  loglet: { kind: 'sealed', permanent: false, params: {} },
})

/** A cluster whose store has this version of a key. Its nodes or logs are stored in descending order. */
export const withVersion = (key: string, version: number): ClusterBuilder =>
  clusterBuilder().change(
    facts.stored,
    (stored) =>
      stored && { ...stored, version, bodyVersion: version, digest: `v${version}`, order: [3, 2, 1, 0] },
    key,
  )

/** A cluster with this version of bifrost_config, and these segments in log 0. */
export const withChain = (version: number, ...chain: readonly Segment[]): ClusterBuilder =>
  withVersion('bifrost_config', version).change(facts.logs, (value) => ({
    ...value,
    version,
    logs: value.logs.map((log) => (log.id === 0 ? { ...log, chain } : log)),
  }))

/** By default, each log server has 10 committed records in an open segment of log 0. */
export const withRecords = (
  builder: ClusterBuilder,
  copy: Partial<LogletCopy>,
  nodes = [1, 2, 3],
): ClusterBuilder =>
  builder.set(facts.logletTails, {
    unanswered: [],
    copies: nodes.map((node) => ({
      logId: 0,
      segment: 0,
      node,
      tail: 11,
      globalTail: 11,
      isSealed: false,
      silentSeconds: 0,
      ...copy,
    })),
  })
