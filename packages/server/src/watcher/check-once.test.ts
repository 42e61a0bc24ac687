import { historyAt } from '@restate-preflight/history'
import { expect, it } from 'vitest'
import { startReceiver, webhookAt } from '../../test/receiver.ts'
import { failing, reportOf } from '../../test/reports.ts'
import { eventually, explain, settings, started, watchedClusterOf, workplace } from '../../test/serving.ts'

it('alerts about the failing one of two clusters while the history cannot be opened', async () => {
  // A folder cannot be opened as a database.
  await using history = historyAt(workplace().folder)
  await using receiver = await startReceiver()
  await using _server = await started(history, {
    explain,
    clusters: [
      watchedClusterOf('mail', history, () => reportOf('mail')),
      watchedClusterOf('shop', history, () => reportOf('shop', failing())),
    ],
    settings: { ...settings, alerts: [webhookAt(receiver.url)] },
  })
  await eventually(() => expect(receiver.changes()).toEqual(['shop opened']))
})
