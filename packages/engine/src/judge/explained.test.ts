import type { FindingDraft, Outage } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { explainsOutage } from './explained.ts'

const parts = { problem: 'calls fail', nodes: ['N1'], partitions: [0] }
const outages = {
  partitions: { ...parts, kind: 'partitions', because: 'no-leader' },
  ingress: { ...parts, kind: 'ingress', because: 'refused', status: 503 },
  handler: { ...parts, kind: 'handler', because: 'retried', service: 'Cart', handler: 'add' },
}

const explains = (kind: keyof typeof outages, change: object, severity = 'high'): boolean =>
  explainsOutage(
    { severity, causes: [{ ...outages[kind], ...change }] } as unknown as FindingDraft,
    outages[kind] as Outage,
  )

it.for(['partitions', 'ingress', 'handler'] as const)(
  'recognizes an outage of the %s in other words',
  (kind) => {
    expect(explains(kind, { problem: 'nothing works' })).toBe(true)
  },
)

it.for([
  ['partitions', { because: 'log-closed' }],
  ['partitions', { partitions: [1] }],
  ['ingress', { nodes: ['N2'] }],
  ['ingress', { status: 429 }],
  ['handler', { service: 'Mail' }],
  ['handler', { handler: 'remove' }],
] as const)('does not take an outage of the %s for one with the same words and %j', ([kind, change]) => {
  expect(explains(kind, change)).toBe(false)
})

it('does not let a finding below high explain an outage', () => {
  expect(explains('partitions', {}, 'medium')).toBe(false)
})
