/** What one cluster or receiver deletes must not touch another. */
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, onTestFinished } from 'vitest'
import { type History, openHistory } from '../src/index.ts'
import { minute, runAt, shopIn } from './runs.ts'

const open = async (): Promise<History> => {
  const resources = new AsyncDisposableStack()
  onTestFinished(() => resources.disposeAsync())
  const folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'history-')))
  return resources.use(await openHistory(join(folder.path, 'history.db'), { synchronous: 'normal' }))
}

const addAlerts = (history: History, cluster: string, count: number): Promise<unknown> =>
  history.watch.change(cluster, () => ({
    state: {},
    alerts: Array.from({ length: count }, (_, index) => ({
      id: `${cluster}-${index}`,
      body: {},
      receivers: ['chat', 'pager'],
    })),
  }))

it('keeps everything of a cluster that was checked twice, while the first days of another expire', async () => {
  const history = await open()
  const other = clusterBuilder().change(facts.nodesConfiguration, (own) => ({
    ...own,
    clusterFingerprint: '4711',
  }))
  for (const minutes of [1, 2]) await history.record(await runAt(minutes, { name: 'mail', cluster: other }))
  const mail = (await history.clusters())[0]?.id ?? expect.unreachable()
  const readMail = async () => ({
    runs: await history.runs(mail, { from: 0, reportsOf: 'default', limit: 9 }),
    hours: await history.hourlyNumbers(mail, 0),
    periods: await history.periods(mail, { from: 0, kinds: ['node'] }),
  })
  const before = await readMail()
  expect(Object.values(before).map(({ length }) => length)).toEqual([2, 1, 3])

  const day = 24 * 60
  for (let days = 0; days <= 367; days++) await history.record({ report: (await runAt(days * day)).report })
  expect((await history.hourlyNumbers(await shopIn(history), 0))[0]?.at).toBe(minute(2 * day))
  expect(await readMail()).toEqual(before)

  // The days of the other cluster do not count towards its own ages.
  await history.record(await runAt(368 * day, { name: 'mail', cluster: other }))
  expect((await readMail()).runs.slice(-2)).toEqual(before.runs)
})

it('keeps the old alert of a quiet cluster, while those of a noisy one expire', async () => {
  const history = await open()
  await addAlerts(history, 'mail', 1)
  await addAlerts(history, 'shop', 1_001)
  expect(await history.watch.alerts({ cluster: 'shop', limit: 2_000 })).toHaveLength(1_000)
  expect(await history.watch.alerts({ cluster: 'mail', limit: 2_000 })).toHaveLength(1)
})

it('only removes the delivered alerts, and only for their receiver', async () => {
  const history = await open()
  const { watch } = history
  await addAlerts(history, 'shop', 2)
  await watch.delivered('pager', [])
  await watch.delivered(
    'chat',
    (await watch.pending('chat', 1)).map(({ position }) => position),
  )
  expect(await watch.pending('chat', 9)).toMatchObject([{ id: 'shop-1' }])
  expect(await watch.pending('pager', 9)).toMatchObject([{ id: 'shop-0' }, { id: 'shop-1' }])
})
