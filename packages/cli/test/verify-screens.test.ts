import { facts } from '@restate-preflight/core'
import type { CallGroup } from '@restate-preflight/core/model'
import { verify } from '@restate-preflight/deployments'
import {
  clusterBuilder,
  deployment,
  handler,
  invocations,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { onSameCluster } from '../src/advice/same-cluster.ts'

const { ciFormats } = await import('@restate-preflight/reporters')
const { verifyForCi, verifyPretty } = await import('@restate-preflight/deployments')

const startMs = Date.parse(clusterBuilder().build().takenAt)
const at = (seconds: number): string => new Date(startMs + seconds * 1_000).toISOString()

/** Calls of the seven minutes before the registration, or of the 14 s after it. */
const calls = (revision: 7 | 8, name: string, count: number, fields: Partial<CallGroup> = {}): CallGroup => {
  const ages = revision === 7 ? ([434, 15] as const) : ([13.9, 0.2] as const)
  const pin = revision === 7 ? 'dp_14Ls' : 'dp_17cW'
  return {
    service: 'Cart',
    handler: name,
    deployment: pin,
    state: 'succeeded',
    count,
    started: ages,
    changed: ages,
    seconds: name === 'add' ? 0.04 : 0.02,
    ...fields,
  }
}
const refused = { state: 'failed', error: { status: 409, reason: '[409] out of stock', kind: 0 } } as const
const before = [calls(7, 'add', 921), calls(7, 'add', 19, refused), calls(7, 'view', 902)]
const seconds = 14

/** The calls appear after some seconds. */
const reportOf = async (...after: readonly CallGroup[]) => {
  let nowMs = startMs
  const snapshotOf = (isLate: boolean) =>
    clusterBuilder()
      .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
      .set(facts.deployments, [
        deployment({ id: 'dp_14Ls', address: 'http://cart-v7:9080/', createdAt: at(-3_600), revisions: [7] }),
        deployment({ id: 'dp_17cW', address: 'http://cart-v8:9080/', createdAt: at(0), revisions: [8] }),
      ])
      .set(facts.services, [
        service({
          deployment: 'dp_17cW',
          revision: 8,
          handlers: ['add', 'expire', 'view'].map((name) => handler({ name })),
        }),
      ])
      .set(facts.invocations, invocations())
      .set(facts.outcomes, { ...outcomes(), now: at(seconds), groups: [...before, ...(isLate ? after : [])] })
      .build()
  const [early, late] = [snapshotOf(false), snapshotOf(true)]
  const report = await verify({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { live: true, collect: async () => (nowMs < startMs + seconds * 1_000 ? early : late) },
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
  const failing = { state: 'retrying', error: { status: 500, reason, kind: 1 } } as const
  const worse = await reportOf(calls(8, 'add', 20), calls(8, 'add', 11, failing), calls(8, 'view', 30))
  const screens = {
    'verify http://cart-v8:9080': verifyPretty(
      await reportOf(calls(8, 'add', 30), calls(8, 'add', 1, refused), calls(8, 'view', 30)),
      { width: 80 },
    ),
    verify: verifyPretty(worse, { width: 100 }),
    'failed, narrow': verifyPretty({ ...worse, nextSteps: [] }, { width: 60 }),
    'failed, as Markdown': ciFormats.markdown(verifyForCi({ ...worse, nextSteps: [] })),
    inconclusive: verifyPretty(await reportOf(calls(8, 'view', 4)), { width: 80 }),
  }
  const texts = Object.entries(screens).map(([name, text]) => `${`── ${name} `.padEnd(80, '─')}\n${text}`)
  await expect(texts.join('\n')).toMatchFileSnapshot('./screens/verify.txt')
})
