import type { FleetParts } from '@restate-preflight/history'
import { describe, expect, it } from 'vitest'
import type { Task } from '../task.ts'
import { clustersIn, findFleetMaxAge, profilesIn, listFleetReceivers } from './outline.ts'
import { isAbandoned, queuesFor } from './queues.ts'
import { afterLeaving, configurationOf, rankFleetMembers, withPresence } from './roster.ts'
import { differenceAmong, listServeWorkers, wrongClocksAmong } from './workers.ts'

interface Worker {
  readonly id: string
  /** Such as `shop`, or `shop:strict:eu` with a variant and a label. */
  readonly tasks: readonly string[]
  readonly labels?: readonly string[]
  readonly clockAheadMs?: number
}

const tasksOf = ({ tasks }: Worker): readonly Task[] =>
  tasks.map((text) => {
    const [key = '', variant = '', label = null] = text.split(':')
    return { key, variant, label, kind: 'check', intervalMs: 5_000, timeoutMs: 0, run: async () => undefined }
  })

/** A database in which the given workers report every 2 seconds. */
const database = () => {
  let stored: FleetParts = { workers: null, configurations: null }
  let now = 0
  return {
    run: (seconds: number, ...workers: readonly Worker[]) => {
      for (const end = now + seconds * 1_000; now < end; now += 2_000)
        for (const worker of workers) {
          const { id, labels = [], clockAheadMs = 0 } = worker
          const outline = {
            clusters: tasksOf(worker).map(({ key }) => ({ key, profiles: [id], maxAgeMs: id.length })),
            receivers: [{ id, clusters: null, minSeverity: 'info' as const }],
          }
          const isNamed = id === 'old' || id === 'newer'
          const configuration = configurationOf(
            isNamed ? outline : { clusters: [], receivers: [] },
            tasksOf(worker),
          )
          const next = withPresence(stored, { id, name: id, labels, clockAheadMs }, configuration, now)
          stored = JSON.parse(JSON.stringify(next)) as FleetParts
        }
    },
    stop: ({ id }: Worker) => void (stored = afterLeaving(stored, id)),
    members: () => rankFleetMembers(stored),
    outlines: () => rankFleetMembers(stored).map(({ configuration }) => configuration),
    queues: (worker: Worker) =>
      Object.fromEntries(queuesFor(worker.id, rankFleetMembers(stored), tasksOf(worker))),
  }
}

const old: Worker = { id: 'old', tasks: ['same', 'changed:lax', 'removed'] }
const newer: Worker = { id: 'newer', tasks: ['same', 'changed:strict', 'added'] }

const duringUpdate = () => {
  const fleet = database()
  fleet.run(10, old)
  fleet.run(10, newer, old)
  return fleet
}

describe('during an update', () => {
  it('workers share what they agree on, and the newest configuration that has another task runs it', () => {
    const fleet = duringUpdate()
    expect(fleet.queues(old)).toEqual({ same: 'check', removed: 'check/1' })
    expect(fleet.queues(newer)).toEqual({ same: 'check', changed: 'check/2', added: 'check/2' })
  })

  it('the clusters, schedules and receivers of all workers count', () => {
    const outlines = duringUpdate().outlines()
    expect([...clustersIn(outlines)]).toEqual(['same', 'changed', 'added', 'removed'])
    expect([profilesIn(outlines, 'same'), profilesIn(outlines, 'removed')]).toEqual([
      ['newer', 'old'],
      ['old'],
    ])
    expect(findFleetMaxAge(outlines, 'same')).toBe('newer'.length)
    expect(listFleetReceivers(outlines, 'added', 'low')).toEqual(['newer', 'old'])
  })

  it('the worker that differs is named', () => {
    expect(differenceAmong(listServeWorkers(duringUpdate().members()))).toContain(
      'The configuration of old differs from the newer one of newer,',
    )
  })

  it('a restart does not make the earlier configuration the newest', () => {
    const [first, second] = [
      { id: 'a', tasks: ['shop:lax'] },
      { id: 'b', tasks: ['shop:strict'] },
    ]
    const fleet = database()
    fleet.run(4, first, second)
    fleet.stop(first)
    fleet.run(60, second)
    fleet.run(4, { ...first, id: 'c' }, second)
    expect(fleet.queues(second)).toEqual({ shop: 'check/2' })
  })

  it('an outage of the database removes no worker', () => {
    const fleet = duringUpdate()
    const before = fleet.members()
    fleet.run(3_600)
    fleet.run(2, old)
    expect(fleet.members()).toEqual(before)
  })

  it('a cluster stays with the earlier configuration until a newer worker has its label', () => {
    const [first, second] = [
      { id: 'a', tasks: ['shop:lax:eu'], labels: ['eu'] },
      { id: 'b', tasks: ['shop:strict:eu'] },
    ]
    const fleet = database()
    fleet.run(4, first, second)
    expect([fleet.queues(first), fleet.queues(second)]).toEqual([{ shop: 'check.eu' }, {}])
  })
})

it.each([
  ['stops', 2, true],
  ['dies', 16, false],
])('the earlier configuration counts again if the newer worker %s', (_, seconds, hasStopped) => {
  const fleet = duringUpdate()
  if (hasStopped) fleet.stop(newer)
  fleet.run(seconds, old)
  expect(fleet.queues(old)).toEqual({ same: 'check', changed: 'check', removed: 'check' })
  expect(differenceAmong(listServeWorkers(fleet.members()))).toBeNull()
  // It may only be restarting.
  expect(profilesIn(fleet.outlines(), 'added')).toEqual(['newer'])
  fleet.run(120, old)
  expect(profilesIn(fleet.outlines(), 'added')).toEqual([])
  expect(['check', 'check/1', 'check.eu/2'].filter((queue) => isAbandoned(queue, fleet.members()))).toEqual([
    'check.eu/2',
  ])
})

it('names the workers whose clock is wrong', () => {
  const fleet = database()
  fleet.run(2, { id: 'a', tasks: [], clockAheadMs: 900 })
  expect(wrongClocksAmong(listServeWorkers(fleet.members()))).toBeNull()
  fleet.run(2, { id: 'b', tasks: [], clockAheadMs: -240_000 })
  expect(wrongClocksAmong(listServeWorkers(fleet.members()))).toMatch(
    /^The clock of b is 4 min behind the database\./u,
  )
})

it('replaces a damaged roster', () => {
  expect(rankFleetMembers({ workers: { version: 1, entries: 7 }, configurations: 'x' })).toEqual([])
})
