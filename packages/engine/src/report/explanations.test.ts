import { type Check, errorRecord, type Finding } from '@restate-preflight/core'
import { addressOf, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { found } from '../../test/gates.ts'
import { alive } from '../../test/runs.ts'
import { explanations } from './explanations.ts'

const explaining: Check = { ...alive, explains: ['RP2101', 'RP3001'] }
const judged = [{ check: explaining, required: true, options: {}, durationMs: 0, judgements: [] }]
const waiver = { id: 'w', reason: 'r', owner: null, ticket: null, expiresAt: '2026-12-24T12:00:00.000Z' }

const silent = (id: string, nodes: readonly string[], more: Partial<Finding> = {}): Finding =>
  found('high', { id, check: alive.id, targets: nodes.map((node) => ({ kind: 'node', id: node })), ...more })

it.each([
  ['the finding about its node', [silent('f-1', ['N1']), silent('f-2', ['N2', 'N3'])], 'f-2'],
  ['no finding about another node', [silent('f-1', ['N1'])], null],
  ['a waived finding', [silent('f-1', ['N2'], { waiver })], 'f-1'],
  [
    'a finding that counts before a waived one',
    [silent('f-1', ['N2'], { waiver }), silent('f-2', ['N2'])],
    'f-2',
  ],
  ['no finding that was gone at the re-check', [silent('f-1', ['N2'], { confirmation: 'transient' })], null],
])('an unknown target follows from %s', (_, findings, expected) => {
  const explain = explanations(findings, judged, clusterBuilder().build())
  expect(explain(errorRecord('RP2101', { target: addressOf(2) }))).toBe(expected)
})

it('a finding does not explain an error that its check does not declare', () => {
  const explain = explanations([silent('f-1', ['N2'])], judged, clusterBuilder().build())
  expect(explain(errorRecord('RP6001', { target: 'N2' }))).toBeNull()
})
