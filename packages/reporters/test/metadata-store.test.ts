import { fileURLToPath } from 'node:url'
import { buildStatus, type StatusReport } from '@restate-preflight/engine'
import { facts } from '@restate-preflight/core'
import type { NodeMetrics } from '@restate-preflight/core/model'
import { lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder, memberReads } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { json, statusPretty } from '../src/index.ts'

/** `status --metadata`. Run `npm run golden` to update the screens, then review the diff line by line. */
const golden = (name: string) => fileURLToPath(new URL(`golden/metadata-store/${name}.txt`, import.meta.url))

const statusOf = (builder: ClusterBuilder, withStore = true): StatusReport => {
  const snapshot = builder.build()
  return buildStatus({
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    run: { id: 'r', profile: 'default', abortedBy: null },
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    withStore,
  })
}

const withMetrics = (
  builder: ClusterBuilder,
  node: string,
  change: (metrics: NodeMetrics) => Partial<NodeMetrics>,
): ClusterBuilder => builder.change(facts.metrics, (metrics) => ({ ...metrics, ...change(metrics) }), node)

const oldVersion = (builder: ClusterBuilder): ClusterBuilder =>
  withMetrics(builder, 'N2', ({ databases }) => ({
    memoryPools: null,
    databases: (databases ?? []).map((own) => ({ ...own, writeStallSeconds: null })),
  }))

const inTrouble = (): ClusterBuilder => {
  const builder = clusterBuilder({ nodes: 4 })
    .down('N4')
    .change(
      facts.metadataServer,
      (view) => ({
        ...view,
        raft: { term: '2', applied: '98765', committed: '100000', firstIndex: '90000', lastIndex: '100000' },
        snapshot: { index: '89999', bytes: '4321000' },
      }),
      'N2',
    )
    .lose(facts.linearizableRead, 'N3', 'RP4003')
    .lose(facts.metrics, 'N3', 'RP3002')
  withMetrics(builder, 'N1', ({ databases }) => ({
    databases: (databases ?? []).map((own) =>
      own.name === 'db'
        ? { ...own, backgroundErrors: 2, pendingCompactionBytes: 30_230_000_000, writeStallSeconds: 7.25 }
        : own,
    ),
    failureDetector: { nodes: { alive: 3, dead: 1 }, lonely: false },
  }))
  return withMetrics(builder, 'N2', ({ databases }) => ({
    databases: (databases ?? []).map((own) => ({ ...own, isWriteStopped: own.name === 'log-server' })),
    failureDetector: { nodes: { alive: 1, dead: 3 }, lonely: true },
    memoryPools: [{ name: 'log-server-data', usedBytes: 97, capacityBytes: 100 }],
  }))
}

const clusters: Readonly<Record<string, () => ClusterBuilder>> = {
  healthy: () => clusterBuilder(),
  'of-two-versions': () => oldVersion(clusterBuilder()),
  'slow-disk': () => clusterBuilder().set(facts.memberReads, memberReads({ fsyncMs: { N1: 710 } })),
  'in-trouble': inTrouble,
  'all-down': () => clusterBuilder().down('N1').down('N2').down('N3'),
}

describe.each(Object.entries(clusters))('the metadata store of a cluster: %s', (name, build) => {
  it.each([60, 100])('matches the golden file in %i columns', async (width) => {
    const text = statusPretty(statusOf(build()), { width })
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([])
    await expect(text).toMatchFileSnapshot(golden(`${name}.${width}`))
  })

  it('survives a JSON round trip', () => {
    const status = JSON.parse(json(statusOf(build()))) as StatusReport
    expect(status).toEqual(statusOf(build()))
  })
})

describe('status', () => {
  it('does not show the metadata store by default', () => {
    const status = statusOf(inTrouble(), false)
    expect(status.cluster.store).toBeNull()
    expect(statusPretty(status)).not.toContain('Through each node')
  })

  it('shows how far a member is behind the newest commit of any member', () => {
    const { metadata } = statusOf(inTrouble()).cluster
    expect(metadata?.servers.map(({ node, behind }) => [node, behind])).toEqual([
      ['N1', '99900'],
      ['N2', '1235'],
      ['N3', '99900'],
      ['N4', null],
    ])
  })
})
