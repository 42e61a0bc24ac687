import { defineCheck, facts } from '@restate-preflight/core'
import { delayedSends } from '@restate-preflight/core/host'
import { testClock } from '@restate-preflight/engine/test/runs'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { withDelayedSends, withVersions } from '../../test/upgrades.ts'
import { type PlanInput, planRestart } from './plan-restart.ts'

const planOf = async (builder: ClusterBuilder, input: Partial<PlanInput> = {}) => {
  const { report } = await planRestart({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { live: true, collect: async () => builder.build() },
    checks: [],
    signal: new AbortController().signal,
    clock: testClock().clock,
    ...input,
  })
  return report
}

it('refuses an upgrade that delayed sends can crash, until they are accepted', async () => {
  const clusters = [withDelayedSends(), withVersions('1.7.12').lose(delayedSends)]
  const plans = (accepted: readonly string[]) =>
    Promise.all(clusters.map((own) => planOf(own, { to: '1.8.2', accepted })))
  const advice = expect.arrayContaining([
    { text: 'To go ahead anyway, add --accept delayed-sends' },
  ]) as unknown
  expect(await plans([])).toMatchObject(
    [5, 3].map((exitCode) => ({ exitCode, nodes: [], nextSteps: advice })),
  )
  expect(await plans(['delayed-sends'])).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }])
})

it('suggests commands for the version of an upgrade', async () => {
  const { nextSteps } = await planOf(clusterBuilder({ version: '1.7.12' }), { to: '1.8.1' })
  expect(nextSteps.map(({ command }) => command)).toEqual([
    'restate-preflight can-i configure <FILE> --server <SERVER>',
    'restate-preflight can-i upgrade <NODE> --to 1.8.1 --wait 5m',
    "restate-preflight plan upgrade --to 1.8.1 --run 'ssh {name} …'",
  ])
})

it('names its own flag for the pause of a single node, and keeps it in the commands', async () => {
  const { nextSteps } = await planOf(clusterBuilder({ nodes: 1 }))
  expect(nextSteps[0]).toEqual({
    text: 'If calls can wait until the node is back, run `plan rolling-restart` with `--downtime 2m`.',
  })
  const accepted = await planOf(clusterBuilder({ nodes: 1 }), { downtimeMs: 120_000 })
  expect(accepted.nextSteps.map(({ command }) => command)).toEqual([
    'restate-preflight can-i restart <NODE> --downtime 2m --wait 5m',
    "restate-preflight plan rolling-restart --downtime 2m --run 'ssh {name} …'",
  ])
})

it('does not show how to restart the nodes while they may not start again', async () => {
  const check = defineCheck({
    id: 'test/guard',
    should: 'nodes can restart',
    facts: { configuration: facts.nodesConfiguration },
    messages: { damaged: { summary: 'A value is damaged', fix: ['Repair it.'], keepNodesRunning: true } },
    run: ({ report }) => report('damaged', {}),
  })
  const checks = [{ check, required: true, options: {} }]
  await expect(planOf(clusterBuilder(), { checks })).resolves.toMatchObject({
    exitCode: 5,
    stoppedBy: 'a node that stops now may not start again, or may lose state: A value is damaged',
    nextSteps: [{ text: 'Repair it.' }, { text: 'To go ahead anyway, add --accept check:test/guard' }],
  })
  await expect(planOf(clusterBuilder(), { checks, accepted: ['check:test/guard'] })).resolves.toMatchObject({
    exitCode: 0,
    stoppedBy: null,
  })
})

it.each([1, 2, 3])('refuses to begin if the disabled log server N%i would exit', async (id) => {
  const cluster = clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) =>
      node.id === id ? { ...node, storageState: 'disabled' as const } : node,
    ),
  }))
  const { exitCode, nextSteps } = await planOf(cluster)
  expect([exitCode, nextSteps[0]?.command]).toEqual([
    5,
    `restatectl nodes set-storage-state --node N${id} --storage-state read-write --force`,
  ])
  await expect(planOf(cluster, { accepted: ['storage-state'] })).resolves.toMatchObject({ exitCode: 0 })
})

it('suggests kubectl instead of ssh in Kubernetes', async () => {
  const lastStep = async (podName: (node: string) => string, input: Partial<PlanInput> = {}) => {
    const cluster = clusterBuilder({ version: '1.7.12' })
    const usual = {
      status: 'Running',
      message: null,
      restarts: 0,
      lastExit: null,
      kubeNode: null,
      zone: null,
    }
    const pods = cluster
      .build()
      .nodes.map(({ key, name }) => ({ ...usual, node: key, name: podName(name ?? '') }))
    const snapshot = {
      ...cluster.set(facts.pods, { pods, error: null }).build(),
      kubernetes: { context: null, namespace: 'shop', statefulSet: 'restate' },
    }
    const source = { live: true, collect: async () => snapshot }
    return (await planOf(cluster, { ...input, source })).nextSteps.at(-1)
  }
  expect((await lastStep((node) => node))?.command).toMatch(
    /--run 'kubectl delete pod\/\{name\} -n shop && kubectl wait .* -n shop'$/,
  )
  expect((await lastStep((node) => `pod-of-${node}`))?.command).toMatch(/--run 'kubectl delete pod …'$/)
  expect((await lastStep((node) => node.replace('n2', 'other')))?.command).toMatch(/delete pod …'$/)
  expect(await lastStep((node) => node, { to: '1.8.1' })).toEqual({
    text: expect.stringContaining('install the guard'),
  })
})

it('leaves out a node that has the new version', async () => {
  const { nodes } = await planOf(withVersions('1.7.2', '1.7.12', '1.7.2'), { to: '1.7.12' })
  expect(nodes.map(({ id }) => id)).toEqual(['N3', 'N1'])
})

it.each(['N1', 'N2', 'N3'])('refuses to begin if a custom check forbids a restart of %s', async (node) => {
  const check = defineCheck({
    id: 'acme/not-reserved',
    should: 'reserved nodes keep running',
    facts: { step: facts.step },
    messages: { reserved: { summary: 'The node is reserved' } },
    run: ({ facts: { step }, report }) =>
      step.nodes.some(({ id }) => id === node) ? report('reserved', {}) : undefined,
  })
  expect(await planOf(clusterBuilder(), { checks: [{ check, required: true, options: {} }] })).toMatchObject({
    exitCode: 5,
    stoppedBy: expect.stringContaining('The node is reserved'),
  })
})
