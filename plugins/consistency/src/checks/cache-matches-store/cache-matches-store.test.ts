import { facts, type MetadataDigest } from '@restate-preflight/core'
import { actionText, evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import {
  addressOf,
  cachedAt,
  clusterBuilder,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { describe, expect, it } from 'vitest'
import { deployed, storedAt } from '../../../test/deployed.ts'
import { comparedValues, findingsIn } from '../../../test/re-check.ts'
import { cutOff } from '../../../test/cut-off.ts'
import { cacheMatchesStore } from './cache-matches-store.ts'
import { readAfter, runs } from '../../../test/runs.ts'

const at = (version: number) => (value: MetadataDigest | null) =>
  ({ ...(value as MetadataDigest), version, bodyVersion: version }) as MetadataDigest
const tableAt = (builder: ClusterBuilder, stored: number, caches: Readonly<Record<string, number>>) => {
  builder.change(facts.stored, at(stored), 'partition_table')
  for (const [node, version] of Object.entries(caches)) {
    builder.change(facts.ident, cachedAt('partition_table', version), node)
  }
  return builder
}
const undecodable = {
  bodyVersion: null,
  digest: null,
  failure: { offset: 12, path: '$.partitions', reason: 'ranges overlap' },
} as const
const withoutVersion = (value: MetadataDigest | null): MetadataDigest => ({
  ...(value as MetadataDigest),
  ...undecodable,
  version: null,
})

const polling = (interval: string, stored = 6) =>
  tableAt(clusterBuilder({ nodes: 1 }), stored, { N1: 5 }).change(
    facts.settings,
    (settings) => ({ ...settings, 'metadata-update-interval': interval }),
    'N1',
  )

checkTester(cacheMatchesStore, {
  passes: [
    { name: 'caches at the version of the store', snapshot: clusterBuilder() },
    {
      name: 'a cache that received a later write meanwhile',
      snapshot: tableAt(clusterBuilder(), 5, { N1: 6, N2: 5, N3: 6 }),
    },
    {
      name: 'a key that does not exist yet',
      snapshot: clusterBuilder({ nodes: 1 })
        .set(facts.stored, null, 'bifrost_config')
        .change(facts.ident, cachedAt('bifrost_config', 0), 'N1'),
    },
    {
      name: 'deployments that every node knows',
      snapshot: deployed(clusterBuilder(), storedAt(3), { N1: 3, N2: 3, N3: 4 }),
    },
    {
      name: 'a snapshot of an older version, which did not read the deployments',
      snapshot: clusterBuilder().forget(facts.stored, 'schema_registry'),
    },
  ],
  finds: [
    ...(
      [
        ['the default interval', 'value-refused', runs(polling('10s'))],
        ['a long interval', 'not-fetched-yet', runs(polling('2m'))],
        ['a part of a long interval', 'not-fetched-yet', runs(polling('2m'), readAfter(100, polling('2m')))],
        [
          'a long interval that has passed',
          'value-refused',
          runs(polling('2m'), readAfter(100, polling('2m')), readAfter(200, polling('2m'))),
        ],
        [
          'a long interval and a new value',
          'not-fetched-yet',
          runs(polling('2m'), readAfter(200, polling('2m', 7))),
        ],
      ] as const
    ).map(([name, message, snapshot]) => ({
      name: `${message} with ${name}`,
      snapshot,
      findings: [
        {
          message,
          severity: message === 'value-refused' ? ('critical' as const) : ('info' as const),
          targets: ['N1', 'partition_table'],
        },
      ],
    })),
    {
      name: 'one node of three that lags',
      snapshot: tableAt(clusterBuilder(), 7, { N1: 7, N2: 6, N3: 7 }),
      findings: [
        {
          message: 'cache-lags',
          targets: ['N2', 'partition_table'],
          data: { node: 'N2', key: 'partition_table', cached: 6, stored: 7 },
        },
      ],
    },
    {
      name: 'a node that lags because it is cut off, with the cut-off node as its cause',
      snapshot: tableAt(cutOff(), 7, { N1: 7, N2: 7, N3: 6 }),
      findings: [
        { message: 'cache-lags', targets: ['N3', 'partition_table'], follows: ['health/node-alive N3'] },
      ],
    },
    {
      name: 'a lag although another key could not be read',
      snapshot: tableAt(clusterBuilder({ nodes: 2 }), 7, { N1: 7 }).lose(facts.stored, 'bifrost_config'),
      findings: [{ message: 'cache-lags', targets: ['N2', 'partition_table'] }],
    },
    {
      name: 'a stored value that can be decoded, but is refused by every node',
      snapshot: tableAt(clusterBuilder({ nodes: 2 }), 6, { N1: 5, N2: 5 }),
      findings: ['N1', 'N2'].map((node) => ({
        message: 'value-refused',
        severity: 'critical' as const,
        targets: [node, 'partition_table'],
        data: { cached: 5, stored: 6, verdict: 'can be decoded, but the nodes reject it' },
      })),
    },
    {
      name: 'a stored value that cannot be decoded, by the version of its envelope',
      snapshot: tableAt(clusterBuilder({ nodes: 1 }), 6, { N1: 5 }).change(
        facts.stored,
        (value) => ({ ...(value as MetadataDigest), ...undecodable }),
        'partition_table',
      ),
      findings: [
        {
          message: 'value-refused',
          severity: 'critical',
          targets: ['N1', 'partition_table'],
          data: { verdict: 'cannot be decoded at $.partitions (byte 12): ranges overlap' },
        },
      ],
    },
    {
      name: 'a node that does not know a deployment',
      snapshot: deployed(clusterBuilder({ nodes: 2 }), storedAt(3), { N1: 3, N2: 2 }),
      findings: [
        {
          message: 'cache-lags',
          targets: ['N2', 'schema_registry'],
          data: { node: 'N2', key: 'schema_registry', cached: 2, stored: 3 },
        },
      ],
    },
    {
      name: 'deployments that cannot be decoded',
      snapshot: deployed(clusterBuilder({ nodes: 1 }), { ...storedAt(5), ...undecodable }, { N1: 2 }),
      findings: [
        {
          message: 'value-refused',
          severity: 'critical',
          targets: ['N1', 'schema_registry'],
          data: { key: 'schema_registry', cached: 2, stored: 5 },
        },
      ],
    },
    {
      name: 'a value that all answering nodes refuse, while one is down',
      snapshot: tableAt(clusterBuilder({ nodes: 2 }), 6, { N1: 5 }).down('N2'),
      findings: [{ message: 'value-refused', severity: 'critical', targets: ['N1', 'partition_table'] }],
    },
  ],
  unknown: [
    { name: 'a node that is down', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    {
      name: 'any node while the store does not answer',
      snapshot: clusterBuilder({ nodes: 2 }).lose(facts.stored, 'nodes_config', 'RP4003'),
      targets: ['N1', 'N2'],
    },
    {
      name: 'any node while the deployments cannot be read',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.stored, 'schema_registry', 'RP4003'),
      targets: ['N1'],
    },
    {
      name: 'any node if the store returns no version',
      snapshot: clusterBuilder({ nodes: 1 }).change(facts.stored, withoutVersion, 'bifrost_config'),
      targets: ['N1'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'a node that is not registered',
      snapshot: clusterBuilder()
        .waiting(9)
        .nodes((nodes) => nodes.filter(({ key }) => key === addressOf(9))),
    },
  ],
})

describe('a re-check', () => {
  const valuesAt = (cached: number, stored: number) => {
    const snapshot = tableAt(clusterBuilder({ nodes: 1 }), stored, { N1: cached }).build()
    return findingsIn(cacheMatchesStore, snapshot).map((draft) => comparedValues(cacheMatchesStore, draft))
  }

  it('confirms a cache that has not moved', () => {
    expect(valuesAt(5, 6)).toEqual([{ unchanged: ['partition_table'], at: 5, goal: 6 }])
  })

  it('does not report constant writes as a lag', () => {
    const [[earlier], [later]] = [valuesAt(5, 6), valuesAt(6, 7)]
    expect(later?.at).toBe(earlier?.goal)
  })

  it('does not confirm a lag with that of another key', () => {
    const builder = tableAt(clusterBuilder({ nodes: 1 }), 6, { N1: 5 })
    const snapshot = builder.change(facts.stored, at(9), 'bifrost_config').build()
    const keys = findingsIn(cacheMatchesStore, snapshot).map(
      (draft) => comparedValues(cacheMatchesStore, draft).unchanged,
    )
    expect(keys).toEqual([['partition_table'], ['bifrost_config']])
  })
})

it('does not advise to start nodes if a node answers and a value cannot be decoded', () => {
  const snapshot = clusterBuilder({ nodes: 1 }).change(facts.stored, withoutVersion, 'bifrost_config').build()
  const judgements = evaluateCheck(cacheMatchesStore, {
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    options: {},
  })
  const actions = judgements.flatMap(({ outcome }) =>
    outcome.kind === 'unknown' ? (outcome.error.actions ?? []).map(actionText) : [],
  )
  expect(actions).toEqual([expect.stringContaining('consistency/metadata-decodable')])
})
