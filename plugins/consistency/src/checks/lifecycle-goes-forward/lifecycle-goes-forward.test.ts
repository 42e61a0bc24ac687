import { facts, type EarlierSnapshot } from '@restate-preflight/core'
import { earlierSnapshotOf, withEarlierSnapshot } from '@restate-preflight/core/host'
import {
  addressOf,
  clusterBuilder,
  testTime,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { describe, expect, it } from 'vitest'
import { lifecycleGoesForward } from './lifecycle-goes-forward.ts'

/** A cluster with an earlier snapshot of another one. */
const after = (
  earlier: ClusterBuilder,
  now: ClusterBuilder,
  changes: Partial<EarlierSnapshot> = {},
): ClusterBuilder => now.set(facts.earlierSnapshot, { ...earlierSnapshotOf(earlier.build()), ...changes })

const generation = (value: number): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({
      ...node,
      currentGeneration: { id: node.id, generation: value },
    })),
  }))

const unreachable = (): ClusterBuilder => clusterBuilder().down('N1').down('N2').down('N3')

/** A cluster that was provisioned on the addresses at which its nodes had waited. */
const born = (): ClusterBuilder => clusterBuilder({ addresses: 3 })

checkTester(lifecycleGoesForward, {
  passes: [
    { name: 'an unchanged cluster', snapshot: after(clusterBuilder(), clusterBuilder()) },
    { name: 'a cluster that was provisioned since', snapshot: after(unprovisionedBuilder(), born()) },
    { name: 'a node that died', snapshot: after(clusterBuilder(), clusterBuilder().down('N3')) },
    { name: 'a node that came back', snapshot: after(clusterBuilder().down('N3'), clusterBuilder()) },
    { name: 'a node that registered again', snapshot: after(clusterBuilder(), generation(2)) },
    {
      name: 'a new node at the address of one that was removed',
      snapshot: after(generation(7), generation(1), {
        nodes: earlierSnapshotOf(generation(7).build()).nodes.map((node) => ({
          ...node,
          key: `${node.key}0`,
        })),
      }),
    },
    {
      name: 'the first cluster, which is back after another one',
      snapshot: after(generation(7), generation(2), {
        fingerprint: '7',
        replaced: {
          fingerprint: earlierSnapshotOf(clusterBuilder().build()).fingerprint ?? '',
          seenAt: testTime,
        },
      }),
    },
    { name: 'a cluster that no longer answers', snapshot: after(clusterBuilder(), unreachable()) },
  ],
  finds: [
    {
      name: 'a cluster that lost everything',
      snapshot: after(clusterBuilder(), unprovisionedBuilder()),
      findings: [
        {
          message: 'cluster-went-back',
          targets: ['cluster'],
          severity: 'critical',
          data: { before: 'serving', after: 'unprovisioned' },
        },
        ...[1, 2, 3].map((id) => ({
          message: 'node-went-back' as const,
          severity: 'high' as const,
          targets: ['cluster', addressOf(id)],
          data: {
            node: addressOf(id),
            before: 'serving',
            after: 'awaiting-provisioning',
            earlierAt: testTime,
          },
        })),
      ],
    },
    {
      name: 'a loss although a snapshot in between had no contact',
      snapshot: after(unreachable(), unprovisionedBuilder({ nodes: 1 }), { reached: 2, nodes: [] }),
      findings: [
        {
          message: 'cluster-went-back',
          targets: ['cluster'],
          data: { before: 'no-contact', after: 'unprovisioned' },
        },
      ],
    },
    {
      name: 'another cluster',
      snapshot: after(clusterBuilder(), clusterBuilder(), { fingerprint: '7' }),
      findings: [
        { message: 'other-cluster', targets: ['cluster'], severity: 'critical', data: { before: '7' } },
      ],
    },
    {
      name: 'generations that decreased',
      snapshot: after(generation(3), generation(2)),
      findings: ['N1', 'N2', 'N3'].map((node) => ({
        message: 'generation-fell' as const,
        severity: 'high' as const,
        targets: ['cluster', node],
        data: { node, before: 3, after: 2 },
      })),
    },
  ],
  skipped: [{ name: 'a snapshot without an earlier one', snapshot: clusterBuilder() }],
})

describe('an earlier snapshot', () => {
  it('passes on which stages had been reached', () => {
    const first = clusterBuilder().build()
    const second = withEarlierSnapshot(unreachable().build(), first)
    const third = earlierSnapshotOf(second)
    expect(third).toMatchObject({
      state: 'no-contact',
      reached: 2,
      fingerprint: earlierSnapshotOf(first).fingerprint,
    })
    expect(third.nodes.map(({ reached }) => reached)).toEqual([1, 1, 1])
  })
})
