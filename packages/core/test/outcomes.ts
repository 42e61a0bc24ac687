import { expect } from 'vitest'
import { defineCheck, type Check, type CheckDefinition } from '../src/checks/check.ts'
import { errorRecord } from '../src/error/index.ts'
import { declareFact, type Fact } from '../src/facts/fact.ts'
import type { Lifecycle } from '../src/model/state.ts'
import { snapshotFormat, snapshotSchemaVersion, type Snapshot } from '../src/snapshot/snapshot.ts'
import { evaluateCheck } from '../src/evaluate/evaluate.ts'
import type { EvaluationInput, Outcome } from '../src/evaluate/outcome.ts'

export const at = '2026-01-01T00:00:00.000Z'
export const size = declareFact<{ readonly bytes: number }, 'cluster'>({
  id: 'test.size',
  per: 'cluster',
  summary: '',
})
const load = declareFact<number, 'node'>({ id: 'test.load', per: 'node', summary: '' })
const quota = declareFact<number, 'cluster'>({ id: 'test.quota', per: 'cluster', summary: '' })

export const collected = (value: unknown): Fact<unknown> => ({
  status: 'collected',
  value,
  node: null,
  readAt: at,
})
export const refused = errorRecord('RP2101', { target: 'N2', message: 'N2 refused the connection' })
export const unavailable: Fact<unknown> = { status: 'unavailable', error: refused, askedAt: at, gaveUpAt: at }

const node = (id: number) => ({
  key: `N${id}`,
  id,
  name: `n${id}`,
  address: `http://n${id}:5122`,
  registered: true,
})

/** The load of N2 and the quota are unavailable. */
export const snapshot: Snapshot = {
  format: snapshotFormat,
  schemaVersion: snapshotSchemaVersion,
  takenAt: at,
  endedAt: at,
  addresses: ['http://n1:5122'],
  nodes: [node(1), node(2)],
  facts: {
    'test.size': { cluster: collected({ bytes: 7 }) },
    'test.load': { N1: collected(3), N2: unavailable },
    'test.quota': { cluster: unavailable },
  },
  cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
}

const lifecycle: Lifecycle = {
  state: 'serving',
  because: 'all nodes are serving',
  waitsFor: [],
  nextSteps: [],
  nodes: new Map(),
  settling: false,
  transitions: [],
  outages: [],
}

export const outcomesOf = (check: Check, input: Partial<EvaluationInput> = {}): readonly Outcome[] =>
  evaluateCheck(check, { snapshot, lifecycle, options: {}, ...input }).map(({ outcome }) => outcome)

export const base = {
  id: 'test/small',
  should: 'the cluster is small',
  facts: { size, load, quota },
} as const
export type Run = CheckDefinition<
  typeof base.facts,
  Record<never, never>,
  Record<never, never>,
  'cluster'
>['run']

/** The outcome of a check for the whole cluster. */
export const outcomeOf = (run: Run): Outcome | undefined => outcomesOf(defineCheck({ ...base, run }))[0]

/** The same for a check that declares that it does not need the load of every node. */
export const tolerantOutcomeOf = (run: Run): Outcome | undefined =>
  outcomesOf(defineCheck({ ...base, absence: { handled: ['load'] }, run }))[0]

/** The outcome of a check in JavaScript, without compiler errors. */
export const outcomeOfJavaScript = (run: (context: Record<string, never>) => unknown): Outcome | undefined =>
  outcomeOf(run as unknown as Run)

export const error = (code: string, message: RegExp) => ({
  kind: 'error',
  error: expect.objectContaining({ code, target: 'test/small', message: expect.stringMatching(message) }),
})
