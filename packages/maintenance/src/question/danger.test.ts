import { type Check, defineCheck, errorRecord, facts, type Snapshot } from '@restate-preflight/core'
import { type BanHistory, systemClock } from '@restate-preflight/engine'
import { aged, testClock } from '@restate-preflight/engine/test/runs'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor, withoutResult } from '../../test/answers.ts'
import { fiveNodes } from '../../test/five-nodes.ts'
import { askCluster, type AskInput } from '../can-i/ask.ts'

const check = defineCheck({
  id: 'test/guard',
  should: 'nodes accept the metadata',
  facts: { configuration: facts.nodesConfiguration },
  settleMs: 15_000,
  transitional: true,
  messages: {
    refused: { summary: 'No node accepts a value', keepNodesRunning: true },
    slow: { summary: 'A node is slow' },
  },
  run({ facts: { configuration }, report }) {
    report('slow', {})
    if (configuration.clusterName === 'refused') report('refused', {})
  },
})

const certain = defineCheck({
  id: 'test/value',
  should: 'the value is correct',
  facts: { configuration: facts.nodesConfiguration },
  settleMs: 0,
  messages: { wrong: { summary: 'The value is wrong', keepNodesRunning: true } },
  run: ({ report }) => report('wrong', {}),
})

/** Asks a cluster whose nodes refuse a value in the first snapshots. */
const askedWhile = async (refusals: number, checks = [check], ageSeconds = 3_600) => {
  let [nowMs, reads] = [Date.parse(clusterBuilder().build().endedAt), 0]
  const pauses: number[] = []
  const { answer, because } = await askCluster({
    source: {
      live: true,
      collect: async () =>
        aged(ageSeconds)
          .change(facts.nodesConfiguration, (configuration) => ({
            ...configuration,
            clusterName: reads++ < refusals ? 'refused' : 'shop',
          }))
          .build(),
    },
    checks: checks.map((each) => ({ check: each, required: true, options: {} })),
    questionFor: () => ({ step: 'restart', nodes: new Set([2]) }),
    waitMs: 0,
    signal: new AbortController().signal,
    onWait: (_, ms) => pauses.push(ms),
    clock: {
      now: () => nowMs,
      random: () => 0.5,
      sleep: async (ms) => {
        nowMs += ms
      },
    },
  })
  return { answer, because, pauses }
}

