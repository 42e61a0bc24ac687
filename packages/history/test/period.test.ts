import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { planChecks, recordedSource, runChecks } from '@restate-preflight/engine'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, onTestFinished } from 'vitest'
import { comparePeriod, listAuditChanges, openHistory } from '../src/index.ts'
import { minute, readSeries } from './runs.ts'

const day = (count: number) => minute(count * 24 * 60)

const health = definePlugin('health', [
  defineCheck({
    id: 'health/alive',
    should: 'every node answers',
    severity: 'high',
    per: 'node',
    facts: { ident: facts.ident },
    absence: { judged: ['ident'] },
    run({ look, target, report }) {
      if (look('ident').status === 'unavailable') report(`Node ${target.id} is silent`)
    },
  }),
  defineCheck({
    id: 'health/named',
    should: 'the name is good',
    severity: 'high',
    facts: { nodes: facts.nodesConfiguration },
    run: ({ facts: { nodes }, report }) => void (nodes.clusterName === 'bad' && report('The name is bad')),
  }),
  defineCheck({
    id: 'health/name-kept',
    should: 'the name stays',
    facts: { nodes: facts.nodesConfiguration },
    run({ facts: { nodes }, previous, report }) {
      if (previous('nodes')?.clusterName !== 'public' && nodes.clusterName === 'public')
        report('It has become public')
    },
  }),
])

const named = (clusterName: string) =>
  clusterBuilder().change(facts.nodesConfiguration, (value) => ({ ...value, clusterName }))

const createHistory = async (content?: Uint8Array) => {
  const folder = await mkdtempDisposable(join(tmpdir(), 'history-'))
  const file = join(folder.path, 'history.db')
  if (content !== undefined) writeFileSync(file, content)
  const history = await openHistory(file, { now: () => Date.UTC(2100) })
  onTestFinished(async () => {
    await history[Symbol.asyncDispose]()
    await folder.remove()
  })
  const first = async () => (await history.clusters())[0] ?? expect.unreachable()
  const record = async (at: number, cluster: ClusterBuilder, profile = 'audit', select: string[] = []) => {
    const time = new Date(at).toISOString()
    const snapshot = { ...cluster.build(), takenAt: time, endedAt: time }
    const [known] = await history.clusters()
    const earlier = known && (await history.latest(known.id))
    const result = await runChecks({
      source: recordedSource(earlier ? withEarlierSnapshot(snapshot, earlier) : snapshot),
      plan: planChecks([health], { select, skip: [], settings: {} }),
      policy: { failOn: 'high', failOnUnknown: 'required' },
      confirm: 'off',
      tool: { name: 'test', version: '0.0.0', plugins: [] },
      profile,
      cluster: 'staging',
      runId: randomUUID(),
      signal: new AbortController().signal,
    })
    return history.record({ ...result, recording: snapshot })
  }
  const sumUp = async (from: number, now: number) => {
    const diff = await comparePeriod(history, await first(), from, now)
    const findings = diff.lines.flatMap(({ kind, outcome, text }) =>
      kind === 'finding' ? `${outcome}: ${text}` : [],
    )
    return { ...diff, findings, grades: [diff.before.grade, diff.after.grade] }
  }
  return { history, first, record, sumUp }
}

it('has the release and the outage of the audits of 0.2.0, although a plain check came last', async () => {
  const frozen = new URL('../../../e2e/fixtures/releases/4ebb749b/history.db.gz', import.meta.url)
  const { first, sumUp } = await createHistory(gunzipSync(readFileSync(frozen)))
  const { lastRunAt } = await first()
  const { outages = [], lines, cluster, before, after } = await sumUp(lastRunAt - 7 * 86_400_000, lastRunAt)
  expect(cluster).toBe('production')
  expect(before.name).not.toBe(after.name)
  expect(outages.map(({ value }) => value).join()).toContain('Cart')
  expect(lines.filter(({ kind }) => kind === 'release')).toMatchObject([{ text: /of Cart was registered/ }])
})

it('mentions a night that has failed', async () => {
  const { record, sumUp } = await createHistory()
  for (const night of [0, 1, 2, 3]) await record(day(night), named(night === 2 ? 'bad' : 'good'))
  expect(await sumUp(day(0.5), day(3.5))).toMatchObject({
    findings: ['resolved: The name is bad (seen on 2026-01-07 12:00 UTC)'],
    grades: ['A', 'A'],
    period: { isWatched: true, unwatched: [] },
  })
})

it('shows which nights are missing, and whether all are', async () => {
  const { record, sumUp } = await createHistory()
  for (const night of [0, 1, 2, 3, 6, 7]) await record(day(night), clusterBuilder())
  const span = (since: number, until: number) => ({
    since: new Date(day(since)).toISOString(),
    until: new Date(day(until)).toISOString(),
  })
  expect((await sumUp(day(-3), day(10))).period?.unwatched).toEqual([span(-3, 0), span(3, 6), span(7, 10)])
  expect((await sumUp(day(12), day(19))).period).toMatchObject({
    isWatched: false,
    unwatched: [span(12, 19)],
  })
})

it.each(['audit', 'default'])(
  'takes no grade and no end from a partial run of the profile %s',
  async (profile) => {
    const { history, record, sumUp } = await createHistory()
    await record(day(0), clusterBuilder().down('N3'))
    await record(day(1), clusterBuilder().down('N3'))
    expect(
      (await record(day(1.5), clusterBuilder().down('N3'), profile, ['health/named'])).grade.letter,
    ).toBe('A')
    expect(await sumUp(day(0), day(2))).toMatchObject({ findings: [], grades: ['D', 'D'] })
    expect(
      await readSeries(history, (await history.clusters())[0]?.id ?? 0, {
        metric: 'grade',
        subject: null,
        from: 0,
      }),
    ).toHaveLength(2)
  },
)

it('ends a finding in a partial run that has looked for it', async () => {
  const { record, sumUp } = await createHistory()
  await record(day(0), named('bad'))
  await record(day(1), named('good'), 'default', ['health/named'])
  expect((await sumUp(day(0), day(1))).findings).toEqual(['resolved: The name is bad'])
})

it('does not call a change resolved because the next run no longer sees it', async () => {
  const { history, record, sumUp } = await createHistory()
  const first = await record(day(0), named('private'))
  const second = await record(day(1), named('public'))
  const third = await record(day(2), named('public'))
  expect(await listAuditChanges(history, first, second)).toContainEqual({
    kind: 'new',
    text: 'It has become public',
  })
  expect(await listAuditChanges(history, second, third)).toEqual([])
  expect((await sumUp(day(0), day(2))).findings).toEqual([
    'new: It has become public (seen on 2026-01-06 12:00 UTC)',
  ])
})

it('covers the days whose reports have expired', async () => {
  const { record, sumUp } = await createHistory()
  const started = (generation: number) =>
    clusterBuilder().change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation } }), 'N2')
  for (let night = 0; night < 20; night++)
    await record(day(night), night === 1 ? named('bad') : started(night < 2 ? 1 : 2))
  const { findings, lines } = await sumUp(day(0), day(19))
  expect(findings).toEqual(['resolved: The name is bad (seen on 2026-01-06 12:00 UTC)'])
  expect(lines.map(({ text }) => text)).toContain('n2 (N2) restarted')
})
