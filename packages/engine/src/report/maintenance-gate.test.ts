import { type Check, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { runChecks } from '../run/run.ts'
import { planChecks } from '../select/plan.ts'
import { recordedSource } from '../source.ts'
import type { Waiver } from '../waive/waiver.ts'
import { gateAgain } from './gate-again.ts'

const base = { should: 'it holds', severity: 'low', settleMs: 0, facts: { logs: facts.logs } } as const
const messages = { damaged: { summary: 'A value is damaged', keepNodesRunning: true } } as const
const cause = defineCheck({ ...base, id: 'acme/cause', run: ({ report }) => report('Something is off') })
const sound = defineCheck({ ...base, id: 'acme/ban', messages, run: () => undefined })
const ban = defineCheck({ ...base, id: 'acme/ban', messages, run: ({ report }) => report('damaged', {}) })
const throwing = { ...sound, run: () => JSON.parse('') as unknown }
const consequence = defineCheck({
  ...base,
  id: 'acme/ban',
  messages,
  run: ({ report, target }) => report('damaged', {}, { follows: [{ check: cause.id, target }] }),
})

const waive = (check: string): Waiver => ({
  id: check,
  check,
  message: null,
  key: null,
  targets: null,
  reason: 'known',
  owner: null,
  ticket: null,
  createdAt: null,
  maxMagnitude: null,
  severity: null,
  cluster: null,
  expiresAt: '2999-01-01T00:00:00Z',
})

const policy = { gate: 'maintenance', failOn: 'critical', failOnUnknown: 'required' } as const

/** Only `acme/cause` is selected. */
const plan = (guard: Check, skip: readonly string[] = []) =>
  planChecks([definePlugin('acme', [cause, guard])], {
    select: [cause.id],
    skip,
    settings: {},
  })

const run = async (guard: Check, { waived = [], skip = [], gate = 'maintenance' }: Use = {}) => {
  const { report } = await runChecks({
    source: recordedSource(clusterBuilder().build()),
    plan: plan(guard, skip),
    policy: { ...policy, gate },
    waivers: { file: 'waivers.yaml', waivers: waived.map(waive) },
    confirm: 'findings',
    tool: { name: 'test', version: '0.0.0', plugins: [] },
    profile: gate,
    runId: 'run',
    signal: new AbortController().signal,
  })
  return report
}

interface Use {
  readonly waived?: readonly string[]
  readonly skip?: readonly string[]
  readonly gate?: 'maintenance' | 'pre-deploy'
}

it.each<[string, number, string, Check, Use]>([
  ['no ban', 0, 'none', sound, {}],
  ['a ban of any severity', 1, 'ban', ban, {}],
  ['a ban next to a waived finding', 1, 'ban', ban, { waived: [cause.id] }],
  ['a waived ban', 0, 'ban', ban, { waived: [ban.id] }],
  ['a ban whose cause alone is waived', 1, 'ban', consequence, { waived: [cause.id] }],
  ['a ban that is waived with its cause', 0, 'ban', consequence, { waived: [cause.id, ban.id] }],
  ['a check for bans that throws', 3, 'unknown', throwing, {}],
  ['such a check that is skipped', 0, 'unknown', throwing, { skip: [ban.id] }],
  ['such a check that is optional', 0, 'none', { ...throwing, required: false }, {}],
])(
  'with %s, maintenance exits with %i, also on its saved report',
  async (_, exitCode, answer, guard, use) => {
    const report = await run(guard, use)
    expect([report.gate.exitCode, report.restarts?.answer]).toEqual([exitCode, answer])
    const options = { nowMs: Date.parse(report.run.endedAt), plan: plan(guard, use.skip) }
    expect(gateAgain(report, policy, options).gate.exitCode).toBe(exitCode)
  },
)

it('does not pass on the report of a run that has not looked for a ban', async () => {
  const report = await run(ban, { gate: 'pre-deploy' })
  const { gate } = gateAgain(report, policy, { nowMs: Date.parse(report.run.endedAt), plan: plan(ban) })
  expect([report.gate.exitCode, gate.exitCode]).toEqual([0, 3])
  expect(gate.reasons).toMatchObject([{ rule: 'bans-ruled-out', checks: [ban.id] }])
})
