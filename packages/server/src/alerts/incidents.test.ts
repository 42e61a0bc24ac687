import { readFileSync } from 'node:fs'
import type { Report } from '@restate-preflight/engine'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { failing, reportOf, waiverOf } from '../../test/reports.ts'
import type { Alert } from './alert.ts'
import { afterRun } from './incidents.ts'
import { alertStateIn, noIncidents, type WatchedSchedule } from './state.ts'
import { onlyProfiles, whenOutdated } from './without-run.ts'
import { alertBodyOf } from './message.ts'

const shop: WatchedSchedule = {
  cluster: 'shop',
  profile: 'default',
  failsSoon: () => true,
  profiles: ['default', 'audit'],
  url: 'http://preflight',
}

/** Only n1 and n2 lead partitions. */
const down = (...nodes: readonly string[]): ClusterBuilder =>
  nodes.reduce((cluster, node) => cluster.down(node), clusterBuilder({ nodes: 5, partitions: 2 }))

const seen = (cluster: ClusterBuilder, ...waived: readonly string[]): Promise<Report> =>
  reportOf('shop', cluster, undefined, { waivers: { file: 'waivers.yaml', waivers: waived.map(waiverOf) } })

const audited = (cluster: ClusterBuilder): Promise<Report> =>
  reportOf('shop', cluster, undefined, { profile: 'audit' })

const since = (checkedAt: string) => ({ checkedAt, now: new Date().toISOString(), maxAgeMs: 60_000 })

/** The alerts after each report. The state is stored as JSON in between. */
const playFor = async (watched: WatchedSchedule, reports: readonly Promise<Report>[]) => {
  let state = noIncidents
  const steps = (await Promise.all(reports)).map((report): readonly Alert[] => {
    const next = afterRun(state, { ...watched, profile: report.run.profile }, report)
    state = alertStateIn(JSON.parse(JSON.stringify(next.state))) ?? expect.unreachable()
    return next.alerts.map(({ last }) => last)
  })
  return {
    state,
    alerts: steps.flat(),
    changes: steps.map((alerts) => alerts.map(({ change }) => change).join() || '-').join(' '),
  }
}

const play = (...reports: readonly Promise<Report>[]) => playFor(shop, reports)

/** No schedule runs within minutes. */
const playRare = (...reports: readonly Promise<Report>[]) => playFor({ ...shop, failsSoon: null }, reports)

/** These runs have a single check, so they do not show that the cluster works. */
const passed = 'shop: 1 test check passed'

