import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, onTestFinished, vi } from 'vitest'
import { startReceiver, webhookAt } from '../test/receiver.ts'
import { failing, reportOf } from '../test/reports.ts'
import { eventually, explain, watchedClusterOf, settings, started, workplace } from '../test/serving.ts'
import { serveClock } from './clock.ts'

it('follows the database, whatever happens to the clock of the machine', async () => {
  let machine = 9_000_000
  const clock = serveClock(() => machine)
  expect(clock.now()).toBe(machine)
  await clock.follow(async () => 3_000_000)
  machine = 0
  expect([clock.now(), clock.aheadMs()].map((ms) => Math.round(ms / 1_000_000))).toEqual([3, -3])
})

it('sends alerts and keeps its health when the clock of a single process is set', async () => {
  const { history } = workplace()
  await using receiver = await startReceiver()
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  let cluster = clusterBuilder()
  let isPaused = false
  const watched = watchedClusterOf('shop', history, () =>
    isPaused ? Promise.reject(new Error('paused')) : reportOf('shop', cluster),
  )
  await using server = await started(history, {
    explain,
    clusters: [watched],
    settings: { ...settings, alerts: [webhookAt(receiver.url)] },
  })
  const health = async () => (await fetch(`${server.url}/health/shop`)).status
  await eventually(async () => expect(await health()).toBe(200))
  isPaused = true
  await eventually(() => expect(server.lines.join()).toContain('paused'))
  vi.setSystemTime(Date.now() + 600_000)
  await eventually(() =>
    expect(server.lines.join()).toContain('the clock of this machine has jumped ahead by'),
  )
  expect(await health()).toBe(200)
  vi.setSystemTime(Date.now() - 840_000)
  cluster = failing()
  isPaused = false
  await eventually(() => expect(receiver.alerts()).toMatchObject([{ change: 'opened', verdict: 'failing' }]))
}, 60_000)
