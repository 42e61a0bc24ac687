import { copyFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { facts } from '@restate-preflight/core'
import type { HistoryEvent } from '@restate-preflight/engine'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { historyReport, openHistory } from '../src/index.ts'
import { minute, runAt } from './runs.ts'

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'history-'))
})
afterAll(() => {
  rmSync(folder, { recursive: true })
})

/** N2 with another generation and version. */
const started = (generation: number, version = '1.7.0') =>
  clusterBuilder()
    .change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation } }), 'N2')
    .change(facts.nodesConfiguration, (known) => ({
      ...known,
      nodes: known.nodes.map((node) => (node.id === 2 ? { ...node, binaryVersion: version } : node)),
    }))

const textOf = ({ kind, node, value, before, since, lastSeenAt, until }: HistoryEvent) =>
  [
    ...[kind, node, before, value].filter((part) => part !== null),
    ...[since, lastSeenAt, until].map((instant) => instant?.slice(11, 16) ?? 'now'),
  ].join(' ')

const reportOf = async (name: string, clusters: readonly ClusterBuilder[], fromMinute = 0) => {
  await using history = await openHistory(join(folder, `${name}.db`))
  for (const [minutes, cluster] of clusters.entries()) await history.record(await runAt(minutes, { cluster }))
  const [recorded] = await history.clusters()
  if (recorded === undefined) throw new Error('nothing was recorded')
  return await historyReport(history, recorded, minute(fromMinute))
}

describe('the history report', () => {
  it('has an event for each outage, restart and update', async () => {
    const { events, nodes, runs, omitted } = await reportOf('events', [
      started(1),
      started(1).down('N2'),
      started(1).down('N2'),
      started(2),
      started(5, '1.7.1'),
    ])
    expect(events.map(textOf)).toEqual([
      'cluster degraded 12:01 12:02 12:03',
      'node N2 unreachable 12:01 12:02 12:03',
      'outage 1 of 4 partitions is stalled because n2 (N2) is unreachable 12:01 12:02 12:03',
      'process N2 1 2 12:03 12:03 12:04',
      'process N2 2 5 12:04 12:04 now',
      'version N2 1.7.0 1.7.1 12:04 12:04 now',
    ])
    expect(nodes.map(({ id, restarts }) => [id, restarts])).toEqual([
      ['N1', 0],
      ['N2', 4],
      ['N3', 0],
    ])
    expect(runs.map(({ endedAt, findings }) => [endedAt.slice(11, 16), findings])).toEqual([
      ['12:00', 0],
      ['12:01', 1],
      ['12:02', 1],
      ['12:03', 0],
      ['12:04', 0],
    ])
    expect(omitted).toBe(0)
  })

  it('does not count a lower generation, after a cluster was provisioned again, as restarts', async () => {
    const { nodes } = await reportOf('again', [started(5), started(1), started(2)])
    expect(nodes.map(({ restarts }) => restarts)).toEqual([0, 1, 0])
  })

  it('has only events that lasted until the given time', async () => {
    const { events } = await reportOf('from', [started(1).down('N3'), started(1), started(1).down('N2')], 2)
    expect(events.map(textOf)).toEqual([
      'cluster degraded 12:02 12:02 now',
      'node N2 unreachable 12:02 12:02 now',
      'outage 1 of 4 partitions is stalled because n2 (N2) is unreachable 12:02 12:02 now',
    ])
  })

  it('does not end the outage of a node if no node answers', async () => {
    const down = () => started(1).down('N2')
    const { events } = await reportOf('silent', [down(), down().down('N1').down('N3'), down()])
    expect(events.map(textOf)).toEqual([
      'cluster degraded 12:00 12:00 12:01',
      'node N2 unreachable 12:00 12:02 now',
      'outage 1 of 4 partitions is stalled because n2 (N2) is unreachable 12:00 12:02 now',
      'cluster no-contact 12:01 12:01 12:02',
      'cluster degraded 12:02 12:02 now',
    ])
  })

  it('has pages, which keep the events of a run together', async () => {
    await using history = await openHistory(join(folder, 'pages.db'))
    for (const [minutes, cluster] of [started(1), started(1).down('N3'), started(2)].entries())
      await history.record(await runAt(minutes, { cluster }))
    const [shop] = await history.clusters()
    if (shop === undefined) throw new Error('nothing was recorded')
    const last = await historyReport(history, shop, 0, { limit: 1 })
    expect(last).toMatchObject({
      events: [{ kind: 'process', run: last.runs[0]?.id }],
      omitted: 3,
      hasEarlierRuns: true,
    })
    expect(await historyReport(history, shop, 0, { limit: 1, before: minute(2) })).toMatchObject({
      events: [{ kind: 'cluster' }, { kind: 'node' }, { kind: 'outage' }],
      omitted: 0,
      runs: [{ state: 'degraded' }],
    })
  })

  it('lists the last 100 events and 10 runs', async () => {
    const { events, omitted, runs } = await reportOf(
      'limits',
      Array.from({ length: 120 }, (_, index) => started(index + 1)),
    )
    expect(events.map(({ value }) => value)).toEqual(
      Array.from({ length: 100 }, (_, index) => String(index + 21)),
    )
    expect(omitted).toBe(19)
    expect(runs).toHaveLength(10)
  })
})

it('shows a finding as it was when it began, after it has spread to a new node', async () => {
  await using history = await openHistory(join(folder, 'spread.db'))
  const [found] = (await runAt(0, { cluster: clusterBuilder().down('N2') })).report.findings
  for (const [minutes, ids] of [['N1'], ['N1', 'N3']].entries()) {
    const run = await runAt(minutes, {})
    const targets = ids.map((id) => ({ kind: 'node', id }) as const)
    const findings = [{ ...found!, targets, summary: `no snapshots on ${ids.join(' and ')}` }]
    await history.record({ ...run, report: { ...run.report, findings } })
  }
  const [recorded] = await history.clusters()
  const { events } = await historyReport(history, recorded!, minute(0))
  expect(events.map(({ since, value }) => [Date.parse(since) < minute(1), value])).toEqual([
    [true, 'no snapshots on N1'],
    [false, 'no snapshots on N1 and N3'],
  ])
})

it('has the runs of an open history in its file, apart from those of the last seconds', async () => {
  let nowMs = minute(10)
  const file = join(folder, 'open.db')
  await using history = await openHistory(file, { now: () => nowMs })
  for (const minutes of [0, 1, 2]) {
    await history.record(await runAt(minutes))
    nowMs += 30_000
  }
  copyFileSync(file, join(folder, 'copied.db'))
  await using copy = await openHistory(join(folder, 'copied.db'))
  expect(await copy.clusters()).toMatchObject([{ firstRunAt: minute(0), lastRunAt: minute(2) }])
})