describe('an incident', () => {
  it.each<[string, readonly (readonly string[])[], string]>([
    ['is not opened by a node that only restarts', [['N5'], [], ['N5'], []], '- - - -'],
    ['is opened by the second check, once', [['N5'], ['N5'], ['N5'], []], '- opened - resolved'],
    ['is opened at once if calls are affected', [['N1'], ['N1']], 'opened -'],
    [
      'gets worse at once if calls are affected',
      [['N5'], ['N5'], ['N5', 'N1'], ['N5', 'N1']],
      '- opened worse -',
    ],
    [
      'gets worse if more partitions stall, and better if fewer do',
      [['N1'], ['N1', 'N2'], ['N1']],
      'opened worse better',
    ],
    [
      'gets worse with a second node',
      [['N5'], ['N5'], ['N5', 'N4'], ['N5', 'N4'], ['N4'], ['N4']],
      '- opened - worse - better',
    ],
    [
      'does not change if a second node only restarts',
      [['N5'], ['N5'], ['N5', 'N4'], ['N5']],
      '- opened - -',
    ],
    [
      'ends if another node takes the place of its own',
      [['N5'], ['N5'], ['N4'], ['N4']],
      '- opened resolved opened',
    ],
    [
      'is neither worse nor better if only one of its nodes is replaced',
      [
        ['N5', 'N4'],
        ['N5', 'N4'],
        ['N5', 'N3'],
        ['N5', 'N3'],
      ],
      '- opened - changed',
    ],
  ])('%s', async (_, rounds, expected) => {
    expect((await play(...rounds.map((nodes) => seen(down(...nodes))))).changes).toBe(expected)
  })

  it('is opened at once by a change, which the next check no longer shows', async () => {
    expect((await play(reportOf('shop', clusterBuilder(), failing()))).changes).toBe('opened')
  })

  it('keeps its key and start, and has a severity and an ID for each change', async () => {
    const reports = [['N5'], ['N5'], ['N5', 'N1'], [], ['N1']].map((nodes) => seen(down(...nodes)))
    const { alerts } = await play(...reports)
    const { incident } = alerts[0] ?? expect.unreachable()
    const since = (await reports[0])?.run.endedAt
    expect(alerts.slice(0, 3)).toMatchObject([
      { id: `${incident}-1`, since, status: 'firing', severity: 'high', previousSeverity: null },
      { id: `${incident}-2`, since, status: 'firing', severity: 'critical', previousSeverity: 'high' },
      { id: `${incident}-3`, since, status: 'resolved', answer: passed, fix: null },
    ])
    expect(alerts[3]?.incident).not.toBe(incident)
    expect((await play(...reports)).alerts).toEqual(alerts)
  })

  it('names the new problem first when it gets worse', async () => {
    const { alerts } = await play(
      ...[['N1'], ['N1', 'N5'], ['N1', 'N5']].map((nodes) => seen(down(...nodes))),
    )
    expect(alerts[1]?.answer).toMatch(/^shop: [^;]*n5 \(N5\).*; as before, .* stalled/)
  })

  it('names its worst problem when it is resolved', async () => {
    const { alerts } = await play(...[['N1'], ['N1', 'N2'], ['N1'], []].map((nodes) => seen(down(...nodes))))
    const [, worst, , resolved = expect.unreachable()] = alerts
    expect(resolved).toMatchObject({ answer: passed, problem: worst?.answer })
    expect(alertBodyOf([resolved], 'slack', 0)).toContain(`*Resolved: ${worst?.answer}*\\nNow: ${passed}`)
    expect(JSON.parse(alertBodyOf([resolved], 'alertmanager', 0))).toMatchObject([
      { annotations: { summary: worst?.answer } },
    ])
  })

  it('is waived, not recovered, and goes on until the problem is gone', async () => {
    const n5 = down('N5')
    const { changes, alerts } = await play(
      seen(n5),
      seen(n5),
      seen(n5, 'N5'),
      seen(n5, 'N5'),
      seen(n5),
      seen(n5),
      seen(n5, 'N5'),
      seen(down(), 'N5'),
    )
    expect(changes).toBe('- opened waived - - worse waived resolved')
    expect(alerts.map(({ endedAt }) => endedAt)).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
      alerts[4]?.changedAt,
    ])
    expect(alerts[1]).toMatchObject({
      status: 'resolved',
      answer: 'shop: n5 (N5) does not answer (waived by ops until 2999-01-01 00:00:00 UTC)',
      waivers: [{ id: 'repair', owner: 'ops', reason: 'its disk is replaced' }],
    })
  })

  it('that is waived is not continued by another problem', async () => {
    const [n5, both] = [down('N5'), down('N4', 'N5')]
    const { changes } = await play(seen(n5), seen(n5), seen(n5, 'N5'), seen(both, 'N5'), seen(both, 'N5'))
    expect(changes).toBe('- opened waived - opened')
  })

  it('stays firing if a waiver covers only a part of it', async () => {
    const both = down('N4', 'N5')
    const { alerts } = await play(seen(both), seen(both), seen(both, 'N5'))
    expect(alerts[1]).toMatchObject({ status: 'firing', change: 'waived', waivers: [{ owner: 'ops' }] })
  })

  it('gets worse, not better, when nothing is known any more', async () => {
    const { state } = await play(seen(down('N1')))
    const checkedAt = state.checkedAt ?? ''
    const outdated = whenOutdated(state, shop, since(checkedAt))
    expect(outdated.alerts).toMatchObject([
      { last: { change: 'worse', severity: 'critical', verdict: 'inconclusive' } },
    ])
    expect(whenOutdated(outdated.state, shop, since(checkedAt)).alerts).toEqual([])
  })

  it('is not opened as outdated if another process has checked the cluster since', async () => {
    const { state } = await play(seen(down()))
    expect(whenOutdated(state, shop, since('2020-01-01T00:00:00.000Z')).alerts).toEqual([])
  })

  it('is continued from the state that version 1 has stored', async () => {
    const file = new URL('../../../../e2e/fixtures/releases/version-1/alert-state.json', import.meta.url)
    const state = alertStateIn(JSON.parse(readFileSync(file, 'utf8'))) ?? expect.unreachable()
    expect(afterRun(state, shop, await seen(down())).alerts).toMatchObject([
      { last: { id: '88a4a1cf932be49a-5', change: 'resolved' }, peak: 'critical' },
    ])
  })

  it('is closed if its schedule is removed', async () => {
    const { state } = await play(seen(down('N1')))
    expect(onlyProfiles(state, ['default'], new Date().toISOString()).state).toEqual(state)
    expect(onlyProfiles(state, ['audit'], new Date().toISOString())).toMatchObject({
      state: { incidents: [] },
      alerts: [{ last: { status: 'resolved', change: 'unwatched' } }],
    })
  })
})

