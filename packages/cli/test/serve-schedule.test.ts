import { resolveSettings } from '@restate-preflight/config'
import type { Finding } from '@restate-preflight/core'
import { historyAt } from '@restate-preflight/history'
import { expect, it } from 'vitest'
import { prepare } from '../src/plugins/prepare.ts'
import { createSchedule } from '../src/commands/serve/schedule.ts'
import { temporaryFolder } from './folder.ts'

it.for([
  ['high', 'health/node-alive', 'high', true],
  ['high', 'health/node-alive', 'medium', false],
  ['medium', 'health/node-alive', 'medium', true],
  ['never', 'health/node-alive', 'critical', false],
  ['high', 'health/storage-not-stalled', 'critical', false],
] as const)('a schedule with failOn %s fails for %s at %s: %s', async ([failOn, check, severity, fails]) => {
  await using folder = await temporaryFolder()
  await using history = historyAt(folder.file('history.db'), {})
  const loaded = { config: { failOn }, file: null, directory: '/', origin: 'none', source: null } as const
  const settings = resolveSettings({ flags: {}, env: {}, config: loaded })
  const { failsOn } = createSchedule({
    settings,
    intervalMs: 5_000,
    readsTrimPoints: false,
    loaded,
    prepared: await prepare(loaded, settings),
    history,
    now: Date.now,
    selection: {},
    tool: { name: 'test', version: '0.0.0' },
  })
  expect(failsOn({ check, severity } as Finding)).toBe(fails)
})