describe('a finding that forbids restarts', () => {
  it('only delays them while a node has just started', async () => {
    expect(await askedWhile(0, [certain], 3)).toMatchObject({
      answer: 'not-now',
      because: 'n1 (N1) has just started, and this finding may forbid every stop: The value is wrong',
    })
  })

  it('is not needed from a check that compares with an earlier snapshot if there is none', async () => {
    const compared = defineCheck({
      id: 'test/compared',
      should: 'the name of the cluster stays the same',
      phase: 'compared',
      facts: { configuration: facts.nodesConfiguration, earlier: facts.earlierSnapshot },
      messages: { renamed: { summary: 'The cluster has another name', keepNodesRunning: true } },
      run({ facts: { earlier }, report }) {
        if (earlier.nodes.length === 0) report('renamed', {})
      },
    })
    await expect(askedWhile(0, [compared])).resolves.toMatchObject({ answer: 'yes' })
  })

  it('does not count if it is gone after two seconds, as after any change of the metadata', async () => {
    await expect(askedWhile(1)).resolves.toMatchObject({ answer: 'yes', pauses: [2_000] })
  })

  it('counts if it lasts', async () => {
    await expect(askedWhile(99)).resolves.toEqual({
      answer: 'no',
      because: 'a node that stops now may not start again, or may lose state: No node accepts a value',
      pauses: [2_000, 13_000],
    })
  })

  it('is named first if it is certain, and ends the wait for others', async () => {
    await expect(askedWhile(99, [check, certain])).resolves.toEqual({
      answer: 'no',
      because: 'a node that stops now may not start again, or may lose state: The value is wrong',
      pauses: [2_000],
    })
  })

  it('leaves the answer unknown if its check fails', async () => {
    const failing = defineCheck({
      id: 'test/failing',
      should: 'the value is correct',
      facts: { configuration: facts.nodesConfiguration },
      messages: { wrong: { summary: 'The value is wrong', keepNodesRunning: true } },
      run() {
        throw new Error('no value')
      },
    })
    await expect(askedWhile(0, [failing])).resolves.toMatchObject({
      answer: 'unknown',
      because: expect.stringMatching(/^test\/failing has no result, and could forbid this: .*no value/),
    })
  })

  it.each([
    ['replaces the answer yes', clusterBuilder(), [1], 'unknown'],
    ['does not replace the answer no', clusterBuilder().down('N3'), [1], 'no'],
    ['does not keep a node down', clusterBuilder().down('N3'), [3], 'yes'],
    ['counts for a node that was not asked', fiveNodes().down('N5', 'RP3004'), [5], 'unknown'],
    ['counts if no node is named', clusterBuilder(), [], 'unknown'],
  ])('without a result, %s', (_, builder, nodes, answer) => {
    expect(answerFor(builder, { step: 'restart', nodes: new Set(nodes) }, withoutResult).answer).toBe(answer)
  })

  const forEachNode = defineCheck({
    id: 'test/node-settings',
    should: 'the settings are correct',
    per: 'node',
    facts: { settings: facts.settings },
    messages: { wrong: { summary: 'A setting is wrong', keepNodesRunning: true } },
    run: ({ facts: { settings } }) => void settings,
  })
  const forCluster = defineCheck({
    id: 'test/settings',
    should: 'the settings are correct',
    facts: { settings: facts.settings },
    messages: { wrong: { summary: 'A setting is wrong', keepNodesRunning: true } },
    run: ({ facts: { settings } }) => void settings,
  })
  const undecided = defineCheck({
    id: 'test/undecided',
    should: 'the value is correct',
    facts: { configuration: facts.nodesConfiguration },
    messages: { wrong: { summary: 'The value is wrong', keepNodesRunning: true } },
    run: ({ unknown }) => unknown('there is no value'),
  })

  it.each<[string, Check, ClusterBuilder, string]>([
    ['a check that cannot tell', undecided, fiveNodes(), 'unknown'],
    ['a check that cannot tell while a node is down', undecided, fiveNodes().down('N5'), 'unknown'],
    ...[forEachNode, forCluster].flatMap((guard): [string, Check, ClusterBuilder, string][] => [
      [`${guard.id} without a fact`, guard, fiveNodes().lose(facts.settings, 'N1'), 'unknown'],
      [
        `${guard.id} without a fact of a running node while another node is down`,
        guard,
        fiveNodes().lose(facts.settings, 'N1').down('N5'),
        'unknown',
      ],
      [`${guard.id} without the facts of a node that is down`, guard, fiveNodes().down('N5'), 'yes'],
    ]),
  ])('needs a result: %s', async (_, guard, builder, answer) => {
    const asked = await askCluster({
      source: { live: false, collect: async () => builder.build() },
      checks: [{ check: guard, required: true, options: {} }],
      questionFor: () => ({ step: 'restart', nodes: new Set([2]) }),
      waitMs: 0,
      signal: new AbortController().signal,
      clock: systemClock,
    })
    expect(asked.answer).toBe(answer)
  })

  it.each([
    ['is not needed while the metadata store lacks its quorum', ['N1', 'N3'], 'none'],
    ['is needed while a majority only has to elect a leader', [], 'unknown'],
  ])('%s', async (_, down, answer) => {
    const builder = clusterBuilder().lose(facts.storedAfter)
    for (const node of ['N1', 'N2', 'N3']) builder.lose(facts.linearizableRead, node, 'RP4003')
    for (const node of down) builder.down(node)
    const guard = defineCheck({
      id: 'test/versions',
      should: 'the versions are correct',
      facts: { versions: facts.storedAfter },
      messages: { wrong: { summary: 'A version is wrong', keepNodesRunning: true } },
      run: ({ facts: { versions } }) => void versions,
    })
    const { situation } = await askCluster({
      questionFor: () => ({ step: 'restart', nodes: new Set([2]) }),
      waitMs: 0,
      source: { live: false, collect: async () => builder.build() },
      checks: [{ check: guard, required: true, options: {} }],
      signal: new AbortController().signal,
      clock: systemClock,
    })
    const { restarts, lifecycle } = situation
    expect({ answer: restarts.answer, state: lifecycle.state }).toEqual({
      answer,
      state: 'metadata-unavailable',
    })
  })
})

describe('what is missing', () => {
  const needsGossip = defineCheck({
    id: 'test/gossip',
    should: 'nodes agree',
    per: 'node',
    facts: { gossip: facts.gossip },
    messages: { wrong: { summary: 'The nodes disagree', keepNodesRunning: true } },
    run({ facts: { gossip }, report }) {
      if (gossip.nodes.length === 0) report('wrong', {})
    },
  })

  const answerWith = async (snapshot: Snapshot, checks: AskInput['checks'] = [], history?: BanHistory) => {
    const { answer } = await askCluster({
      source: { live: false, collect: async () => snapshot },
      history: { read: async () => history },
      checks,
      questionFor: () => ({ step: 'restart', nodes: new Set([2]) }),
      waitMs: 0,
      signal: new AbortController().signal,
      clock: testClock().clock,
    })
    return answer
  }

  it.each([
    [true, 'unknown'],
    [false, 'yes'],
  ])('prevents a yes if it is the result of a required check: %s', async (required, answer) => {
    const snapshot = clusterBuilder().lose(facts.gossip, 'N1', 'RP6004').build()
    expect(await answerWith(snapshot, [{ check: needsGossip, required, options: {} }])).toBe(answer)
  })

  it.each([
    ['unknown', errorRecord('RP6004')],
    ['yes', null],
  ])('decides about a required history: %s', async (answer, error) => {
    const history = { requireHistory: true, comparison: { history: 'history.db', runAt: null, error } }
    expect(await answerWith(clusterBuilder().build(), [], history)).toBe(answer)
  })
})
