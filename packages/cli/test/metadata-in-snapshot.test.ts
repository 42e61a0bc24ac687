import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import { facts, type Snapshot } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { simulate, type Step } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { getReportOf, listReportOf, readForList } from '../src/commands/metadata/in-snapshot.ts'

const snapshotAfter = async (...steps: readonly Step[]): Promise<Snapshot> => {
  await using simulated = await simulate({ partitions: 1 })
  await simulated.run(steps)
  await using cluster = openCluster({ addresses: parseAddresses(simulated.node('n1').address) })
  return await readForList({ collect: cluster.collect, live: true }, new AbortController().signal)
}

it('lists all keys of a snapshot, and shows their values', async () => {
  const snapshot = await snapshotAfter()
  const { keys } = listReportOf(snapshot)
  expect(keys.map(({ reading, summary, error }) => [reading.key, error ?? summary?.codecName])).toEqual([
    ['nodes_config', 'flexbuffers'],
    ['partition_table', 'flexbuffers'],
    ['bifrost_config', 'flexbuffers'],
    ['schema_registry', undefined],
    ['rule_book', undefined],
    ['pp_epoch_0', 'flexbuffers'],
  ])
  expect(getReportOf(snapshot, 'partition_table')).toMatchObject({ error: null, value: { numPartitions: 1 } })
  expect(getReportOf(snapshot, 'rule_book').error?.code).toBe('RP4015')
})

it('does not show a cached value if the store could not be read', async () => {
  const snapshot = await snapshotAfter(
    { do: 'kill', node: 'n2' },
    { do: 'kill', node: 'n3' },
    { do: 'advance', ms: 10_000 },
  )
  expect(listReportOf(snapshot).keys.map(({ error }) => error !== null)).toEqual(Array(5).fill(true))
  expect(getReportOf(snapshot, 'nodes_config')).toMatchObject({
    value: null,
    error: { code: expect.stringMatching(/^RP4/) },
  })
})

it('lists all keys with the same error if no node answers', async () => {
  const { keys } = listReportOf(await snapshotAfter({ do: 'kill', node: 'n1' }))
  expect(keys.map(({ error }) => error?.code)).toEqual(Array(5).fill('RP2101'))
})

it('does not show a cached value if the stored one is damaged', () => {
  const failure = { offset: 5, path: '$', reason: 'truncated' }
  const cluster = clusterBuilder().change(
    facts.stored,
    (stored) => stored && { ...stored, failure },
    'nodes_config',
  )
  expect(getReportOf(cluster.build(), 'nodes_config')).toMatchObject({
    value: null,
    error: { code: 'RP5001' },
  })
})

it.each(['bifrost_config', 'other_key'])('does not call %s absent if its value was not saved', (key) => {
  const snapshot = clusterBuilder().forget(facts.logs, 'cluster').build()
  expect(getReportOf(snapshot, key)).toMatchObject({
    value: null,
    error: { code: 'RP6003', actions: [{ text: expect.stringContaining('without --from') }] },
  })
})

it.for([
  ['unsupported', undefined],
  ['too-large', 'RP5010'],
] as const)('shows the version of a registry that was not unpacked: %s', ([notUnpacked, code]) => {
  const stored = {
    version: 3,
    bodyVersion: 3,
    bytes: 90,
    codec: 8,
    digest: null,
    failure: null,
    unknownFields: [],
  }
  const snapshot = clusterBuilder()
    .set(facts.stored, { ...stored, notUnpacked }, 'schema_registry')
    .build()
  const { summary, error } = getReportOf(snapshot, 'schema_registry')
  expect([summary?.version, summary?.codecName, error?.code]).toEqual([3, 'zstdBilrost', code])
})
