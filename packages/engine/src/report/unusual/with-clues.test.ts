import { type Check, defineCheck, facts, type Finding } from '@restate-preflight/core'
import type { RegisteredNode } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { run, sourceOf } from '../../../test/runs.ts'

/** The finding about N3 of a check with this ID. */
const findingIn = async (
  builder: ClusterBuilder,
  clues: Check['clues'],
  later?: ClusterBuilder,
): Promise<Finding | undefined> => {
  const check = defineCheck({
    id: 'acme/node-works',
    clues,
    should: 'the node works',
    messages: { 'no-answer': { summary: 'It fails', impact: 'Copies are missing.', fix: ['Look at it.'] } },
    facts: {},
    settleMs: 1_000,
    run: ({ report }) => report('no-answer', {}, { targets: [{ kind: 'node', id: 'N3' }] }),
  })
  const { report } = await run(sourceOf(builder, later ?? builder).source, [check], later ? 'all' : 'off')
  return report.findings.find((finding) => finding.check === check.id)
}

const registered = (id: number, changes: Partial<RegisteredNode>): ClusterBuilder =>
  clusterBuilder({ nodes: 4 }).change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === id ? { ...node, ...changes } : node)),
  }))

const ofNode = ['emptied-node', 'left-in-old-store', 'shared-address', 'unregistered-change'] as const
const crashing = { node: 'N3', partition: 0, errors: 5 }
const withProxy = (proxy: string | null) =>
  clusterBuilder().set(facts.settings, { 'worker.invoker.http-proxy': proxy }, 'N2')

it.each([
  [
    'n4 (N4) has registered with the address of n3',
    ofNode,
    registered(4, { address: 'http://127.0.0.1:5003/' }).down('N3'),
  ],
  ['n3 (N3) is registered at http://copy:5122, but', ofNode, registered(3, { address: 'http://copy:5122/' })],
  ['but is registered as worker.', ofNode, registered(3, { roles: ['worker'] })],
  [
    'n3 (N3) has counted 7 failed snapshot downloads',
    ['failed-downloads'],
    clusterBuilder().set(facts.crashingReplicas, [{ ...crashing, failedDownloads: 7 }]),
  ],
  ['n2 (N2) has a proxy', ['proxy-to-services'], withProxy('http:#1')],
] as const)('adds "%s"', async (text, clues, builder) => {
  expect((await findingIn(builder, clues))?.details).toContain(text)
})

it.each([
  ['a node that matches its entry', ofNode, clusterBuilder()],
  [
    'a drained node that still has data',
    ofNode,
    registered(3, { workerState: 'draining', storageState: 'read-only' }).down('N3'),
  ],
  [
    'a replica without failed downloads',
    ['failed-downloads'],
    clusterBuilder().set(facts.crashingReplicas, [crashing]),
  ],
  ['workers without a proxy', ['proxy-to-services'], withProxy(null)],
] as const)('adds nothing for %s', async (_, clues, builder) => {
  expect(await findingIn(builder, clues)).toMatchObject({
    details: '',
    impact: 'Copies are missing.',
    actions: [{ text: 'Look at it.' }],
  })
})

it.each([
  [9, '9 failed snapshot downloads since it started, 2 of them during this check.'],
  [7, '7 failed snapshot downloads since it started, none of them during this check.'],
  [3, '3 failed snapshot downloads since it started, 3 of them during this check.'],
])('compares a counter of 7 with %i at the re-check', async (count, text) => {
  const counting = (failedDownloads: number) =>
    clusterBuilder().set(facts.crashingReplicas, [{ ...crashing, failedDownloads }])
  expect((await findingIn(counting(7), ['failed-downloads'], counting(count)))?.details).toContain(text)
})
