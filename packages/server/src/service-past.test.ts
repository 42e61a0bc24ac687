import type { Report } from '@restate-preflight/engine'
import { at, type Call, readAt } from '@restate-preflight/testkit/traffic'
import { expect, it } from 'vitest'
import { reportOf } from '../test/reports.ts'
import { listFailingShares, windowTrends } from './service-past.ts'

/** A call each second. Those from second 600 to 780 are retried until then, and succeed. */
const calls = Array.from({ length: 1_000 }, (_, start): Call =>
  start >= 600 && start < 780 ? { at: start, takes: 781 - start, open: 'retrying' } : { at: start },
)

const reportAt = (seconds: number): Promise<Report> =>
  reportOf('shop', undefined, undefined, {
    source: { live: false, collect: async () => ({ ...readAt(calls, seconds), endedAt: at(seconds) }) },
  })

it('shows failed calls during an outage, also after their retries have succeeded', async () => {
  const [during, after] = [await reportAt(779), await reportAt(960)]
  const { series } = after.cluster.services?.traffic?.services.find((one) => one.service === 'Cart') ?? {}
  const plot = (reports: readonly Report[]): readonly number[] | undefined =>
    windowTrends(series ?? expect.unreachable(), 60, after, listFailingShares('Cart', reports))
      .find(({ id }) => id === 'service-calls-failing')
      ?.points.map(({ value }) => Math.round(value / 10) * 10)
      .slice(-7)
  expect(plot([after])).toEqual([0, 0, 0, 0, 0, 0, 0])
  expect(plot([during, after])).toEqual([0, 100, 100, 100, 0, 0, 0])
})
