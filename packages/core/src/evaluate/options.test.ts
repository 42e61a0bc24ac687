import { describe, expect, it } from 'vitest'
import { defineCheck, type Check } from '../checks/check.ts'
import { declareFact } from '../facts/fact.ts'
import { snapshotFormat, snapshotSchemaVersion, type Snapshot } from '../snapshot/snapshot.ts'
import { evaluateCheck } from './evaluate.ts'
import type { EvaluationInput, Outcome } from './outcome.ts'

const at = '2026-01-01T00:00:00.000Z'
const size = declareFact<number, 'cluster'>({ id: 'test.size', per: 'cluster', summary: '' })
const base = { id: 'test/small', should: 'the cluster is small', facts: { size } } as const

const snapshot: Snapshot = {
  format: snapshotFormat,
  schemaVersion: snapshotSchemaVersion,
  takenAt: at,
  endedAt: at,
  addresses: [],
  nodes: [],
  facts: { 'test.size': { cluster: { status: 'collected', value: 7, node: null, readAt: at } } },
  cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
}

const lifecycle: EvaluationInput['lifecycle'] = {
  state: 'serving',
  because: 'all nodes are serving',
  waitsFor: [],
  nextSteps: [],
  nodes: new Map(),
  settling: false,
  transitions: [],
  outages: [],
}

const outcomesOf = (check: Check, options: EvaluationInput['options'] = {}): readonly Outcome[] =>
  evaluateCheck(check, { snapshot, lifecycle, options }).map(({ outcome }) => outcome)

describe('options', () => {
  it('are the configured values, or the defaults', () => {
    const check = defineCheck({
      ...base,
      options: { node: 'n3', from: 9 },
      run: ({ options, report }) => report(`${options.node} from ${options.from + 1}`),
    })
    const summaries = (options: EvaluationInput['options']) =>
      outcomesOf(check, options).map((outcome) => outcome.kind === 'finding' && outcome.drafts[0]?.data)
    expect(summaries({})).toMatchObject([{ summary: 'n3 from 10' }])
    expect(summaries({ from: 1 })).toMatchObject([{ summary: 'n3 from 2' }])
  })

  it('are an error that names file and line if they are not declared', () => {
    const check = defineCheck({
      ...base,
      options: { limit: 5 },
      run: ({ facts, options, report }) => {
        if (facts.size > (options as unknown as { readonly limt: number }).limt) report('too large')
      },
    })
    const message = /uses the option "limt" without declaring it in `options` \(options\.test\.ts:\d+\)$/
    expect(outcomesOf(check)).toMatchObject([
      { kind: 'error', error: { code: 'RP7001', message: expect.stringMatching(message) } },
    ])
  })

  it('can be shown in a text', () => {
    const check = defineCheck({
      ...base,
      options: { limit: 5 },
      run: ({ options, report }) => report(`${JSON.stringify(options)} ${String(options)}`),
    })
    expect(outcomesOf(check)).toMatchObject([
      { drafts: [{ data: { summary: '{"limit":5} [object Object]' } }] },
    ])
  })
})
