import { expect, it } from 'vitest'
import type { Alert } from '../alerts/alert.ts'
import { alertsPage } from './alerts.ts'

const opened: Partial<Alert> = {
  cluster: 'shop',
  id: 'abc-1',
  incident: 'abc',
  change: 'opened',
  severity: 'critical',
  status: 'firing',
  revision: 1,
  changedAt: '2026-01-05T12:00:00Z',
  answer: 'shop: all calls to Cart fail',
}

it.each([
  ['All calls to Cart fail', 'shop: all calls to Cart fail · critical'],
  ['n2 (N2) does not answer', 'shop: all calls to Cart fail · n2 (N2) does not answer · critical'],
])('adds a finding to an alert only if it is not its answer: %s', (summary, text) => {
  const alert: Partial<Alert> = { ...opened, findings: [{ check: 'test/any', severity: 'high', summary }] }
  const { markup } = alertsPage({ alerts: [alert as Alert], next: null }, undefined).main
  expect(markup.replaceAll(/(<[^>]*>|\s)+/gu, ' ')).toContain(text)
})

it.each([
  ['opened', 'firing', 'bad'],
  ['resolved', 'resolved', 'good'],
] as const)('shows a critical alert that was %s and is %s as %s', (change, status, tone) => {
  const alert: Partial<Alert> = { ...opened, change, status, findings: [] }
  expect(alertsPage({ alerts: [alert as Alert], next: null }, undefined).main.markup).toContain(
    `class="chip ${tone}"`,
  )
})
