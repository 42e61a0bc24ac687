import { definePlugin } from '@restate-preflight/core'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { aged, sourceOf, testClock, young } from '../../test/runs.ts'
import { runChecks } from '../run/run.ts'
import { planChecks } from '../select/plan.ts'
import { gateOf } from './gate.ts'

const plugin = definePlugin('test', [
  young('test/shown', 0, 'critical'),
  young('test/counted', 2_000, 'high', 9_500),
])
const policy = { failOn: 'high', failOnUnknown: 'required' } as const

const run = async (cluster: ClusterBuilder) => {
  const { report } = await runChecks({
    source: sourceOf(cluster).source,
    plan: planChecks([plugin], {
      select: ['test', 'absent'],
      skip: [],
      advisory: ['test/shown', 'absent'],
      settings: {},
    }),
    policy,
    confirm: 'findings',
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    profile: 'pre-deploy',
    runId: 'r',
    signal: new AbortController().signal,
    clock: testClock().clock,
  })
  return report
}

describe('an advisory check', () => {
  it('shows its findings, and the gate passes', async () => {
    expect(await run(aged(9_000))).toMatchObject({
      verdict: 'ok',
      grade: { letter: 'F' },
      gate: { exitCode: 0, reasons: [{ rule: 'advisory', checks: ['test/shown'] }] },
      checks: [
        { id: 'test/counted', required: true },
        { id: 'test/shown', required: false },
      ],
      findings: [{ check: 'test/shown', severity: 'critical', advisory: true }],
    })
  })

  it('does not end the re-check of other findings', async () => {
    const { findings } = await run(aged(10_000))
    expect(findings.find(({ check }) => check === 'test/counted')?.confirmation).toBe('confirmed')
  })

  it('does not let its report pass a gate that requires it', async () => {
    const report = await run(aged(9_000))
    const seen = { partitions: { source: 'leaders', isNeeded: true }, state: 'serving' } as const
    const evidence = { ...report, ...seen, abortedBy: null, nowMs: 0, ageMs: 0, wanted: ['test/shown'] }
    expect(gateOf(evidence, policy).verdict).toBe('inconclusive')
  })
})
