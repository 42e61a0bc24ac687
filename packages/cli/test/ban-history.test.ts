import { resolveSettings } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { openBanHistory } from '../src/history/ban-history.ts'
import { createCommands } from './every-command.ts'
import { temporaryFolder } from './folder.ts'

/** A function that reads a healthy cluster, and returns the result of the comparison. */
const comparing = (config: Config, live = true) => {
  const loaded = { config, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const settings = resolveSettings({ flags: {}, env: {}, config: loaded })
  const history = openBanHistory({ live }, { settings, config, checks: [] })
  return async () => (await history?.read(clusterBuilder().build(), new AbortController().signal))?.comparison
}

it('compares nothing if no history is named and the default one is missing', async () => {
  expect(await comparing({})()).toBeUndefined()
})

it('does not compare a saved snapshot', async () => {
  await using folder = await temporaryFolder()
  expect(await comparing({ history: { file: folder.file('history.db') } }, false)()).toBeUndefined()
})

it('tries a missing history again, so that a wait ends once a run is recorded', async () => {
  await using folder = await temporaryFolder()
  const history = { file: folder.file('history.db') }
  const compare = comparing({ history })
  expect(await compare()).toMatchObject({ runAt: null })
  await createCommands(clusterBuilder(), { history }).check('audit', true)
  expect(await compare()).toMatchObject({ error: null })
})
