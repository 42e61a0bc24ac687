import { facts } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { beforeFirstLeader, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { judge } from './judge.ts'

/** The advice for this fault is a restart of N3. */
const lagging = () =>
  clusterBuilder().change(
    facts.ident,
    (ident) => ({ ...ident, cachedVersions: { ...ident.cachedVersions, logs: 1 } }),
    'N3',
  )

it('puts a lost epoch before a more severe finding, and advises no restart until it is repaired', async () => {
  const damaged = lagging()
    .change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '0' }, '0')
    .change(facts.epoch, (epoch) => epoch && { ...epoch, current: { ...epoch.current, version: 0 } }, '1')
  const lasting = { ...damaged.build(), rereads: [{ ...damaged.build(), dueAfterMs: 60_000 }] }
  const [usual, report] = await Promise.all([judge(lagging().build()), judge(lasting)])
  expect(JSON.stringify(usual.findings)).toContain('restart it')
  expect(JSON.stringify(report.findings)).not.toContain('restart it')
  expect(report.findings.slice(0, 2)).toMatchObject([
    { message: 'epoch-unknown-to-store', severity: 'high', keepNodesRunning: true },
    { message: 'replica-set-invalid', severity: 'critical' },
  ])
  expect(report.cluster.impact.effect).toMatch(/^Do not restart any node/)
})

it.each([
  ['a gap', { start: '1' }],
  ['the log of another partition', { logId: 1 }],
  ['a log that never existed', { logId: 7 }],
])('forbids restarts if the partition table has %s', async (_, edit) => {
  const edited = clusterBuilder().change(facts.partitionTable, (table) => ({
    ...table,
    partitions: table.partitions.map((one) => (one.id === 0 ? { ...one, ...edit } : one)),
  }))
  const { findings } = await judge(edited.build())
  expect(findings[0]).toMatchObject({ keepNodesRunning: true })
})

const withChain = (edit: (first: Segment, other: Segment) => readonly Segment[]) =>
  clusterBuilder().change(facts.logs, (value) => {
    const [first, other] = value.logs.map(({ chain }) => chain[0] ?? expect.unreachable())
    const chain = edit(first ?? expect.unreachable(), other ?? expect.unreachable())
    return { ...value, logs: value.logs.map((log) => (log.id === 0 ? { ...log, chain } : log)) }
  })

const seal = { kind: 'sealed', permanent: false, params: {} } as const

it.each<[string, Parameters<typeof withChain>[0]]>([
  ['id-shared', (first, other) => [{ ...first, loglet: other.loglet }]],
  ['lsn-out-of-order', (first) => [{ ...first, baseLsn: '0' }]],
  [
    'sealed-inside',
    (first) => [
      { ...first, loglet: seal },
      { ...first, index: first.index + 1, baseLsn: '9' },
    ],
  ],
])('forbids restarts if the segments of a log give %s', async (message, edit) => {
  const { findings } = await judge(withChain(edit).build())
  expect(findings).toContainEqual(expect.objectContaining({ message, keepNodesRunning: true }))
})

it('forbids no restart for a log that is sealed until its next write', async () => {
  const sealed = withChain((first) => [first, { ...first, baseLsn: '1000000', loglet: seal }])
  const { findings } = await judge(sealed.build())
  expect(findings.map(({ message }) => message)).toContain('not-reopened')
  expect(findings.filter(({ keepNodesRunning }) => keepNodesRunning)).toEqual([])
})

it('forbids no restart for logs that a new cluster has not created yet', async () => {
  const young = beforeFirstLeader(clusterBuilder()).change(facts.logs, (logs) => ({ ...logs, logs: [] }))
  const { findings } = await judge(young.build(), { select: ['consistency/partition-has-log'] })
  expect(findings.map(({ message }) => message)).toContain('log-missing')
  expect(findings.filter(({ keepNodesRunning }) => keepNodesRunning)).toEqual([])
})
