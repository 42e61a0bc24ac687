import { openHistory } from '@restate-preflight/history'
import { loadConfig, type LoadedConfig, resolveSettings, type Settings } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { checkAll, configuredClusters, inParallel } from '../src/check/all-clusters.ts'
import { openRecorder } from '../src/history/recorder.ts'
import { prepare } from '../src/plugins/prepare.ts'
import { showProgress } from '../src/output/progress.ts'
import { openAll } from '../src/commands/status/open.ts'
import { temporaryFolder } from './folder.ts'

const progress = showProgress({ isTerminal: false, width: 100, color: false })
const signal = new AbortController().signal
const nowhere = 'http://127.0.0.1:9'

const configOf = async (clusters: NonNullable<Config['clusters']>) => ({
  ...(await loadConfig({ cwd: import.meta.dirname, env: {} })),
  config: { clusters, confirm: 'off', settle: 0 } as const,
})

const settingsIn =
  (config: LoadedConfig) =>
  (cluster?: string): Settings =>
    resolveSettings({ flags: { cluster }, env: {}, config })

const prepareEach = (loaded: LoadedConfig, clusters: readonly Settings[]) =>
  Promise.all(
    clusters.map(async (settings) => ({
      settings,
      prepared: await prepare(loaded, settings),
      waivers: undefined,
    })),
  )

const tool = { name: 'restate-preflight', version: '0.0.0' }

describe('all clusters of a configuration', () => {
  let healthy: SimulatedCluster
  let degraded: SimulatedCluster

  const configured = () =>
    configOf({
      healthy: { addresses: healthy.addresses },
      silent: { addresses: [nowhere] },
      'no-certificate': { addresses: [nowhere], tls: { ca: 'missing.pem' } },
      degraded: { addresses: degraded.addresses.slice(0, 1) },
    })

  beforeAll(async () => {
    ;[healthy, degraded] = await Promise.all([simulate(), simulate()])
    await degraded.kill('n2')
    await degraded.advance(120_000)
  })
  afterAll(async () => {
    await Promise.all([healthy.stop(), degraded.stop()])
  })

  it('are checked, worst first, even if one does not answer and one has no certificate', async () => {
    const loaded = await configured()
    const settingsOf = settingsIn(loaded)
    const { exitCode, reports } = await checkAll({
      clusters: await prepareEach(loaded, configuredClusters(loaded).map(settingsOf)),
      ...{ waivers: undefined, tool, signal, progress },
    })
    expect(exitCode).toBe(1)
    expect(
      reports.map(({ run, gate, errors }) => [
        run.cluster,
        gate.exitCode,
        [...new Set(errors.map(({ code }) => code))],
      ]),
    ).toEqual([
      ['degraded', 1, ['RP2101']],
      ['silent', 3, ['RP2101']],
      ['no-certificate', 3, ['RP1008']],
      ['healthy', 0, []],
    ])
  })

  it('are recorded, each in its own history', async () => {
    const loaded = await configured()
    await using folder = await temporaryFolder()
    const settingsOf = (cluster?: string) => ({
      ...settingsIn(loaded)(cluster),
      history: folder.file('history.db'),
    })
    await checkAll({
      clusters: await prepareEach(loaded, ['healthy', 'degraded'].map(settingsOf)),
      ...{ waivers: undefined, tool, signal, progress },
      openRecorder: (settings) => openRecorder(settings, { isTerminal: false, width: 100, color: false }),
    })
    await using history = await openHistory(folder.file('history.db'))
    expect((await history.clusters()).map(({ name }) => name).toSorted()).toEqual(['degraded', 'healthy'])
  })

  it('show their states, worst first, each time they are read', async () => {
    const loaded = await configured()
    const clusters = configuredClusters(loaded).map(settingsIn(loaded))
    await using all = await openAll(await prepareEach(loaded, clusters), {
      tool,
      withStore: false,
      signal,
      progress,
    })
    for (const { exitCode, reports } of [await all.read(), await all.read()]) {
      expect(exitCode).toBe(3)
      expect(reports.map(({ run, cluster }) => [run.cluster, cluster.lifecycle.state])).toEqual([
        ['silent', 'no-contact'],
        ['no-certificate', 'no-contact'],
        ['degraded', 'degraded'],
        ['healthy', 'serving'],
      ])
    }
  })
})

it('a configuration without clusters is a usage error', async () => {
  const loaded = await configOf({})
  expect(() => configuredClusters(loaded)).toThrow(expect.objectContaining({ code: 'RP1007' }) as Error)
})

it('at most 8 clusters are read at the same time, and the results keep their order', async () => {
  const clusters = Array.from({ length: 20 }, (_, index) => index)
  let running = 0
  let most = 0
  const results = await inParallel(clusters, progress, async (cluster) => {
    most = Math.max(most, ++running)
    await new Promise(setImmediate)
    running -= 1
    return cluster
  })
  expect(results).toEqual(clusters)
  expect(most).toBe(8)
})
