import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  service,
  testTime,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { temporaryFolder } from './folder.ts'
import { reportOn } from './situations.ts'

const audit = [
  'consistency/versions-never-fall',
  'consistency/lifecycle-goes-forward',
  'services/services-kept',
]
const health = ['health/node-alive']

type Run = readonly [hour: number, select: readonly string[], cluster: ClusterBuilder]

const recordAll = async (...runs: readonly Run[]): Promise<readonly Report[]> => {
  await using folder = await temporaryFolder()
  const reports: Report[] = []
  for (const [hour, select, cluster] of runs) {
    const time = new Date(Date.parse(testTime) + hour * 3_600_000).toISOString()
    const snapshot = JSON.parse(JSON.stringify(cluster.build()).replaceAll(testTime, time)) as Snapshot
    reports.push(
      await reportOn(snapshot, {
        history: folder.file('history.db'),
        config: { profiles: { default: { select } } },
      }),
    )
  }
  return reports
}

const register = (version: number, ...names: readonly string[]): ClusterBuilder => {
  const builder = clusterBuilder()
  const stored = valueOf(builder.build(), facts.stored, 'nodes_config')!
  return builder
    .set(facts.stored, { ...stored, version, bodyVersion: version }, 'schema_registry')
    .set(
      facts.deployments,
      names.map((name) => deployment({ id: `dp_${name}`, address: 'http://shop/', services: [name] })),
    )
    .set(
      facts.services,
      names.map((name) => service({ name })),
    )
    .set(facts.invocations, { open: [], succeeded: [], delivering: [] })
}

const restore = (): ClusterBuilder => {
  const builder = register(1, 'Cart')
  for (const node of ['N1', 'N2', 'N3'])
    builder.change(facts.ident, (ident) => ({ ...ident, ageSeconds: 120 }), node)
  return builder
}

const first: Run = [0, audit, register(2, 'Cart', 'Mail')]

describe.each([
  ['went-back', restore()],
  ['gone', register(3)],
  [
    'other-cluster',
    register(2, 'Cart').change(facts.nodesConfiguration, (known) => ({ ...known, clusterFingerprint: '7' })),
  ],
])('the finding %s', (message, after) => {
  it('lasts for a day from the first run that reports it', async () => {
    const reports = await recordAll(
      first,
      [1, health, after],
      [30, health, after],
      [60, audit, after],
      [61, health, after],
      [83, audit, after],
      [85, audit, after],
      [86, audit, after],
    )
    const found = reports.map(({ findings }) => findings.map((finding) => finding.message))
    expect(found).toEqual([[], [], [], [message], [], [message], [], []])
  })
})

it.for([
  ['nodes that return one by one', restore().down('N3')],
  ['a run that reads no deployments', restore().lose(facts.deployments)],
  ['a run that cannot read the registry', restore().lose(facts.stored, 'schema_registry')],
] as const)('a restore names its lost deployments after %s', async ([, between]) => {
  const reports = await recordAll(first, [1, health, between], [2, health, between], [3, audit, restore()])
  expect(reports.at(-1)?.findings[0]?.details).toContain('Deployments that are gone: http://shop/ (Mail).')
})

it('a restore does not name a deployment that was removed before it', async () => {
  const reports = await recordAll(first, [1, health, register(3, 'Cart')], [2, audit, restore()])
  expect(reports.at(-1)?.findings).toMatchObject([
    { message: 'went-back', details: expect.not.stringContaining('Mail') },
  ])
})

it('only a run that would have compared says that the history is empty', async () => {
  const reports = [
    ...(await recordAll(first, [1, audit, first[2]])),
    ...(await recordAll([0, health, first[2]])),
  ]
  expect(reports.map(({ firstRecordedRun }) => firstRecordedRun)).toEqual([true, undefined, undefined])
})
