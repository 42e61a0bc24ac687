import { defineCheck, facts, type Severity } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { reportOf } from '../../test/reports.ts'
import { afterRun } from './incidents.ts'
import { noIncidents } from './state.ts'
import { alertBodyOf } from './message.ts'

const finding = (name: string, severity: Severity, warnsEarly?: true) =>
  defineCheck({
    id: `test/${name}`,
    should: 'nothing is wrong',
    severity,
    facts: {},
    messages: {
      found: {
        summary: `The ${name} is slow`,
        details: 'It takes 700 ms.',
        fix: ['Replace it.'],
        ...(warnsEarly && { warnsEarly }),
      },
    },
    run: ({ report }) => report('found', {}),
  })
const disk = finding('disk', 'medium', true)
const passing = defineCheck({
  id: 'test/other',
  should: 'it runs',
  facts: { nodes: facts.nodesConfiguration },
  run: () => {},
})

const run = (checks: readonly (typeof disk)[], profile = 'default', failOn: 'medium' | 'high' = 'high') =>
  reportOf('shop', undefined, undefined, {
    profile,
    plan: {
      planned: [passing, ...checks].map((check) => ({ check, required: false, options: {} })),
      left: [],
    },
    policy: { failOn, failOnUnknown: 'required' },
  })

const runs: Readonly<Record<string, () => Promise<Report>>> = {
  ok: () => run([]),
  weak: () => run([disk]),
  low: () => run([finding('disk', 'low', true)]),
  other: () => run([finding('link', 'medium')]),
  both: () => run([disk, finding('link', 'high')]),
  strict: () => run([disk], 'default', 'medium'),
  audit: () => run([disk], 'audit', 'medium'),
  unread: () => run([{ ...disk, run: ({ unknown }) => unknown('it was not read') }]),
  outage: () => reportOf('shop', clusterBuilder().down('N1')),
}

const play = async (names: string) => {
  let state = noIncidents
  const steps = []
  for (const name of names.split(' ')) {
    const report = (await runs[name]?.()) ?? expect.unreachable()
    const { profile } = report.run
    const next = afterRun(
      state,
      { cluster: 'shop', profile, profiles: ['default', 'audit'], failsSoon: () => false, url: '' },
      report,
    )
    state = next.state
    steps.push(next.alerts.map(({ last }) => last))
  }
  return steps
}

it.each([
  ['weak weak weak ok ok', '- opened - resolved -'],
  ['weak ok weak ok', '- - - -'],
  ['low low other other', '- - - -'],
  ['weak weak unread unread weak ok', '- opened - - - resolved'],
  ['weak weak outage weak ok', '- opened opened resolved resolved'],
  ['both both weak ok', '- opened,opened resolved resolved'],
  ['strict strict strict ok', '- opened - resolved'],
  ['weak weak audit ok', '- opened - resolved'],
  ['audit weak weak', 'opened - -'],
])('the runs "%s" send "%s"', async (names, expected) => {
  const steps = await play(names)
  expect(steps.map((alerts) => alerts.map(({ change }) => change).join() || '-').join(' ')).toBe(expected)
})

it('names the warning with its details and advice, and keeps the profile and the verdict of the run', async () => {
  const alerts = (await play('weak weak')).flat()
  expect(alerts).toMatchObject([
    {
      answer: 'shop: the disk is slow',
      severity: 'medium',
      profile: 'default',
      verdict: 'degraded',
      fix: 'Replace it.',
    },
  ])
  expect(alertBodyOf(alerts, 'slack', 0)).toContain('The disk is slow. It takes 700 ms.')
})
