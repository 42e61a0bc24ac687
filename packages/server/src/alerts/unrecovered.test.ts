import type { Report } from '@restate-preflight/engine'
import { type Call, readAt } from '@restate-preflight/testkit/traffic'
import { describe, expect, it } from 'vitest'
import { failing, reportOf } from '../../test/reports.ts'
import { afterRun } from './incidents.ts'
import { alertStateIn, noIncidents } from './state.ts'
import { alertBodyOf } from './message.ts'

const hour = 3_600
const watched = { cluster: 'shop', profile: 'default', profiles: ['default'], failsSoon: null, url: '' }

/** A call every 10 s between two hours. The release is at hour 0. */
const calls = (from: number, to: number, takes: number): readonly Call[] =>
  Array.from({ length: ((to - from) * hour) / 10 }, (_, index) => ({ at: from * hour + index * 10, takes }))

/** Its gate fails during an outage. */
const reportAt = async (all: readonly Call[], hours: number): Promise<Report> => {
  const report = await reportOf('shop', undefined, undefined, {
    source: { live: false, collect: async () => readAt(all, hours * hour) },
  })
  const scope = report.scope && { ...report.scope, services: { status: 'examined' as const } }
  return { ...report, scope, gate: { ...report.gate, passed: report.cluster.impact.problem === null } }
}

it.each([
  ['stay slow', calls(1, 30, 8), /Closed: .*Now: shop: the outage of .* have become usual/],
  ['are no longer retained', [], /Closed: .*Now: shop: the outage of .* no recent call/],
  ['recover', calls(1, 30, 1), /Resolved: .*Now: shop: 1 test check passed/],
])('ends the incident of slow calls that %s with the true reason', async (_, later, text) => {
  const all = [...calls(-1, 0, 1), ...calls(0, 1, 8), ...later]
  const { state } = afterRun(noIncidents, watched, await reportAt(all, 0.5))
  const stored = alertStateIn(JSON.parse(JSON.stringify(state))) ?? expect.unreachable()
  const { alerts } = afterRun(stored, watched, await reportAt(all, 30))
  expect(
    alertBodyOf(
      alerts.map(({ last }) => last),
      'slack',
      0,
    ),
  ).toMatch(text)
})

it('does not say that a service works when the last call of its stopped loop is gone', async () => {
  const [healthy, { gate, verdict, findings }] = [await reportOf('shop'), await reportOf('shop', failing())]
  const loop = {
    canExpire: true as const,
    summary: 'The loop Cycle/tick has stopped',
  }
  const stopped = {
    ...healthy,
    verdict,
    gate: { ...gate, reasons: [] },
    findings: findings.map((one) => ({ ...one, ...loop })),
  }
  const { alerts } = afterRun(afterRun(noIncidents, watched, stopped).state, watched, healthy)
  expect(alerts.map(({ last }) => last.answer)).toEqual([
    'shop: "The loop Cycle/tick has stopped" is no longer reported',
  ])
})

it('does not call a change resolved because the next check no longer sees it', async () => {
  const [healthy, { gate, verdict, findings }] = [await reportOf('shop'), await reportOf('shop', failing())]
  const change = { isEvent: true as const, summary: 'Payments has become public' }
  const changed = {
    ...healthy,
    verdict,
    gate: { ...gate, reasons: [] },
    findings: findings.map((one) => ({ ...one, ...change })),
  }
  const { state } = afterRun(noIncidents, watched, changed)
  const stored = alertStateIn(JSON.parse(JSON.stringify(state))) ?? expect.unreachable()
  const alerts = afterRun(stored, watched, healthy).alerts.map(({ last }) => last)
  expect(alertBodyOf(alerts, 'slack', 0)).toMatch(/Closed: .*is no longer reported.*may still be in effect/)
})

it('sends nothing while the calls cannot be read, and counts no relapse', async () => {
  const all = [...calls(-1, 0, 1), ...calls(0, 1, 8), ...calls(1, 30, 1)]
  const [broken, repaired] = [await reportAt(all, 0.5), await reportAt(all, 30)]
  const unread: Report = {
    ...repaired,
    verdict: 'inconclusive',
    gate: broken.gate,
    scope: broken.scope && { ...broken.scope, services: { status: 'examined', isInDoubt: true } },
  }
  let state = noIncidents
  const changes = [broken, unread, broken, unread, unread, unread, repaired].map((report) => {
    const next = afterRun(state, { ...watched, failsSoon: () => true }, { ...report, run: broken.run })
    state = next.state
    return next.alerts.map(({ last }) => last.change).join() || '-'
  })
  expect(changes.join(' ')).toBe('opened - - - - - resolved')
})

describe('an outage that began seconds before the end of a check', () => {
  const failingSince = async (seconds: number): Promise<Report> => {
    const failed = Array.from({ length: 4 * seconds }, (_, index) => ({
      at: hour - seconds + index / 4,
      takes: 0.01,
      error: 'TypeError: no cart',
    }))
    return reportAt([...calls(-1, 0.99, 0.01), ...failed], 1)
  }

  it('waits for the next check, if that is soon', async () => {
    const soon = { ...watched, failsSoon: () => true }
    const { state, alerts } = afterRun(noIncidents, soon, await failingSince(4))
    expect(alerts).toEqual([])
    expect(afterRun(state, soon, await failingSince(20)).alerts).toMatchObject([
      { last: { severity: 'critical' } },
    ])
  })

  it('is otherwise sent with its error and a step', async () => {
    expect(afterRun(noIncidents, watched, await failingSince(4)).alerts).toMatchObject([
      {
        last: {
          effect: expect.stringContaining('TypeError: no cart'),
          fix: expect.stringContaining('restate-preflight calls '),
        },
      },
    ])
  })
})
