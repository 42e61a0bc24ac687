import { facts } from '@restate-preflight/core'
import { deploymentCalls, type EndedInPeriod } from '@restate-preflight/core/host'
import type { FailingCalls } from '@restate-preflight/core/model'
import { verify } from '@restate-preflight/engine'
import {
  clusterBuilder,
  deployment,
  failingCalls,
  invocations,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { onSameCluster } from '../src/advice/same-cluster.ts'

const { ciFormats, verifyForCi, verifyPretty } = await import('@restate-preflight/reporters')

const startMs = Date.parse(clusterBuilder().build().takenAt)
const at = (seconds: number): string => new Date(startMs + seconds * 1_000).toISOString()

const calls = (revision: 7 | 8, handler: string, succeeded: number, failed = 0): EndedInPeriod => ({
  service: 'Cart',
  handler,
  deployment: revision === 7 ? 'dp_14Ls' : 'dp_17cW',
  lastAt: at(revision === 7 ? -1 : 1),
  succeeded,
  failed,
  errors: failed === 0 ? [] : ['[409] out of stock'],
})
const before = [calls(7, 'add', 921, 19), calls(7, 'view', 902)]

/** The calls appear after some seconds. */
const reportOf = async (
  seconds: number,
  ended: readonly EndedInPeriod[],
  failing: readonly FailingCalls[] = [],
) => {
  let nowMs = startMs
  const snapshotOf = (isLate: boolean) =>
    clusterBuilder()
      .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
      .set(facts.deployments, [
        deployment({ id: 'dp_14Ls', address: 'http://cart-v7:9080/', createdAt: at(-3_600) }),
        deployment({ id: 'dp_17cW', address: 'http://cart-v8:9080/', createdAt: at(0) }),
      ])
      .set(facts.services, [service({ deployment: 'dp_17cW', revision: 8 })])
      .set(facts.invocations, invocations())
      .set(facts.failingCalls, isLate ? failing : [])
      .set(facts.outcomes, { ...outcomes(), now: at(seconds) })
      .set(deploymentCalls, {
        revisions: [
          { deployment: 'dp_14Ls', service: 'Cart', revision: 7 },
          { deployment: 'dp_17cW', service: 'Cart', revision: 8 },
        ],
        stalled: [],
        inherited: [],
        ended: [...before, ...(isLate ? ended : [])],
      })
      .build()
  const [early, late] = [snapshotOf(false), snapshotOf(true)]
  const report = await verify({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { live: true, collect: async () => (nowMs < startMs + seconds * 1_000 ? early : late) },
    withCalls: async (snapshot) => snapshot,
    deployment: null,
    forMs: 120_000,
    minCalls: 20,
    signal: new AbortController().signal,
    clock: { now: () => nowMs, random: () => 0, sleep: async (ms) => void (nowMs += ms) },
  })
  return onSameCluster(report, {}, { addresses: [], addressMap: {}, tls: {} })
}

it('shows the results of verify as in the golden file', async () => {
  const reason = 'TypeError: Cannot read properties of undefined'
  const failing = failingCalls({ deployment: 'dp_17cW', count: 31, oldestSeconds: 13, reason })
  const worse = await reportOf(14, [calls(8, 'view', 30)], [failing])
  const screens = {
    'verify http://cart-v8:9080': verifyPretty(
      await reportOf(6, [calls(8, 'add', 12, 1), calls(8, 'view', 14)]),
      { width: 80 },
    ),
    verify: verifyPretty(worse, { width: 100 }),
    'failed, narrow': verifyPretty({ ...worse, nextSteps: [] }, { width: 60 }),
    'failed, as Markdown': ciFormats.markdown(verifyForCi({ ...worse, nextSteps: [] })),
    inconclusive: verifyPretty(await reportOf(6, [calls(8, 'view', 4)]), { width: 80 }),
  }
  const texts = Object.entries(screens).map(([name, text]) => `${`── ${name} `.padEnd(80, '─')}\n${text}`)
  await expect(texts.join('\n')).toMatchFileSnapshot('./screens/verify.txt')
})
