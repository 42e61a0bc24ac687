import type { Watch } from '@restate-preflight/history'
import { expect, it } from 'vitest'
import type { Alert } from '../alerts/alert.ts'
import { noIncidents } from '../alerts/state.ts'
import { alertLedger } from './ledger.ts'

it.each([
  ['critical', ['pager']],
  ['high', []],
] as const)('an alert about a high incident that was %s at its worst goes to %j', async (peak, expected) => {
  const sent: string[] = []
  const ledger = await alertLedger({
    watch: { states: async () => new Map() } as unknown as Watch,
    outlines: () => [{ clusters: [], receivers: [{ id: 'pager', clusters: null, minSeverity: 'critical' }] }],
    sendFromMemory: (receiver) => void sent.push(receiver),
    log: () => undefined,
  })
  const last = { id: 'a', cluster: 'shop', severity: 'high', answer: 'shop: n3 does not answer' } as Alert
  ledger.entryFor('shop').keepInMemory(() => ({ state: noIncidents, alerts: [{ last, peak }] }))
  expect(sent).toEqual(expected)
})
