import type { LoadedConfig, SettingFlags } from '@restate-preflight/config'
import { type Config, PreflightError } from '@restate-preflight/core'
import { actionsFor, toErrorRecord } from '@restate-preflight/core/host'
import { openHistory } from '@restate-preflight/history'
import { addressOf, clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { historySettings } from '../src/history/history-settings.ts'
import { openRecorded, recordedCluster, recordedReport } from '../src/history/open-recorded.ts'
import { temporaryFolder } from './folder.ts'
import { judge } from './judge.ts'

/** The cluster that `history` shows without --cluster, after runs of these clusters. */
const shownAfter = async (
  recorded: readonly string[],
  config: Config = {},
  unset: LoadedConfig['unset'] = new Map(),
  flags: SettingFlags = {},
): Promise<string> => {
  await using folder = await temporaryFolder()
  await using history = await openHistory(folder.file('history.db'))
  for (const [index, cluster] of recorded.entries()) {
    const report = await judge(clusterBuilder().build())
    await history.record({ report: { ...report, run: { ...report.run, id: `run-${index}`, cluster } } })
  }
  const loaded = { config, file: null, directory: folder.path, origin: 'none', source: null, unset } as const
  return (await recordedCluster(history, historySettings(loaded, flags))).name
}

/** The commands that the error suggests. */
const commandsFor = async (open: () => Promise<unknown>): Promise<readonly (string | undefined)[]> => {
  try {
    await open()
  } catch (error) {
    return actionsFor(toErrorRecord(error)).map(({ command }) => command)
  }
  return []
}

describe('the cluster of a history', () => {
  it('is the only recorded one if there is no configuration', async () => {
    expect(await shownAfter(['shop', 'shop'])).toBe('shop')
  })

  it('is found by its name if a variable in its address is not set', async () => {
    const clusters = { shop: { addresses: ['http://${HOST}:5122'] } }
    const unset = new Map([['clusters.shop', new PreflightError('RP1004', 'HOST is not set')]])
    expect(await shownAfter(['mail', 'shop', 'mail'], { clusters }, unset)).toBe('shop')
  })

  it('can be selected by a name that only the history knows', async () => {
    expect(await shownAfter(['shop', 'mail'], {}, new Map(), { cluster: 'shop' })).toBe('shop')
    await expect(shownAfter(['mail'], {}, new Map(), { cluster: 'shop' })).rejects.toThrow(
      'The history has no runs of shop.',
    )
  })

  it('is found by each of its nodes, whichever the last run was given', async () => {
    const shownFor = (id: number) => shownAfter(['shop'], {}, new Map(), { address: [addressOf(id)] })
    expect(await shownFor(3)).toBe('shop')
    await expect(shownFor(4)).rejects.toThrow('The history has no runs')
  })

  it('has to be selected if several were recorded', async () => {
    await expect(shownAfter(['shop', 'mail'])).rejects.toThrow(
      /^The history has several clusters, and none is selected: (shop, mail|mail, shop)\.$/,
    )
  })

  it('has to be selected if several are configured, as for check', async () => {
    const clusters = { shop: { addresses: ['http://n1:5122'] }, mail: { addresses: ['http://n2:5122'] } }
    await expect(shownAfter(['shop'], { clusters })).rejects.toThrow(
      'The configuration has several clusters, and none is selected: shop, mail.',
    )
  })
})

describe('an error', () => {
  it('about a missing history suggests to record a run', async () => {
    await using folder = await temporaryFolder()
    const open = () => openRecorded({ history: folder.file('none.db') })
    expect(await commandsFor(open)).toEqual(['restate-preflight check --record'])
  })

  it('about an unknown run suggests to list the runs', async () => {
    await using folder = await temporaryFolder()
    await using history = await openHistory(folder.file('history.db'))
    expect(await commandsFor(() => recordedReport(history, 'x'))).toEqual(['restate-preflight history'])
  })
})
