import { facts } from '@restate-preflight/core'
import { planChecks, runChecks } from '@restate-preflight/engine'
import { headlineOf, pretty, stepSummary } from '@restate-preflight/reporters'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  failingCalls,
  handlerOutcomes,
  outcomes,
  service,
  testTime,
  unmovedCalls,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'

const cart = (fields: Parameters<typeof handlerOutcomes>[0] = {}) =>
  clusterBuilder()
    .set(facts.deployments, [deployment()])
    .set(facts.services, [service()])
    .set(facts.outcomes, outcomes([handlerOutcomes(fields)]))

const unreachableFor = (seconds: number) =>
  cart({ lastSuccessSeconds: seconds + 1 }).set(facts.failingCalls, [
    failingCalls({ code: 'RT0010', reason: 'connection refused', count: 24, oldestSeconds: seconds }),
  ])

interface Options {
  readonly skip?: readonly string[]
  readonly advisory?: readonly string[]
  readonly settleMs?: number
}

/** Checks a cluster whose state depends on the seconds since the run began. */
const check = async (
  clusterAfter: (seconds: number) => ClusterBuilder,
  { skip = [], advisory = [], settleMs = 30_000 }: Options = {},
) => {
  const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
  let elapsedMs = 0
  const { report } = await runChecks({
    source: { live: true, collect: async () => clusterAfter(elapsedMs / 1_000).build() },
    plan: planChecks(plugins, { select: [], skip, advisory, settings: {} }),
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'findings',
    settleMs,
    tool: { name: 'restate-preflight', version: '0.0.0', plugins: [] },
    profile: advisory.length === 0 ? 'default' : 'pre-deploy',
    runId: 'r',
    signal: new AbortController().signal,
    clock: {
      random: () => 0,
      now: () => Date.parse(testTime) + elapsedMs,
      sleep: async (ms) => void (elapsedMs += ms),
    },
  })
  const found = report.findings
    .filter(({ severity }) => severity !== 'info')
    .map(({ check, message }) => `${check} ${message}`)
  return { report, found, exitCode: report.gate.exitCode, seconds: elapsedMs / 1_000, ...headlineOf(report) }
}

describe('a handler that has just begun to fail', () => {
  it('passes if it is back after 6 s', async () => {
    expect(await check((seconds) => (seconds < 5 ? unreachableFor(1 + seconds) : cart()))).toMatchObject({
      exitCode: 0,
      seconds: 5,
      effect:
        'All 4 partitions answer through 3 ingresses. 1,000 calls succeeded in the last 15 min. Survives the loss of any one node.',
    })
  })

  it('fails once it has lasted 10 s, with the finding that explains it', async () => {
    expect(await check((seconds) => unreachableFor(5 + seconds))).toMatchObject({
      exitCode: 1,
      seconds: 5,
      found: ['services/deployments-answer silent'],
      answer: expect.stringMatching(/: all calls to Cart\/add fail$/),
      effect:
        'For 10 s. 24 calls wait. Restate cannot reach Cart at http://cart:9080/. The nodes are healthy.',
    })
  })

  it('is inconclusive if the run may not wait', async () => {
    expect(await check(() => unreachableFor(5), { settleMs: 0 })).toMatchObject({
      exitCode: 3,
      effect: expect.stringContaining('Only for 5 s so far.'),
    })
  })

  it('does not delay a deployment', async () => {
    expect(await check(() => unreachableFor(5), { advisory: ['services'] })).toMatchObject({
      exitCode: 0,
      seconds: 0,
    })
  })
})

describe('an outage that no check explains', () => {
  it('fails with what was seen, for a handler', async () => {
    expect(await check(() => cart({ lastSuccessSeconds: 61, unmoved: [unmovedCalls()] }))).toMatchObject({
      exitCode: 1,
      found: ['services/calls-succeed all-stuck'],
      effect: 'For 1 min. 5 calls wait. The nodes are healthy.',
      report: {
        findings: expect.arrayContaining([
          expect.objectContaining({
            details: expect.stringMatching(
              /^Calls have reached the service, but it sends neither a step nor a result\./u,
            ),
          }),
        ]),
      },
    })
  })

  it.each([
    ['services/deployments-answer', unreachableFor(20), 'services/calls-succeed all-fail'],
    ['health/calls-answered', clusterBuilder().unanswered('N2', [2]), 'health/outages-explained unexplained'],
  ])('fails without %s, which otherwise replaces it', async (id, cluster, fallback) => {
    expect(await check(() => cluster, { skip: [id] })).toMatchObject({ exitCode: 1, found: [fallback] })
    expect((await check(() => cluster)).found).toEqual([expect.stringContaining(id)])
  })

  it('is not reported if it ends by itself', async () => {
    const cluster = (seconds: number) =>
      seconds < 2 ? clusterBuilder().unanswered('N2', [2]) : clusterBuilder()
    expect(await check(cluster, { skip: ['health/calls-answered'] })).toMatchObject({
      exitCode: 0,
      found: [],
    })
  })
})

it('never puts a check mark in front of an outage that does not count', async () => {
  const { report, exitCode, effect } = await check(() => unreachableFor(20).forget(facts.probes), {
    advisory: ['services'],
  })
  expect(exitCode).toBe(0)
  expect(effect).toMatch(
    /This outage does not affect the result in the profile pre-deploy\. Not checked: ingress, because /,
  )
  expect([pretty(report).slice(0, 1), stepSummary(report).slice(0, 4)]).toEqual(['▲', '## ▲'])
})
