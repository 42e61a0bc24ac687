import type { Finding } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import type { Report } from './report.ts'
import { leftToAccept } from './left-to-accept.ts'
import type { Waiver } from '../waive/waiver.ts'

const now = '2026-11-24T12:00:00.000Z'

const finding = {
  ...{ check: 'health/node-alive', message: 'no-answer', key: null, targets: [{ kind: 'node', id: 'N3' }] },
  ...{ severity: 'high', magnitude: 1, waiver: null, causedBy: null, confirmation: 'confirmed' },
} as unknown as Finding

const waiver: Waiver = {
  ...{ id: 'node-alive-N3', check: 'health/node-alive', message: 'no-answer', key: null },
  ...{ targets: [{ kind: 'node', id: 'N3' }], maxMagnitude: 1, severity: 'high', cluster: '42' },
  ...{ reason: 'a disk is ordered', owner: null, ticket: null, createdAt: now },
  expiresAt: '2026-12-24T12:00:00.000Z',
}

const left = (added: Partial<Waiver>, knownIds: readonly string[] = []) => {
  const report = {
    cluster: { fingerprint: '42', name: 'shop' },
    findings: [finding],
    run: { addresses: [] },
    waivers: { file: 'waivers.yaml', entries: knownIds.map((id) => ({ id })) },
  } as unknown as Report
  return leftToAccept(report, [{ ...waiver, ...added }], now).length
}

it('a finding is accepted only once, even if the report is older than the waiver', () => {
  expect(left({})).toBe(0)
  expect(left({ severity: null, maxMagnitude: null, targets: null, cluster: null })).toBe(0)
})

it.each<[string, Partial<Waiver>]>([
  ['is for another node', { targets: [{ kind: 'node', id: 'N2' }] }],
  ['is for another cluster', { cluster: '7' }],
  ['has expired', { expiresAt: now }],
  ['accepts only a lower severity', { severity: 'medium' }],
  ['accepts only a lower magnitude', { maxMagnitude: 0 }],
])('a finding is left if the waiver %s', (_, added) => {
  expect(left(added)).toBe(1)
})

it('a finding is left if it counts in spite of the waiver', () => {
  expect(left({}, ['node-alive-N3'])).toBe(1)
})
