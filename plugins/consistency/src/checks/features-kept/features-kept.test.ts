import { facts } from '@restate-preflight/core'
import { earlierSnapshotOf } from '@restate-preflight/core/host'
import { clusterBuilder, testTime, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { after, registered } from '../../../test/compared.ts'
import { findingsIn } from '../../../test/re-check.ts'
import { featuresKept } from './features-kept.ts'

const before16 = { 1: '1.6.2', 2: '1.6.2', 3: '1.6.2' }

checkTester(featuresKept, {
  passes: [
    { name: 'features on servers that know them', snapshot: clusterBuilder() },
    { name: 'unchanged features', snapshot: after(clusterBuilder(), clusterBuilder()) },
    {
      name: 'a cluster of 1.6, which has none',
      snapshot: registered(clusterBuilder(), { features: null }, before16),
    },
    {
      name: 'an upgrade from 1.6 whose last write was by a new server',
      snapshot: registered(clusterBuilder(), { features: [] }, { 3: '1.6.2' }),
    },
    {
      name: 'fewer features in another cluster',
      snapshot: after(clusterBuilder(), registered(clusterBuilder(), { features: [] }), { fingerprint: '7' }),
    },
  ],
  finds: [
    {
      name: 'features that an old server dropped, with the name of the server',
      snapshot: after(clusterBuilder(), registered(clusterBuilder(), { features: null }, { 2: '1.6.2' })),
      findings: [
        {
          message: 'features-lost',
          targets: ['cluster', 'N2'],
          magnitude: 1,
          data: {
            lost: ['controlled-idempotent-sharding'],
            before: ['controlled-idempotent-sharding'],
            after: [],
            servers: ['n2 (N2) with 1.6.2'],
            earlierAt: testTime,
          },
        },
      ],
    },
    {
      name: 'features that stay lost after the old server is gone, with snapshots in between',
      snapshot: after(
        after(clusterBuilder(), registered(clusterBuilder(), { features: [] })),
        registered(clusterBuilder(), { features: [] }),
      ),
      findings: [
        {
          message: 'features-lost',
          targets: ['cluster'],
          data: { servers: [] },
        },
      ],
    },
    {
      name: 'features that old servers are about to drop',
      snapshot: registered(clusterBuilder(), {}, { 1: null, 3: '1.6.1' }),
      findings: [
        {
          message: 'features-at-risk',
          severity: 'high',
          targets: ['cluster', 'N1', 'N3'],
          data: { servers: ['n1 (N1) with a version before 1.6', 'n3 (N3) with 1.6.1'] },
        },
      ],
    },
    {
      name: 'a nodes_config that an old server wrote in a mixed cluster',
      snapshot: registered(clusterBuilder(), { features: null }, { 3: '1.6.2' }),
      findings: [{ message: 'features-unknown', severity: 'medium', targets: ['cluster', 'N3'] }],
    },
  ],
  unknown: [
    {
      name: 'a nodes_config that cannot be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})

it.each([
  ['some', true],
  ['all', false],
] as const)(
  'forbids restarts after %s nodes have started without the lost features: %s',
  (started, isForbidden) => {
    const metadata = earlierSnapshotOf(clusterBuilder().build()).metadata ?? expect.unreachable()
    const sighting = metadata.featureSighting ?? expect.unreachable()
    const featureSighting = { witnesses: { ...sighting.witnesses, started } }
    const lost = after(clusterBuilder(), registered(clusterBuilder(), { features: [] }), {
      metadata: { ...metadata, featureSighting },
    })
    expect(
      findingsIn(featuresKept, lost.build()).map(({ texts }) => texts.keepNodesRunning === true),
    ).toEqual([isForbidden])
  },
)
