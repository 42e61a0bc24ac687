import { defineCheck, facts } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'

/** Finds stuck leaders, like `health/partition-makes-progress`. */
export const makesProgress = defineCheck({
  id: 'test/progress',
  should: 'every leader applies records',
  severity: 'critical',
  per: 'partition',
  facts: { stuck: facts.stuckLeaders },
  settleMs: 6_000,
  run({ facts, report }) {
    for (const node of facts.stuck) report(`${node} is stuck`)
  },
})

/** Every leader has applied this many of 1000 records. The admin nodes asked them `afterMs` after the first snapshot. */
export const applied = (records: number, afterMs = 0, cluster = clusterBuilder()): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, admin) =>
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          refreshedAgoMs: 1_500 - afterMs,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : {
                  ...node,
                  partitions: node.partitions.map((replica) => ({
                    ...replica,
                    lastAppliedLsn: String(records),
                    targetTailLsn: '1001',
                  })),
                },
          ),
        }),
        admin,
      ),
    cluster,
  )