describe('a slower schedule', () => {
  it('leaves outages and known problems to the most frequent one', async () => {
    const n5 = down('N5')
    expect(
      (await play(audited(down('N1')), seen(n5), audited(n5), seen(n5), audited(n5), audited(n5))).changes,
    ).toBe('- - - opened - -')
  })

  it('opens an incident that the most frequent one continues', async () => {
    const n5 = down('N5')
    const { changes, alerts } = await playRare(
      audited(n5),
      audited(n5),
      seen(n5),
      seen(n5),
      seen(down('N5', 'N1')),
      audited(n5),
      seen(down()),
    )
    expect(changes).toBe('opened - - - worse - resolved')
    expect(new Set(alerts.map(({ incident, profile }) => `${incident} ${profile}`)).size).toBe(1)
  })

  it('keeps an incident with further problems, and the most frequent one opens none', async () => {
    const [both, n5] = [down('N4', 'N5'), down('N5')]
    expect((await playRare(audited(both), audited(both), seen(n5), seen(n5), audited(down()))).changes).toBe(
      'opened - - - resolved',
    )
  })

  it('keeps an outage that it reported while it was the most frequent one', async () => {
    const { state } = await play(seen(down('N1')))
    expect(
      afterRun(state, { ...shop, profiles: ['quick', 'default'] }, await seen(down('N1'))).alerts,
    ).toEqual([])
  })

  it('sends nothing about a node that restarts during its run', async () => {
    expect((await play(audited(down('N5')), seen(down()), audited(down()))).changes).toBe('- - -')
  })

  it.each([
    ['is continued by one that sees its problem', down('N1'), []],
    ['is closed if no other one does', down(), ['unwatched']],
  ])('has an incident that %s, when it is removed', async (_, cluster, expected) => {
    const { state } = await play(seen(down('N1')))
    const { alerts } = afterRun(
      state,
      { ...shop, profile: 'audit', profiles: ['audit'] },
      await audited(cluster),
    )
    expect(alerts.map(({ last }) => last.change)).toEqual(expected)
  })

  it('has an incident of its own, which the most frequent one does not end', async () => {
    const changed = reportOf('shop', clusterBuilder(), failing(), { profile: 'audit' })
    expect((await play(changed, seen(down()), audited(down()))).changes).toBe('opened - resolved')
  })
})
