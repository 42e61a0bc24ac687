import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import {
  actionText,
  type ConfirmMode,
  keepSafeSteps,
  lifecycleOf,
  toAction,
} from '@restate-preflight/core/host'
import { type ClusterBuilder, clusterBuilder, withLocalLogs } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { aged, run, sourceOf } from '../../test/runs.ts'

const custom = defineCheck({
  id: 'test/custom',
  should: 'the value is correct',
  facts: { configuration: facts.nodesConfiguration },
  run: ({ report }) =>
    report('The value is wrong', {
      fix: [
        'Look at it.',
        { text: 'Do not restart any node.', dangerous: true },
        { text: 'Save it:', command: restatectl('snapshots', 'create') },
        { text: 'Patch it:', command: restatectl('metadata', 'patch'), dangerous: true },
      ],
    }),
})

const stepsIn = async (cluster: ClusterBuilder, confirm: ConfirmMode = 'findings') => {
  const { report } = await run(sourceOf(cluster).source, [custom], confirm)
  return report.findings.flatMap(({ actions }) => actions.map(actionText))
}

const save = 'Save it: `restatectl snapshots create`'
const justStarted =
  'Change nothing for this yet, because n1 (N1) has just started. Check again in a minute. If a node keeps restarting, fix that first, or leave it stopped.'

const withBrokenReplica = clusterBuilder().change(
  facts.clusterState,
  (view) => ({
    ...view,
    nodes: view.nodes.map((node) =>
      node.state === 'alive' && node.id === 3
        ? { ...node, partitions: node.partitions.map((one) => ({ ...one, brokenReason: 'ahead-of-log' })) }
        : node,
    ),
  }),
  'N1',
)

describe('dangerous steps', () => {
  it('are given for a confirmed finding on a steady cluster, also if a node is down', async () => {
    expect(await stepsIn(clusterBuilder().down('N3'))).toEqual([
      'Look at it.',
      'Do not restart any node.',
      save,
      'Patch it: `restatectl metadata patch`',
    ])
  })

  it('are withheld for a finding that is not confirmed', async () => {
    expect(await stepsIn(clusterBuilder(), 'off')).toEqual([
      'Look at it.',
      'Change nothing for this yet, because the problem is not confirmed. To confirm it and get the remaining steps: `restate-preflight check test/custom --confirm all`',
      save,
    ])
  })

  it.each([
    ['has just started', aged(3)],
    ['has restarted during the run', clusterBuilder().set(facts.restarts, { count: 1, seconds: 40 }, 'N1')],
  ])('are withheld if a node %s', async (_, cluster) => {
    expect(await stepsIn(cluster)).toEqual(['Look at it.', justStarted, save])
  })

  it('are withheld while a replica is ahead of its log', async () => {
    expect(await stepsIn(withBrokenReplica)).toEqual([
      'Look at it.',
      'Change nothing for this yet, because a replica has records that its log has lost. Solve that first: `restate-preflight check health/replicas-intact`',
      save,
    ])
  })

  it('are withheld with all snapshots while the data of a partition is split', async () => {
    expect(await stepsIn(withLocalLogs(clusterBuilder(), { moved: [1] }))).toEqual([
      'Look at it.',
      'Do not take snapshots, trim logs or change metadata yet, because the nodes have different data for the same partitions. Solve that first: `restate-preflight check provisioning/log-provider-replicated`',
    ])
  })

  it('are withheld from the next steps of the cluster too', () => {
    const stepsOf = (cluster: ClusterBuilder) =>
      lifecycleOf(cluster.set(facts.stored, null, 'nodes_config').build()).nextSteps.map(actionText)
    expect(stepsOf(clusterBuilder())[0]).toBe('Do not restart any node.')
    expect(stepsOf(aged(3))).toEqual([
      justStarted,
      'Do not provision again. That would create a second cluster.',
    ])
  })
})

it.each([{}, { command: 'rm -r data' }, { command: restatectl('logs', 'trim') }])(
  'withholds a copy of a dangerous step with %j',
  (more) => {
    const step = toAction({ text: 'Delete it:', dangerous: true, ...more })
    const finding = { check: 'test/custom', confirmation: 'unconfirmed' } as const
    expect(
      keepSafeSteps([{ ...step }, structuredClone(step)], clusterBuilder().build(), { finding }),
    ).toMatchObject([{ text: expect.stringContaining('is not confirmed') as unknown }])
  },
)

it.each([
  ['pp_epoch_0', 'partitions leadership unfreeze 0', false],
  ['pp_epoch_0', 'partitions placement show', true],
  ['pp_epoch_0', 'logs reconfigure', true],
  ['bifrost_config', 'logs reconfigure', false],
  ['bifrost_config', 'snapshots create --trim-log', false],
  ['bifrost_config', 'logs describe 0', true],
  ['bifrost_config', 'partitions leadership unfreeze 0', true],
])('while %s is damaged, prints "%s": %s', async (id, line, isPrinted) => {
  const check = defineCheck({
    id: 'test/damage',
    should: 'nothing is damaged',
    facts: { configuration: facts.nodesConfiguration },
    messages: { damaged: { summary: 'Damaged', keepNodesRunning: true }, other: { summary: 'Other' } },
    run: ({ report }) => {
      report('damaged', {}, { targets: [{ kind: 'metadata-key', id }] })
      report('other', {}, { fix: [{ text: 'Run:', command: restatectl(...line.split(' ')) }] })
    },
  })
  const { report } = await run(sourceOf(clusterBuilder()).source, [check], 'findings')
  expect(JSON.stringify(report.findings).includes(`restatectl ${line}`)).toBe(isPrinted)
})
