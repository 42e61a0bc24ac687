import { defineCheck, facts } from '@restate-preflight/core'
import { type CollectRequest, systemClock } from '@restate-preflight/engine'
import { testClock } from '@restate-preflight/engine/test/runs'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, onTestFinished, vi } from 'vitest'
import { askCluster } from './ask.ts'
import { nodesNamed } from './nodes-named.ts'

it('does not wait twice for a node that hangs', async () => {
  const requests: CollectRequest[] = []
  const { answer } = await askCluster({
    source: {
      live: true,
      collect: async (request) => {
        requests.push(request)
        return clusterBuilder().down('N3', 'RP3001').build()
      },
    },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([3]) }),
    waitMs: 0,
    signal: new AbortController().signal,
    clock: systemClock,
  })
  expect(answer).toBe('yes')
  expect(requests.map(({ silent }) => [...(silent ?? [])])).toEqual([[], ['N3']])
})

it('gives the previous answer if a cluster hangs at the end of the wait', async () => {
  let reads = 0
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const answered = vi.fn()
  void askCluster({
    source: {
      live: true,
      collect: async ({ signal }) => {
        if (reads++ > 0) await new Promise((resolve) => signal.addEventListener('abort', resolve))
        return clusterBuilder().down('N3').build()
      },
    },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([2]) }),
    waitMs: 5_000,
    signal: new AbortController().signal,
    clock: { ...systemClock, now: () => 0, sleep: async () => {} },
  }).then(({ answer }) => answered(answer))
  await vi.advanceTimersByTimeAsync(14_999)
  expect(answered).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  expect(answered).toHaveBeenCalledWith('no')
})

it('does not say yes while an admin node is waiting for the answer of another node', async () => {
  const startMs = Date.now()
  let elapsedMs = 0
  const ask = (answersAtMs: number) =>
    askCluster({
      source: {
        live: true,
        collect: async () =>
          clusterBuilder()
            .change(
              facts.clusterState,
              (view) => ({ ...view, refreshedAgoMs: elapsedMs < answersAtMs ? 2_000 + elapsedMs : 500 }),
              'N1',
            )
            .build(),
      },
      checks: [],
      questionFor: () => ({ step: 'stop', nodes: new Set([3]) }),
      waitMs: 0,
      signal: new AbortController().signal,
      clock: {
        ...systemClock,
        now: () => startMs + elapsedMs,
        sleep: async (ms) => {
          elapsedMs += ms
        },
      },
    })
  expect(await ask(1_500)).toMatchObject({ answer: 'yes' })
  expect(elapsedMs).toBe(2_000)
  expect(await ask(60_000)).toMatchObject({
    answer: 'not-now',
    because: 'n1 (N1) is still waiting for an answer from another node',
  })
})

it.each([0, 20_000])(
  'does not accept a pause while replicas keep moving, after a wait of %i ms',
  async (waitMs) => {
    const { clock } = testClock()
    let reads = 0
    const moving = () =>
      clusterBuilder()
        .down('N3')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          version: configuration.version + reads++,
        }))
    const { answer, because } = await askCluster({
      source: { live: true, collect: async () => moving().build() },
      checks: [],
      questionFor: () => ({ step: 'restart', nodes: new Set([1]), downtimeMs: 120_000 }),
      waitMs,
      signal: new AbortController().signal,
      clock,
    })
    expect({ answer, because }).toEqual({ answer: 'not-now', because: 'nodes, logs or replicas keep moving' })
  },
)

it('says no immediately if the second snapshot shows a reason', async () => {
  const sleep = vi.fn(async () => {})
  const late = clusterBuilder().change(
    facts.clusterState,
    (view) => ({ ...view, refreshedAgoMs: 2_000 }),
    'N1',
  )
  const snapshots = [late.build(), late.down('N2').build()]
  const { answer } = await askCluster({
    source: { live: true, collect: async () => snapshots.shift() ?? late.build() },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([3]) }),
    waitMs: 0,
    signal: new AbortController().signal,
    clock: { ...systemClock, sleep },
  })
  expect(answer).toBe('no')
  expect(sleep).not.toHaveBeenCalled()
})

