import { hash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { facts } from '@restate-preflight/core'
import type { Report, ServiceTraffic } from '@restate-preflight/engine'
import { clusterBuilder, invocations, service } from '@restate-preflight/testkit'
import { expect, it, onTestFinished } from 'vitest'
import { openHistory } from '../src/index.ts'
import { runAt } from './runs.ts'

/** A report with 100 services, whose figures differ in each minute. */
const busyAt = async (minute: number): Promise<Report> => {
  const cluster = clusterBuilder().set(facts.services, [service()]).set(facts.invocations, invocations())
  const { report } = await runAt(minute, { cluster })
  const services = Array.from({ length: 100 }, (_, index): ServiceTraffic => {
    const counts = [...hash('sha256', `${minute} ${index}`, 'buffer')]
    return {
      service: `Service${index}`,
      revision: 1,
      address: null,
      state: 'fine',
      problem: null,
      calls: 9,
      failed: 0,
      open: 0,
      medianMs: 1,
      p90Ms: 2,
      perMinute: 1,
      isEstimate: false,
      series: { calls: counts.slice(0, 15), failed: [], medianMs: counts.slice(-15) },
    }
  })
  const traffic = { windowSeconds: 900, stepSeconds: 60, handlerCount: 0, handlers: [], services }
  return {
    ...report,
    cluster: {
      ...report.cluster,
      services: report.cluster.services && { ...report.cluster.services, traffic },
    },
  }
}

it('stores only one whole report while nothing but the figures of calls changes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'preflight-traffic-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'history.db')
  await using history = await openHistory(file)
  for (const minute of [0, 1, 2]) {
    const report = await busyAt(minute)
    await history.record({ report })
    expect(await history.report(report.run.id)).toEqual(report)
  }
  using db = new DatabaseSync(file, { readOnly: true })
  expect(db.prepare('select id from run where base is null').all()).toHaveLength(1)
})
