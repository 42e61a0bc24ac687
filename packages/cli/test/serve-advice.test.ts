import { loadConfig, resolveSettings } from '@restate-preflight/config'
import { preflight } from '@restate-preflight/core'
import type { StatusReport } from '@restate-preflight/engine'
import { expect, it } from 'vitest'
import { completerOf } from '../src/commands/serve/schedule.ts'

it('gives the advice of serve the Admin API of the cluster and the file with its token', async () => {
  const settings = resolveSettings({
    flags: { 'admin-url': 'https://restate.example:9070', 'admin-token-file': '/run/secrets/token' },
    env: {},
    config: await loadConfig({ cwd: import.meta.dirname, env: {} }),
  })
  const report = { actions: [{ text: 'Run', command: preflight('check') }] } as unknown as StatusReport
  expect(completerOf(settings)(report)).toMatchObject({
    actions: [
      {
        command:
          'restate-preflight check --admin-url https://restate.example:9070 --admin-token-file /run/secrets/token',
      },
    ],
  })
})
