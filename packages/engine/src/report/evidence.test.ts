import { facts, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { type ClusterBuilder, clusterBuilder, invocations } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { findEvidence } from './evidence.ts'

const api = { address: 'http://n1:9070', version: '1.8.1' }

const unprobed = (): ClusterBuilder =>
  clusterBuilder({ nodes: 1 }).lose(facts.invocations).forget(facts.probes)

const withoutSources = (): ClusterBuilder => unprobed().lose(facts.clusterState, 'N1')

const withAnswers = (answered: readonly number[]): Snapshot =>
  clusterBuilder({ nodes: 1 })
    .lose(facts.invocations)
    .lose(facts.clusterState, 'N1')
    .change(facts.probes, (probes) => ({
      ...probes,
      ingresses: probes.ingresses.map((ingress) => ({ ...ingress, answered })),
    }))
    .build()

const withLeaders = (count: number): Snapshot =>
  unprobed()
    .change(
      facts.clusterState,
      (view) => ({
        ...view,
        nodes: view.nodes.map((node) =>
          node.state === 'alive' ? { ...node, partitions: node.partitions.slice(0, count) } : node,
        ),
      }),
      'N1',
    )
    .build()

const counted = withoutSources().set(facts.invocations, invocations([])).build()

it.for<readonly [string, Snapshot, string | null]>([
  ['the counts of calls', counted, 'query'],
  [
    'a simple query',
    withoutSources()
      .set(facts.adminApi, { ...api, partitionsAnswer: true })
      .build(),
    'query',
  ],
  ['an Admin API that answers no query', withoutSources().set(facts.adminApi, api).build(), null],
  ['answered probes', withAnswers([0, 1, 2, 3]), 'probes'],
  ['probes without a result', withAnswers([]), null],
  [
    'the single probe of a run without nodes',
    { ...withAnswers([0]), addresses: [], adminUrl: api.address },
    null,
  ],
  ['a leader for each partition', withLeaders(4), 'leaders'],
  ['leaders for three of four partitions', withLeaders(3), null],
  ['leaders without the partition table', unprobed().lose(facts.partitionTable).build(), null],
])('judges %s', ([, snapshot, source]) => {
  expect(findEvidence(snapshot, lifecycleOf(snapshot), [])).toBe(source)
})

it.for([
  ['cluster', null],
  ['partitions', null],
  ['ingress', 'query'],
  ['handler', 'query'],
] as const)('during an outage of the %s, takes a query for %s', ([kind, source]) => {
  expect(findEvidence(counted, lifecycleOf(counted), [{ kind }])).toBe(source)
})