it('finds the named nodes as soon as a cluster that did not answer at first can be read', async () => {
  const { clock } = testClock()
  const silent = ['N1', 'N2', 'N3'].reduce((all, node) => all.down(node), clusterBuilder())
  const snapshots = [silent.lose(facts.nodesConfiguration, 'cluster').build()]
  const { answer, because } = await askCluster({
    source: { live: true, collect: async () => snapshots.shift() ?? clusterBuilder().down('N3').build() },
    checks: [],
    questionFor: (snapshot) => {
      const found = nodesNamed(snapshot, { names: ['n2'], zone: undefined })
      if ('problem' in found) throw new Error(found.problem)
      return { step: 'restart', nodes: found.nodes }
    },
    waitMs: 2_000,
    signal: new AbortController().signal,
    clock,
  })
  expect({ answer, because }).toEqual({ answer: 'no', because: expect.stringContaining('lose its quorum') })
})

it('accepts a pause if the other replicas do not catch up while it waits', async () => {
  const { clock, waits } = testClock()
  const answers: string[] = []
  const stuck = ['N1', 'N2', 'N3'].reduce(
    (all, key) =>
      all.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead' || node.id === 1
              ? node
              : {
                  ...node,
                  partitions: node.partitions.map((one) => ({
                    ...one,
                    replayStatus: 'catching-up' as const,
                  })),
                },
          ),
        }),
        key,
      ),
    clusterBuilder({ partitions: 1 }),
  )
  const { answer, pause } = await askCluster({
    source: { live: true, collect: async () => stuck.build() },
    checks: [],
    questionFor: () => ({ step: 'restart', nodes: new Set([1]), downtimeMs: 120_000 }),
    waitMs: 20_000,
    signal: new AbortController().signal,
    clock,
    onAnswer: (judged) => answers.push(judged.answer),
  })
  expect(new Set(answers)).toEqual(new Set(['not-now']))
  expect({ answer, maxMs: pause?.maxMs }).toEqual({ answer: 'yes', maxMs: 120_000 })
  expect(waits.reduce((sum, ms) => sum + ms, 0)).toBe(20_000)
})

it.each([
  ['keeps up with a busy leader', 1_000, 'yes'],
  ['is cut off from its log', 0, 'not-now'],
])('watches a follower that is behind, and %s', async (_, perSecond, expected) => {
  const { clock } = testClock()
  const startMs = clock.now()
  const busy = () => {
    const seconds = Math.floor((clock.now() - startMs) / 1_000)
    const lsnOn = (id: number) => String(id === 1 ? 500 + 1_000 * seconds : 100 + perSecond * seconds)
    const builder = clusterBuilder({ partitions: 1 })
    for (const admin of ['N1', 'N2', 'N3'])
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : {
                  ...node,
                  partitions: node.partitions.map((own) => ({ ...own, lastAppliedLsn: lsnOn(node.id) })),
                },
          ),
        }),
        admin,
      )
    return builder.build()
  }
  const { answer } = await askCluster({
    source: { live: true, collect: async () => busy() },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([1]) }),
    waitMs: 0,
    signal: new AbortController().signal,
    clock,
  })
  expect(answer).toBe(expected)
})

it.each([
  [1, { answer: 'yes' }],
  [9, { answer: 'not-now', because: 'calls through n2 (N2) do not reach n3 (N3)' }],
])('tries calls once more if they hang, here in %i reads', async (hanging, expected) => {
  let reads = 0
  const asked = await askCluster({
    source: {
      live: true,
      collect: async () =>
        clusterBuilder()
          .unanswered('N2', reads++ < hanging ? [2] : [])
          .build(),
    },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([1]) }),
    waitMs: 0,
    signal: new AbortController().signal,
    clock: testClock().clock,
  })
  expect({ ...asked, reads }).toMatchObject({ ...expected, reads: 2 })
})

