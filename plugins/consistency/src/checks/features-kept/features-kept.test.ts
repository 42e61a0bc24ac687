import { facts } from '@restate-preflight/core'
import {
  type ClusterBuilder,
  clusterBuilder,
  testTime,
  unprovisionedBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { describe, expect, it } from 'vitest'
import { after, registered } from '../../../test/compared.ts'
import { findingsIn } from '../../../test/re-check.ts'
import { aged, runs } from '../../../test/runs.ts'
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
      name: 'a feature that was added later',
      snapshot: runs(registered(clusterBuilder(), { features: [] }), clusterBuilder()),
      findings: [
        {
          message: 'features-added',
          targets: ['cluster'],
          data: { added: ['controlled-idempotent-sharding'], before: [] },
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

const sharded = () => clusterBuilder()
const plain = () => registered(clusterBuilder(), { features: [] })
const old = () => registered(clusterBuilder(), { features: null })

/** The message, and what it does about restarts. */
const describeFindings = (...all: readonly ClusterBuilder[]): string =>
  findingsIn(featuresKept, runs(...all))
    .map(({ message, texts: { keepNodesRunning, fix } }) => {
      if (keepNodesRunning !== true) return message
      return `${message} ${JSON.stringify(fix).includes('--accept') ? 'doubt' : 'ban'}`
    })
    .join()

describe.each([
  ['features-lost', sharded, plain, 'features-lost'],
  ['features-added', plain, sharded, ''],
])('%s', (message, good, changed, atEnd) => {
  it.for<readonly [string, readonly ClusterBuilder[], string]>([
    ['no node has started', [changed()], `${message} ban`],
    ['later runs see it too', [changed(), changed(), changed()], `${message} ban`],
    ['some nodes have started', [changed(), aged(changed(), 60, ['N1', 'N2'])], `${message} ban`],
    ['all have started before a run saw it', [aged(changed(), 600)], `${message} doubt`],
    ['a run saw it after that', [aged(changed(), 600), aged(changed(), 600)], `${message} doubt`],
    ['all have started after a run saw it', [changed(), aged(changed(), 60)], atEnd],
    ['all have started once more', [aged(changed(), 600), aged(changed(), 60), aged(changed(), 60)], atEnd],
    [
      'one node has started before a run saw it, and the others after',
      [aged(changed(), 600, ['N1']), aged(aged(changed(), 60), 600, ['N1'])],
      `${message} doubt`,
    ],
    ['it was undone', [changed(), good(), good()], ''],
    ['it was undone before all nodes started', [changed(), aged(good(), 60)], ''],
  ])('if %s', ([, later, expected]) => {
    expect(describeFindings(good(), ...later)).toBe(expected)
  })
})

it('forbids restarts if features come back after all nodes have started without them', () => {
  expect(describeFindings(sharded(), plain(), aged(plain(), 60), aged(sharded(), 60))).toBe(
    'features-added ban',
  )
})

it('finds an added feature in a cluster that was provisioned by 1.6', () => {
  expect(describeFindings(old(), old(), sharded())).toBe('features-added ban')
})

it('takes neither the first list that is read nor an unknown feature for an addition', () => {
  expect(describeFindings(sharded().lose(facts.nodesConfiguration), sharded(), sharded())).toBe('')
  expect(describeFindings(plain(), registered(clusterBuilder(), { features: ['of-a-later-restate'] }))).toBe(
    '',
  )
})
