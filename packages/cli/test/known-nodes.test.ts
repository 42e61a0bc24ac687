import { resolveSettings, type SettingFlags } from '@restate-preflight/config'
import { facts, valueOf } from '@restate-preflight/core'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { checkCluster } from '../src/check/check-cluster.ts'
import { openRecorder } from '../src/history/recorder.ts'
import { throughKnownNodes } from '../src/connect/known-nodes.ts'
import { openOrExplain } from '../src/connect/open-or-explain.ts'
import { prepare } from '../src/plugins/prepare.ts'
import { temporaryFolder } from './folder.ts'

const config = { config: {}, file: null, directory: '/', origin: 'none', source: null } as const

/** `check --record`, with a new connection to the history as in a new process. */
const recorded = async (history: string, flags: SettingFlags, addressMap = {}) => {
  const settings = {
    ...resolveSettings({ flags: { ...flags, history, confirm: 'off', settle: '0' }, env: {}, config }),
    addressMap,
  }
  const { report } = await checkCluster({
    settings,
    prepared: await prepare(config, settings),
    waivers: undefined,
    tool: { name: 'test', version: '0.0.0' },
    open: () => openOrExplain(settings, []),
    openRecorder: () => openRecorder(settings, { isTerminal: false, width: 100, color: false }),
    signal: new AbortController().signal,
  })
  return report.cluster
}

it(
  'reads a cluster through the nodes of an earlier run if the given one is down',
  { timeout: 60_000 },
  async () => {
    await using folder = await temporaryFolder()
    await using cluster = await simulate({})
    const history = folder.file('history.db')
    const address = [cluster.node('n1').address]
    const { fingerprint } = await recorded(history, { address })
    await cluster.kill('n1')
    const states = async () =>
      Object.fromEntries((await recorded(history, { address })).nodes.map(({ name, state }) => [name, state]))
    expect(await states()).toMatchObject({ n1: 'unreachable', n2: 'serving', n3: 'serving' })
    // The metadata store has no quorum now.
    await cluster.kill('n2')
    expect(await recorded(history, { address })).toMatchObject({
      fingerprint,
      lifecycle: { state: 'metadata-unavailable' },
    })
    expect(await recorded(history, { address, 'single-address': true })).toMatchObject({
      lifecycle: { state: 'no-contact' },
    })
  },
)

it('does not use a known address at which another cluster answers now', { timeout: 60_000 }, async () => {
  await using folder = await temporaryFolder()
  await using cluster = await simulate({ seed: 1 })
  await using other = await simulate({ seed: 2 })
  const history = folder.file('history.db')
  const address = [cluster.node('n1').address]
  await recorded(history, { address })
  await cluster.kill('n1')
  const addressMap = Object.fromEntries(
    ['n2', 'n3'].map((name) => [cluster.node(name).address, other.node(name).address]),
  )
  expect(await recorded(history, { address }, addressMap)).toMatchObject({
    fingerprint: null,
    lifecycle: { state: 'no-contact' },
  })
})

const moments = ['before the first read', 'between two reads']

it.for(moments)('takes the next known node if one stops %s', { timeout: 60_000 }, async (moment) => {
  await using folder = await temporaryFolder()
  await using cluster = await simulate({})
  const address = [cluster.node('n1').address]
  const { fingerprint } = await recorded(folder.file('history.db'), { address })
  await cluster.kill('n1')
  const settings = resolveSettings({ flags: { address }, env: {}, config })
  await using given = await openOrExplain(settings, [])
  let chosen: string | undefined
  await using source = throughKnownNodes(given, {
    settings,
    recordedOf: async () => ({
      id: 1,
      name: 'shop',
      fingerprint,
      addresses: cluster.addresses,
      firstRunAt: 0,
      lastRunAt: 0,
    }),
    open: async (widened) => {
      chosen = cluster.nodes.find((node) => node.address === widened.addresses.at(-1))?.name
      if (widened.addresses.length === 2 && moment === 'before the first read')
        await cluster.kill(chosen ?? '')
      return openOrExplain(widened, [])
    },
  })
  const request = { needs: new Set([facts.nodesConfiguration.id]), signal: AbortSignal.timeout(50_000) }
  if (moment === 'between two reads') {
    await source.collect(request)
    await cluster.kill(chosen ?? '')
  }
  const snapshot = await source.collect(request)
  expect(valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint).toBe(fingerprint)
})
