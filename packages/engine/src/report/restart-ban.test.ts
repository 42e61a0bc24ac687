import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../test/runs.ts'
import { gateAgain } from './gate-again.ts'
import { findRestartBan, keepBanChecks } from './restart-ban.ts'

const banning = (id: string, per: 'node' | 'cluster', transitional: boolean) =>
  defineCheck({
    id,
    should: 'nodes can restart',
    per,
    facts: { logs: facts.logs },
    transitional,
    messages: { damaged: { summary: 'A value is damaged', keepNodesRunning: true } },
    run: ({ report }) => report('damaged', {}),
  })

/** A cache that differs can be one that lags after a write. */
const lagging = banning('test/lagging', 'node', true)
const damaged = banning('test/damaged', 'cluster', false)

it.each([
  ['a cache that may only lag', [lagging], null],
  ['damage', [damaged], 'Do not restart any node (test/damaged).'],
  ['both', [damaged, lagging], 'Do not restart any node (test/damaged).'],
])('a single read warns of restarts unless the ban may pass: %s', async (_, checks, warning) => {
  const { report } = await run(sourceOf(clusterBuilder()).source, checks, 'off')
  expect(report.cluster.impact.warning ?? null).toBe(warning)
})

it.each([
  ['may pass', lagging],
  ['stays', damaged],
])('a saved report fails the gate for maintenance with a ban that %s', async (_, check) => {
  const { report } = await run(sourceOf(clusterBuilder()).source, [check], 'off')
  const policy = { gate: 'maintenance', failOn: 'never', failOnUnknown: 'never' } as const
  const nowMs = Date.parse(report.run.endedAt)
  // Release 0.2.0 stored this for a ban that may pass.
  const restarts = { answer: 'unknown', forbiddenBy: [], withoutResult: [], searched: [] } as const
  for (const saved of [report, { ...report, restarts }])
    expect(gateAgain(saved, policy, { nowMs }).gate.exitCode).toBe(1)
})

it('does not list the nodes of a finding as damaged keys', async () => {
  const { report } = await run(sourceOf(clusterBuilder()).source, [lagging], 'off')
  expect(findRestartBan(report.findings, [])).toMatchObject({ checks: ['test/lagging'], keys: [] })
})

it('selects only the checks that can forbid a restart', () => {
  expect(keepBanChecks([{ check: alive }, { check: damaged }])).toEqual([{ check: damaged }])
})
