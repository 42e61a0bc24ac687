import { resolveSettings } from '@restate-preflight/config'
import { historyAt } from '@restate-preflight/history'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { prepare } from '../src/plugins/prepare.ts'
import { recordedTrend } from '../src/history/open-recorded.ts'
import { createSchedule } from '../src/commands/serve/schedule.ts'
import { temporaryFolder } from './folder.ts'

const loaded = { config: {}, file: null, directory: '/', origin: 'none', source: null } as const

it.each([
  ['is steady', false],
  ['settles during the check', true],
])('serve records the sizes of a cluster that %s', { timeout: 60_000 }, async (_, settles) => {
  await using folder = await temporaryFolder()
  await using cluster = await simulate({})
  const flags = { address: [cluster.node('n1').address], history: folder.file('history.db') }
  await using history = historyAt(flags.history, {})
  const settings = resolveSettings({ flags, env: {}, config: loaded })
  const schedule = createSchedule({
    settings,
    intervalMs: 5_000,
    readsTrimPoints: true,
    loaded,
    prepared: await prepare(loaded, settings),
    history,
    now: () => cluster.now().getTime(),
    selection: {},
    tool: { name: 'test', version: '0.0.0' },
  })
  if (settles) {
    await cluster.kill('n3')
    await cluster.start('n3')
  }

  const pauses: Promise<void>[] = []
  await schedule.check({
    runId: 'first',
    signal: new AbortController().signal,
    watched: { cluster: 'shop', schedule: schedule.profile },
    onStatus: () => pauses.push(cluster.advance(120_000)),
    onUnrecorded: (error) => expect.unreachable(String(error)),
  })
  await Promise.all(pauses)
  expect(pauses.length > 0).toBe(settles)

  const trend = (metric: string) => recordedTrend(settings, { metric, node: null, service: null, from: 0 })
  expect((await trend('disk-usage')).series.map(({ node }) => node)).toEqual(['N1', 'N2', 'N3'])
  expect((await trend('log-length')).series).not.toEqual([])
})
