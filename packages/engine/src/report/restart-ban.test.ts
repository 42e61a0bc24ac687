import { defineCheck, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { alive, run, sourceOf } from '../../test/runs.ts'
import { gateAgain } from './gate-again.ts'
import { findRestartBan, guardsAmong } from './restart-ban.ts'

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
  ['may pass', lagging, 0],
  ['stays', damaged, 1],
])(
  'a saved report passes the gate for maintenance only if its ban may pass: it %s',
  async (_, check, exitCode) => {
    const { report } = await run(sourceOf(clusterBuilder()).source, [check], 'off')
    const policy = { gate: 'maintenance', failOn: 'never', failOnUnknown: 'never' } as const
    expect(gateAgain(report, policy, { nowMs: Date.parse(report.run.endedAt) }).gate.exitCode).toBe(exitCode)
  },
)

it('does not list the nodes of a finding as damaged keys', async () => {
  const { report } = await run(sourceOf(clusterBuilder()).source, [lagging], 'off')
  expect(findRestartBan(report.findings, [])).toMatchObject({ checks: ['test/lagging'], keys: [] })
})

it('selects only the checks that can forbid a restart', () => {
  expect(guardsAmong([{ check: alive }, { check: damaged }])).toEqual([{ check: damaged }])
})
