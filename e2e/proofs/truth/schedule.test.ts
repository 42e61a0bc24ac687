import { describe, expect, it } from 'vitest'
import { plannedMs, scheduleOf, type Plan } from './schedule.ts'
import { serviceFaultsNamed } from './service-faults.ts'

const plan: Plan = {
  seed: 1,
  minutes: 20,
  partitions: 8,
  canFillDisk: true,
  canCut: true,
}
const kindsOf = (changes: Partial<Plan> = {}): readonly string[] =>
  scheduleOf({ ...plan, ...changes }).flatMap(({ steps }) => steps.map(({ fault }) => fault.kind))

describe('the schedule of faults', () => {
  it('is reproducible for a seed and differs between seeds', () => {
    expect(scheduleOf(plan)).toEqual(scheduleOf(plan))
    expect(scheduleOf({ ...plan, seed: 2 })).not.toEqual(scheduleOf(plan))
  })

  it.each([1, 2, 3])('contains every kind of fault within 20 minutes for seed %i', (seed) => {
    expect([...new Set(kindsOf({ seed }))].toSorted()).toEqual([
      'cut',
      'full disk',
      'hang',
      'kill',
      'restart',
      'sealed log',
      'stop',
    ])
  })

  it.each([3, 5, 20])('destroys a partition only at the end of a round and fills %i minutes', (minutes) => {
    const rounds = scheduleOf({ ...plan, minutes })
    const lengthMs = rounds
      .flatMap(({ steps }) => steps)
      .reduce((sum, { restMs, lastsMs }) => sum + restMs + lastsMs, 0)
    const servicesMs = rounds.reduce((sum, { serviceFaults }) => sum + plannedMs(serviceFaults), 0)
    // Each round also needs 20 s to start its cluster.
    expect(lengthMs + servicesMs + rounds.length * 20_000).toBe(minutes * 60_000)
    for (const { steps } of rounds)
      expect(steps.map(({ fault }) => fault.kind).indexOf('sealed log')).toBe(steps.length - 1)
  })

  it('cuts connections in each layout with different roles', () => {
    const rounds = [1, 2, 3].flatMap((seed) => scheduleOf({ ...plan, seed, minutes: 10 }))
    const cut = rounds.filter(({ steps }) => steps.some(({ fault }) => fault.kind === 'cut'))
    expect(cut.map(({ layout }) => layout.name)).toEqual(
      expect.arrayContaining(['one admin node', 'separate roles']),
    )
  })

  it.each([1, 7, 11])('has every fault of services in three seeds of 10 minutes from seed %i', (first) => {
    const rounds = [0, 1, 2].flatMap((index) => scheduleOf({ ...plan, seed: first + index, minutes: 10 }))
    const faults = new Set(rounds.flatMap(({ serviceFaults }) => serviceFaults))
    expect(faults).toEqual(new Set(serviceFaultsNamed('services')))
  })

  it('has faults of services and of nodes in the short form for CI', () => {
    const [round] = scheduleOf({ ...plan, seed: 10, minutes: 4 })
    expect(round?.serviceFaults).toEqual(['dependency-fails', 'blip'])
    expect(round?.steps.length).toBeGreaterThan(2)
  })

  it('does not fill a disk if none can be mounted', () => {
    expect(kindsOf({ canFillDisk: false })).not.toContain('full disk')
  })

  it('cuts connections between two nodes, and only if that is possible', () => {
    const faults = scheduleOf(plan).flatMap(({ steps }) => steps.map(({ fault }) => fault))
    const cuts = faults.filter((fault) => fault.kind === 'cut')
    for (const { nodes } of cuts) expect(new Set(nodes).size).toBe(2)
    expect(kindsOf({ canCut: false })).not.toContain('cut')
  })
})
