import { type Report, withRecordedOutages } from '@restate-preflight/engine'
import { at, type Call, readAt } from '@restate-preflight/testkit/traffic'
import { expect, it } from 'vitest'
import { reportOf } from '../test/reports.ts'

const recorded = [{ key: 'handler Cart/add', title: 'all calls to Cart/add fail', since: at(600) }]

/** A call each second. From second 600, every other one is retried, and the rest succeed. */
const readReport = (): Promise<Report> => {
  const calls = Array.from({ length: 720 }, (_, start): Call =>
    start >= 600 && start % 2 === 0 ? { at: start, takes: Infinity, open: 'retrying' } : { at: start },
  )
  const collect = async () => ({ ...readAt(calls, 720), endedAt: at(720) })
  return reportOf('shop', undefined, undefined, { source: { live: false, collect } })
}

it.each([
  ['no call succeeds', false, 'all'],
  ['calls succeed again', true, 'many'],
])('words an outage whose share has fallen, if %s', async (_, succeed, extent) => {
  const report = await readReport()
  const { services } = report.cluster
  const traffic = services?.traffic ?? expect.unreachable()
  const handlers = traffic.handlers.map((one) =>
    succeed
      ? one
      : { ...one, series: one.series && { ...one.series, medianMs: one.series.medianMs.with(-1, null) } },
  )
  const seen = {
    ...report,
    cluster: { ...report.cluster, services: services && { ...services, traffic: { ...traffic, handlers } } },
  }
  expect(seen.cluster.impact.problem).toBe('many calls to Cart/add fail')
  expect(withRecordedOutages(seen, recorded).cluster.impact.problem).toBe(`${extent} calls to Cart/add fail`)
})