it.each([
  ['a yes', true, 3, { answer: 'yes', waitedMs: 0 }],
  ['a no from a recording', false, 2, { answer: 'no', waitedMs: 0 }],
])('does not use up the wait after %s', async (_, live, node, expected) => {
  const { clock } = testClock()
  const startMs = clock.now()
  const { answer } = await askCluster({
    source: { live, collect: async () => clusterBuilder().down('N3').build() },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([node]) }),
    waitMs: 60_000,
    signal: new AbortController().signal,
    clock,
  })
  expect({ answer, waitedMs: clock.now() - startMs }).toEqual(expected)
})

it('gives the previous answer, and not that of an incomplete read, if the wait is cancelled', async () => {
  const cancel = new AbortController()
  let reads = 0
  const { answer } = await askCluster({
    source: {
      live: true,
      collect: async () => {
        if (reads++ === 0) return clusterBuilder().down('N3').build()
        cancel.abort()
        return clusterBuilder().lose(facts.logs, 'cluster', 'RP6001').build()
      },
    },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([2]) }),
    waitMs: 60_000,
    signal: cancel.signal,
    clock: testClock().clock,
  })
  expect(answer).toBe('no')
})

it.each([
  [0, 'not-now'],
  [60_000, 'yes'],
])(
  'answers at once for a recorded outage with an accepted pause and a wait of %i ms: %s',
  async (waitMs, expected) => {
    const { answer } = await askCluster({
      source: { live: false, collect: async () => clusterBuilder().refusing('N1', 503).build() },
      checks: [],
      questionFor: () => ({ step: 'restart', nodes: new Set([2]), downtimeMs: 120_000 }),
      waitMs,
      signal: new AbortController().signal,
      clock: testClock().clock,
    })
    expect(answer).toBe(expected)
  },
)

it.each(['is cancelled', 'runs out of time'])(
  'gives the previous answer if the wait %s while a finding is checked again',
  async (end) => {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const cancel = new AbortController()
    let reads = 0
    const check = defineCheck({
      id: 'test/guard',
      should: 'nodes accept the metadata',
      facts: { configuration: facts.nodesConfiguration },
      settleMs: 1_000,
      messages: { refused: { summary: 'No node accepts a value', keepNodesRunning: true } },
      run: ({ report }) => (reads > 1 ? report('refused', {}) : undefined),
    })
    const asked = askCluster({
      source: {
        live: true,
        collect: async ({ signal }) => {
          if (++reads > 2) await new Promise((resolve) => signal.addEventListener('abort', resolve))
          return clusterBuilder().down('N3').build()
        },
      },
      checks: [{ check, required: true, options: {} }],
      questionFor: () => ({ step: 'stop', nodes: new Set([2]) }),
      waitMs: 60_000,
      signal: cancel.signal,
      clock: testClock().clock,
      onWait: () => (end === 'is cancelled' ? cancel.abort() : undefined),
    })
    await vi.runAllTimersAsync()
    expect(await asked).toMatchObject({ answer: 'no', because: expect.stringContaining('lose its quorum') })
  },
)

it('keeps asking about the nodes that it has found first, also after a second read', async () => {
  const late = clusterBuilder().change(
    facts.clusterState,
    (view) => ({ ...view, refreshedAgoMs: 2_000 }),
    'N1',
  )
  const snapshots = [late.build(), clusterBuilder().down('N3').build()]
  const found = [2]
  const { answer, situation } = await askCluster({
    source: { live: true, collect: async () => snapshots.shift() ?? clusterBuilder().down('N3').build() },
    checks: [],
    questionFor: () => ({ step: 'stop', nodes: new Set([found.shift() ?? 3]) }),
    waitMs: 20_000,
    signal: new AbortController().signal,
    clock: testClock().clock,
  })
  expect([answer, [...situation.question.nodes]]).toEqual(['no', [2]])
})
