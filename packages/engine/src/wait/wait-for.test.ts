import { clusterSubject, defineCheck, facts, type Snapshot } from '@restate-preflight/core'
import {
  clusterBuilder,
  service,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { applied, makesProgress } from '../../test/leaders.ts'
import type { PlannedCheck } from '../select/plan.ts'
import type { CollectRequest, SnapshotSource } from '../source.ts'
import { parseCondition, type Condition } from './condition.ts'
import type { Clock } from '../clock.ts'
import { waitFor, type WaitOutcome, type WaitProgress } from './wait-for.ts'

const everyNodeAnswers: PlannedCheck = {
  check: defineCheck({
    id: 'test/answers',
    should: 'every node answers',
    per: 'node',
    facts: { ident: facts.ident },
    absence: { judged: ['ident'] },
    run({ look, nameOf, report, target }) {
      if (look('ident').status === 'unavailable') report(`${nameOf(target.id)} is silent`)
    },
  }),
  required: true,
  options: {},
}

const readsEpochs: PlannedCheck = {
  ...everyNodeAnswers,
  check: defineCheck({
    id: 'test/epochs',
    should: 'the epochs of partitions are read',
    facts: { epoch: facts.epoch },
    run() {},
  }),
}

const condition = (word: string): Condition => {
  const found = parseCondition(word, [
    everyNodeAnswers,
    readsEpochs,
    { ...everyNodeAnswers, check: makesProgress },
    { ...everyNodeAnswers, check: isUpgraded },
  ])
  if (found === undefined) throw new Error(`no condition ${word}`)
  return found
}

/** Returns the given snapshots in order, then repeats the last one. */
const scripted = (looks: readonly ClusterBuilder[], requests: CollectRequest[] = []): SnapshotSource => {
  const snapshots = looks.map((look) => look.build())
  let next = 0
  return {
    live: true,
    collect: async (request) => {
      requests.push(request)
      return snapshots[Math.min(next++, snapshots.length - 1)] as Snapshot
    },
  }
}

/** A clock that advances only during sleep, and fires at the deadline. */
const clockUntil = (deadlineMs: number) => {
  let nowMs = 0
  const controller = new AbortController()
  const slept: number[] = []
  const clock: Clock = {
    now: () => nowMs,
    random: () => 0.5,
    sleep: async (ms) => {
      slept.push(ms)
      nowMs += ms
      if (nowMs >= deadlineMs) controller.abort('deadline')
    },
  }
  return { clock, signal: controller.signal, slept }
}

const wait = async (
  looks: readonly ClusterBuilder[],
  words: readonly string[],
  { deadlineMs = 60_000, holdMs = 0 } = {},
): Promise<WaitOutcome & { readonly slept: readonly number[]; readonly seen: readonly WaitProgress[] }> => {
  const { clock, signal, slept } = clockUntil(deadlineMs)
  const seen: WaitProgress[] = []
  const outcome = await waitFor({
    source: scripted(looks),
    conditions: words.map(condition),
    holdMs,
    signal,
    clock,
    onSnapshot: (progress) => seen.push(progress),
  })
  return { ...outcome, slept, seen }
}

const degraded = () => clusterBuilder().down('N3')
const orphaned = () => {
  const waiting = unprovisionedBuilder({ nodes: 1 }).build()
  const [key = ''] = waiting.nodes.map((node) => node.key)
  const ident = waiting.facts[facts.ident.id]?.[key]
  if (ident?.status !== 'collected') throw new Error('the builder has an ident')
  return clusterBuilder()
    .nodes((nodes) => [...nodes, { key: 'x', id: null, name: null, address: 'x', registered: false }])
    .set(facts.ident, ident.value as never, 'x')
    .lose(facts.linearizableRead, 'x', 'RP4001')
}

/** Its findings are only information. */
const isUpgraded = defineCheck({
  id: 'test/upgraded',
  should: 'all nodes run the same version',
  severity: 'info',
  facts: { configuration: facts.nodesConfiguration },
  run({ facts, report }) {
    if (new Set(facts.configuration.nodes.map(({ binaryVersion }) => binaryVersion)).size > 1)
      report('two versions')
  },
})

describe('waiting', () => {
  it('waits for a check whose findings are only information', async () => {
    const upgrading = clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, binaryVersion: '1.8.0' } : node)),
    }))
    expect(await wait([upgrading, clusterBuilder()], ['test/upgraded'])).toMatchObject({
      met: true,
      polls: 2,
    })
  })

  it('ends immediately if the condition holds', async () => {
    expect(await wait([clusterBuilder()], ['serving'])).toMatchObject({
      met: true,
      end: 'met',
      reason: null,
      polls: 1,
      conditions: [{ for: 'serving', met: true }],
      slept: [],
    })
  })

  it('follows a cluster through its lifecycle until it serves', async () => {
    const born = await wait(
      [unprovisionedBuilder(), unprovisionedBuilder(), degraded(), clusterBuilder()],
      ['serving'],
    )
    expect(born).toMatchObject({ met: true, polls: 4 })
    expect(born.timeline.map(({ state, illegal }) => [state, illegal])).toEqual([
      ['unprovisioned', false],
      ['degraded', false],
      ['serving', false],
    ])
    expect(born.seen.map(({ unchangedMs }) => unchangedMs === 0)).toEqual([true, false, true, true])
  })

  it('does not call a cluster serving while a leader applies nothing', async () => {
    const at = (records: number) => applied(records, 0, clusterBuilder({ partitions: 2 }))
    const busy = await wait([at(3), at(3), at(4)], ['serving'])
    expect(busy).toMatchObject({ met: true, polls: 3 })
    expect(busy.timeline[0]?.pending).toEqual([
      { for: 'serving', because: 'serving, but no progress yet in partitions 0, 1' },
    ])
    expect(await wait([at(3)], ['serving'], { deadlineMs: 10_000 })).toMatchObject({ met: false })
  })

  it('asks an address without an answer a second time', async () => {
    const [address = ''] = clusterBuilder().build().addresses
    const silent = clusterBuilder().lose(facts.addressContact, address, 'RP2103')
    const { end, timeline } = await wait([silent, orphaned()], ['serving'])
    expect(end).toBe('hopeless')
    expect(timeline[0]?.pending).toEqual([
      { for: 'serving', because: `serving, but ${address} did not answer` },
    ])
    // It may belong to a node that was removed.
    expect(await wait([silent], ['serving'])).toMatchObject({ met: true, polls: 2 })
  })

  it('does not wait for a busy leader that makes progress', async () => {
    const busy = [applied(1), applied(1), applied(2)]
    expect(await wait(busy, ['test/progress'])).toMatchObject({ met: true, polls: 3 })
    expect(await wait([applied(1)], ['test/progress'], { deadlineMs: 5_000 })).toMatchObject({ met: false })
  })

  it('requires all conditions to hold at the same time', async () => {
    const both = await wait([degraded(), clusterBuilder()], ['provisioned', 'test/answers'])
    expect(both).toMatchObject({ met: true, polls: 2 })
    expect(both.timeline[0]?.pending).toEqual([{ for: 'test/answers', because: 'n3 (N3) is silent' }])
  })

  it('pauses longer while nothing changes, and shorter again after a change', async () => {
    const same = Array.from({ length: 10 }, degraded)
    const { slept } = await wait([...same, clusterBuilder().down('N2'), clusterBuilder()], ['serving'])
    expect(slept[0]).toBe(250)
    expect(Math.max(...slept)).toBe(5_000)
    expect(slept.at(-1)).toBe(250)
  })

  it('requires a condition to hold for some time on request', async () => {
    const flickering = [clusterBuilder(), degraded(), clusterBuilder()]
    const held = await wait(flickering, ['serving'], { holdMs: 1_000 })
    expect(held.met).toBe(true)
    expect(held.timeline.map(({ state }) => state)).toEqual(['serving', 'degraded', 'serving'])
    expect(held.durationMs).toBeGreaterThanOrEqual(1_500)
  })

  it('does not count the time of a snapshot that the deadline interrupted', async () => {
    const controller = new AbortController()
    let [looks, nowMs] = [0, 0]
    const { end } = await waitFor({
      source: {
        live: true,
        collect: async () => {
          if (looks++ > 0) {
            nowMs += 20_000
            controller.abort('deadline')
          }
          return clusterBuilder().build()
        },
      },
      conditions: [condition('serving')],
      holdMs: 10_000,
      signal: controller.signal,
      clock: { random: () => 0, now: () => nowMs, sleep: async (ms) => void (nowMs += ms) },
    })
    expect(end).toBe('deadline')
  })

  it('ends at the deadline with what is missing, and for how long nothing has changed', async () => {
    const { reason, ...late } = await wait([degraded()], ['serving'], { deadlineMs: 30_000 })
    expect(late).toMatchObject({ met: false, end: 'deadline' })
    expect(reason).toMatch(
      /^timed out after 3\d\.\d s, unchanged for 3\d\.\d s: degraded: n3 \(N3\) is unreachable; 1 of 4 partitions is stalled because n3 \(N3\) leads it$/,
    )
  })

  it('explains at its deadline what a draining worker waits for, and what to do', async () => {
    const draining = clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 3 ? { ...node, workerState: 'draining' as const } : node,
      ),
    }))
    const { reason, timeline, cluster } = await wait([draining], ['serving'], { deadlineMs: 30_000 })
    expect(reason).toMatch(/reconfiguring: n3 \(N3\) is being drained$/)
    expect(timeline[0]?.waitsFor).toEqual([
      expect.stringMatching(/^n3 \(N3\) to be removed or set to active again/),
    ])
    expect(cluster.nextSteps.map(({ command }) => command)).toEqual([
      'restate-preflight can-i remove N3',
      expect.stringContaining('--node N3 --worker-state active'),
    ])
  })

  it('reports the last complete snapshot if the deadline interrupted the next one', async () => {
    const controller = new AbortController()
    const allDown = clusterBuilder().down('N1', 'RP6001').down('N2', 'RP6001').down('N3', 'RP6001').build()
    let looks = 0
    const outcome = await waitFor({
      source: {
        live: true,
        collect: async () => {
          if (looks++ === 0) return degraded().build()
          controller.abort('deadline')
          return allDown
        },
      },
      conditions: [condition('serving')],
      holdMs: 0,
      signal: controller.signal,
      clock: { now: () => 0, random: () => 0, sleep: async () => {} },
    })
    expect(outcome).toMatchObject({ end: 'deadline', polls: 2, cluster: { state: 'degraded' } })
    expect(outcome.timeline.map(({ state }) => state)).toEqual(['degraded'])
  })

  it.each<readonly [string, ClusterBuilder, string, RegExp]>([
    ['a split', clusterBuilder().set(facts.fingerprint, '99', 'N3'), 'serving', /split/],
    ['an orphan', orphaned(), 'serving', /x is an orphan/],
    ['an orphan, for a check of the other nodes', orphaned(), 'test/answers', /^$/],
    [
      'a lost log store',
      clusterBuilder()
        .down('N2')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) =>
            node.id === 2 ? { ...node, storageState: 'data-loss' as const } : node,
          ),
        })),
      'serving',
      /n2 \(N2\) has lost its log storage/,
    ],
    ['a bootstrap that is complete', clusterBuilder(), 'unprovisioned', /cannot become unprovisioned again/],
  ])('ends immediately if waiting cannot help: %s', async (_, look, word, reason) => {
    const end = await wait([look], [word])
    expect(end.reason ?? '').toMatch(reason)
    expect(end.polls).toBe(1)
  })

  it('continues if the cluster may recover by itself', async () => {
    const allDown = clusterBuilder().down('N1').down('N2').down('N3')
    expect(await wait([allDown, clusterBuilder()], ['serving'])).toMatchObject({ met: true, polls: 2 })
    expect(await wait([unprovisionedBuilder(), clusterBuilder()], ['provisioned'])).toMatchObject({
      met: true,
    })
  })

  it('marks a state that cannot follow the previous one', async () => {
    const { timeline } = await wait([clusterBuilder(), unprovisionedBuilder()], ['degraded'], {
      deadlineMs: 1_000,
    })
    expect(timeline.map(({ state, illegal }) => [state, illegal])).toEqual([
      ['serving', false],
      ['unprovisioned', true],
    ])
  })

  it.each(['provisioned', 'test/answers'])(
    'reports no state that it did not check: it reads no replicas for %s',
    async (word) => {
      const unread = [0, 1, 2, 3].reduce(
        (all, partition) => all.forget(facts.epoch, String(partition)),
        clusterBuilder(),
      )
      const lacksTable = clusterBuilder()
        .lose(facts.partitionTable, 'cluster', 'RP4004')
        .forget(facts.stored, 'partition_table')
        .down('N2')
      const { timeline, cluster } = await wait([unprovisionedBuilder(), lacksTable, unread], [word], {
        holdMs: 1,
      })
      expect(timeline.map(({ state, illegal }) => [state, illegal])).toEqual([
        ['unprovisioned', false],
        ['provisioning', false],
        ['provisioned', false],
      ])
      expect(cluster).toMatchObject({
        state: 'provisioned',
        because: 'all 3 nodes are serving; the partition replicas were not checked',
      })
    },
  )

  it('reads only what its conditions need', async () => {
    const requests: CollectRequest[] = []
    const { clock, signal } = clockUntil(1_000)
    for (const word of ['provisioned', 'test/answers', 'test/epochs', 'serving']) {
      const source = scripted([clusterBuilder()], requests)
      await waitFor({ source, conditions: [condition(word)], holdMs: 0, signal, clock })
    }
    expect(requests.map(({ needs }) => needs.has(facts.epoch.id))).toEqual([false, false, true, true])
    // The stored metadata includes the epochs.
    expect(requests.map(({ needs }) => needs.has(facts.stored.id))).toEqual([false, false, false, true])
    // Without the views of the admin nodes, a cluster without leaders would be called serving.
    expect(requests.map(({ needs }) => needs.has(facts.clusterState.id))).toEqual(Array(4).fill(true))
  })
})

describe('a wait for a service', () => {
  const withCart = (builder = clusterBuilder()) => builder.set(facts.services, [service()])

  it('ends when the service is registered and the cluster serves', async () => {
    const reads = [clusterBuilder().set(facts.services, []), withCart(degraded()), withCart()]
    expect(await wait(reads, ['service:Cart'])).toMatchObject({ end: 'met', polls: 3 })
  })

  it('names a similar service', async () => {
    expect((await wait([withCart()], ['service:cart'])).reason).toContain(
      'cart is not registered, but Cart is',
    )
  })

  it('gives up if the token is refused', async () => {
    expect(
      (await wait([clusterBuilder().lose(facts.services, clusterSubject, 'RP4020')], ['service:Cart'])).end,
    ).toBe('hopeless')
  })
})

it('does not take a cluster for serving if the deadline has ended the probes', async () => {
  const cutShort = clusterBuilder().lose(facts.probes, clusterSubject, 'RP6001')
  expect(await wait([cutShort], ['serving'], { deadlineMs: 1 })).toMatchObject({
    end: 'deadline',
    reason: expect.stringContaining('the ingress has not answered yet'),
  })
})
