import { canIDeploymentForCi } from '@restate-preflight/deployments'
import { canIForCi, canIPretty, type CanIReport } from '@restate-preflight/maintenance'
import { ciFormats } from '@restate-preflight/reporters'
import { expect, it } from 'vitest'

const nodes = ['N1', 'N2'].map((id) => ({ id, name: null, address: `http://${id.toLowerCase()}:5122` }))

const report: CanIReport = {
  schemaVersion: '2.0.0',
  tool: { name: 'restate-preflight', version: '0.0.0' },
  step: 'remove',
  nodes: nodes.slice(1),
  cluster: { name: 'shop', versions: ['1.8.1'], nodes },
  takenAt: '2026-01-01T12:00:00.000Z',
  answer: 'yes',
  rule: 'nothing-left-on-node',
  because: 'nothing is left on N2',
  blockers: [],
  alreadyBroken: [],
  waitFor: [],
  pause: null,
  notes: [],
  nextSteps: [{ text: 'Remove the node:', command: 'restatectl nodes remove --nodes N2' }],
  largest: null,
  exitCode: 0,
}

it('shows the command of a step on its own line', () => {
  expect(canIPretty(report)).toBe(`✓ Yes: N2 can be removed; nothing is left on N2.
  → Remove the node:
    restatectl nodes remove --nodes N2
`)
})

it.each([
  ['yes', '✓ Yes: n3 (N2) can stop; reason.'],
  ['no', '✗ No: n3 (N2) cannot stop; reason.'],
  ['not-now', '… Not now: n3 (N2) cannot stop yet; reason.'],
  ['unknown', '? Unknown: n3 (N2) may be needed; reason.'],
] as const)('names the node in the answer %s', (answer, line) => {
  const asked = [{ id: 'N2', name: 'n3', address: 'http://n3:5122' }]
  expect(
    canIPretty({ ...report, step: 'stop', nodes: asked, answer, because: 'reason', nextSteps: [] }),
  ).toBe(`${line}\n`)
})

it('shows what stops for how long', () => {
  const pause = {
    maxMs: 120_000,
    stops: [{ subsystem: 'metadata', reason: 'the metadata store has no quorum', count: 1, examples: [] }],
  } as const
  expect(canIPretty({ ...report, step: 'restart', nextSteps: [], pause })).toContain(
    '  For at most 2 min, the metadata store has no quorum.',
  )
})

it.each([
  ['yes', 'passed', 'Yes: N2 can be removed; why'],
  ['no', 'failed', 'No: N2 cannot be removed; why'],
  ['not-now', 'failed', 'Not now: N2 cannot be removed yet; why'],
  ['unknown', 'inconclusive', 'Unknown: N2 may be needed; why'],
] as const)('the answer %s is %s in CI', (answer, result, headline) => {
  expect(canIForCi({ ...report, answer, because: 'why', notes: ['A note.'] })).toMatchObject({
    command: 'can-i remove',
    result,
    headline,
    details: ['A note.'],
    nextSteps: report.nextSteps,
  })
})

it('the largest sets are the answer in CI if no node was named', () => {
  const largest = { sets: [['N1'], ['N2']], count: 2, exact: true }
  expect(canIForCi({ ...report, nodes: [], largest })).toMatchObject({
    headline: 'Only one node can stop at a time',
    details: ['N1', 'N2'],
  })
})

it('the answer about a deployment names each reason once in CI', () => {
  const blockers = ['calls run', 'calls sleep'].map((reason) => ({
    rule: 'calls',
    consequence: null,
    reason,
    details: [],
    callers: [],
    error: null,
  }))
  const result = canIDeploymentForCi({
    ...report,
    step: 'remove-deployment',
    deployment: { id: 'dp_1', address: null },
    run: { adminUrl: null },
    answer: 'not-now',
    because: 'calls run',
    blockers,
    accepted: [],
    nextSteps: [],
    unused: null,
  })
  expect(ciFormats.github(result)).toBe(
    '::error title=restate-preflight can-i remove deployment::Not now: calls run%0AAlso, calls sleep.\n',
  )
})
