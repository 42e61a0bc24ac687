import { facts } from '@restate-preflight/core'
import { deploymentFacts } from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { sourceOf, testClock } from '@restate-preflight/engine/test/runs'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  invocations,
  openCalls,
  service,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { canIDeployment } from './can-i-deployment.ts'

/** `dp_2b` is the latest deployment. */
const cluster = (...open: readonly OpenCalls[]): ClusterBuilder =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(
      facts.deployments,
      ['dp_1', 'dp_2a', 'dp_2b'].map((id) => deployment({ id, address: `http://${id.slice(3)}:9080/` })),
    )
    .set(facts.services, [service({ deployment: 'dp_2b' })])
    .set(facts.invocations, invocations(open))
    .set(deploymentFacts.attempts, {})

const ask = async (name: string | null, reads: readonly ClusterBuilder[], waitMs = 0) => {
  const { source, requests } = sourceOf(...reads)
  const { clock, waits } = testClock()
  const report = await canIDeployment({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    question: { step: 'remove-deployment', deployment: name },
    source,
    clock,
    waitMs,
    signal: new AbortController().signal,
  })
  return { ...report, reads: requests.length, waitedMs: waits.reduce((sum, ms) => sum + ms, 0) }
}

describe('can-i remove deployment', () => {
  const running = cluster().set(deploymentFacts.attempts, { dp_1: 1 })

  it.each<[string, string, readonly ClusterBuilder[], string, number]>([
    [
      'a drained one',
      'dp_1',
      [cluster(openCalls({ deployment: null }), openCalls({ deployment: 'dp_2a' }))],
      'drained',
      0,
    ],
    ['the latest', 'dp_2b', [cluster().lose(facts.invocations)], 'latest-deployment', 5],
    ['one with a pinned call', 'dp_1', [cluster(openCalls())], 'calls-need-it', 4],
    ['one with a call that is not yet pinned', 'dp_1', [running], 'calls-need-it', 4],
    [
      'one whose call shows in the second read',
      'dp_1',
      [cluster(), cluster(openCalls())],
      'calls-need-it',
      4,
    ],
    ['a count that timed out', 'dp_1', [cluster().lose(facts.invocations)], 'calls-unread', 3],
    ['unread attempts', 'dp_1', [cluster(), cluster().lose(deploymentFacts.attempts)], 'calls-unread', 3],
    ['unread services', 'dp_1', [cluster().lose(facts.services)], 'registry-unread', 3],
    ['unread deployments', 'dp_1', [cluster().lose(facts.deployments)], 'registry-unread', 3],
  ])('answers for %s', async (_, name, reads, rule, exitCode) => {
    expect(await ask(name, reads)).toMatchObject({ rule, exitCode, reads: exitCode === 0 ? 2 : reads.length })
  })

  it.each(['dp_2a', 'http://2a:9080', 'https://2a:9080/'])('finds %s', async (name) => {
    expect((await ask(name, [cluster()])).deployment).toEqual({ id: 'dp_2a', address: 'http://2a:9080/' })
  })

  it.each([
    ['dp_2', 'Several deployments match "dp_2": dp_2a and dp_2b.'],
    ['http://2a:908', 'No deployment matches "http://2a:908".'],
  ])('refuses %s', async (name, message) => {
    await expect(ask(name, [cluster()])).rejects.toMatchObject({ code: 'RP1052', message })
  })

  it('waits until two reads in a row show no call', async () => {
    const reads = [cluster(openCalls()), cluster(), running, cluster()]
    expect(await ask('dp_1', reads, 60_000)).toMatchObject({ answer: 'yes', reads: 5 })
  })

  it('stops waiting at its deadline', async () => {
    expect(await ask('dp_1', [running], 60_000)).toMatchObject({ answer: 'not-now', waitedMs: 60_000 })
  })

  it('lists the deployments that both reads show as unused', async () => {
    expect(await ask(null, [running, cluster()])).toMatchObject({ exitCode: 0, unused: [{ id: 'dp_2a' }] })
  })

  it('lists none if the calls could not be counted', async () => {
    expect(await ask(null, [cluster().lose(facts.invocations)])).toMatchObject({ exitCode: 3, unused: null })
  })
})

it.each([
  ['http://cart-5d4f9b8c7.shop.svc.cluster.local:9080/', /^Leave dp_1 to the Restate operator/],
  ['http://cart-3fa81c0e.shop.svc.cluster.local:9080/', /^Remove it/],
])('knows who removes the deployment at %s', async (address, text) => {
  const drained = cluster().set(facts.deployments, [deployment({ address }), deployment({ id: 'dp_2b' })])
  expect((await ask('dp_1', [drained])).nextSteps).toMatchObject([{ text: expect.stringMatching(text) }])
})

it.each([
  ['failed', true],
  ['ready', false],
] as const)('can-i register notes a RestateCluster in the state %s: %s', async (state, isNoted) => {
  const resource = {
    kind: 'RestateCluster',
    name: 'shop',
    namespace: null,
    state,
    reason: 'Why',
    explanation: null,
    since: '2026-01-01T00:00:00.000Z',
  } as const
  const pods = { pods: [], error: null, operator: { resources: [resource], unread: [] } }
  const { notes } = await canIDeployment({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    question: { step: 'register', address: null, accept: [] },
    source: sourceOf(cluster().set(facts.pods, pods)).source,
    clock: testClock().clock,
    signal: new AbortController().signal,
  })
  expect(notes.join().includes('The RestateCluster shop is not Ready: Why.')).toBe(isNoted)
})
