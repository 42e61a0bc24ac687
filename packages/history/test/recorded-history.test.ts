import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { facts, type RecordedHistory, valueOf } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { historyReader, openHistory, withRecordedHistory } from '../src/index.ts'
import { minute, runAt } from './runs.ts'

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'history-'))
})
afterAll(() => {
  rmSync(folder, { recursive: true })
})

/** The fact in a snapshot that was taken right after these runs, which are given by their minute. */
const recorded = async (
  name: string,
  runs: readonly (readonly [minutes: number, cluster: ClusterBuilder])[],
): Promise<RecordedHistory | undefined> => {
  await using history = await openHistory(join(folder, `${name}.db`))
  for (const [minutes, cluster] of runs) await history.record(await runAt(minutes, { cluster }))
  const [cluster] = await history.clusters()
  if (cluster === undefined) throw new Error('nothing was recorded')
  const value = await historyReader()(history, cluster, {
    now: minute(runs.at(-1)?.[0] ?? 0),
    diskCapacityBytes: null,
  })
  return valueOf(withRecordedHistory(clusterBuilder().build(), value), facts.history)
}

const started = (generation: number) =>
  clusterBuilder()
    .change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation } }), 'N2')
    .change(facts.nodesConfiguration, (known) => ({
      ...known,
      nodes: known.nodes.map((node) =>
        node.id === 2 ? { ...node, currentGeneration: { id: 2, generation } } : node,
      ),
    }))

/** Each of the 4 partitions had this number of leaders. */
const led = (epoch: number, builder = clusterBuilder()) => {
  for (const partition of ['0', '1', '2', '3'])
    builder.change(facts.epoch, (known) => known && { ...known, epoch: String(epoch) }, partition)
  return builder
}

const day = 1_440

describe('the recorded history of a cluster', () => {
  it('counts restarts and outages of the last 24 hours', async () => {
    const history = await recorded('nodes', [
      [0, started(1)],
      [10, started(1).down('N2')],
      [20, started(4)],
      [day, started(4)],
      [day + 30, started(4).down('N2')],
      [day + 40, started(6)],
    ])
    expect(history?.nodes).toEqual({
      N1: { restarts: 0, outages: 0 },
      N2: { restarts: 2, outages: 1, restartsInHour: 2 },
      N3: { restarts: 0, outages: 0 },
    })
  })

  it('counts no restarts for the last hour that may have happened before it', async () => {
    const history = await recorded('hour', [
      [0, started(1)],
      [600, started(10)],
      [610, started(11)],
    ])
    expect(history?.nodes['N2']).toEqual({ restarts: 10, outages: 0, restartsInHour: 1 })
  })

  it('compares leader changes with a usual day, even if a run could not read all partitions', async () => {
    const totals = [10, 11, 12, 14, 15, 25]
    const history = await recorded('leaders', [
      ...totals.slice(0, 5).map((epoch, index) => [index * day, led(epoch)] as const),
      [4 * day + 60, led(15).lose(facts.epoch, '0')],
      [5 * day, led(25)],
    ])
    expect(history?.leaderChanges).toEqual({ lastDay: 40, usual: 4 })
  })

  it('does not count the leader changes during a gap as those of one day', async () => {
    const days = [0, 1, 2, 3, 4, 11].map((each) => [each * day, led(1 + each)] as const)
    const history = await recorded('gap', [...days, [11 * day + 60, led(13)]])
    expect(history?.leaderChanges).toBeNull()
  })

  it('does not know a usual day at first', async () => {
    const history = await recorded('first', [
      [0, led(1)],
      [day, led(90)],
    ])
    expect(history).toMatchObject({ leaderChanges: null, elections: null, limits: {} })
  })

  it('is up to date for nodes, but computes growth only once an hour', async () => {
    await using history = await openHistory(join(folder, 'hours.db'))
    const read = historyReader()
    const after = async (minutes: number, cluster: ClusterBuilder) => {
      await history.record(await runAt(minutes, { cluster }))
      const [only] = await history.clusters()
      if (only === undefined) throw new Error('nothing was recorded')
      const { nodes, leaderChanges } = await read(history, only, {
        now: minute(minutes),
        diskCapacityBytes: null,
      })
      return [nodes['N2']?.restarts, leaderChanges?.lastDay]
    }
    for (const days of [0, 1, 2, 3]) await after(days * day, led(1))
    expect(await after(4 * day, led(1, started(1)))).toEqual([0, 0])
    expect(await after(4 * day + 59, led(9, started(2)))).toEqual([1, 0])
    expect(await after(4 * day + 60, led(9, started(2)))).toEqual([1, 32])
  })
})
