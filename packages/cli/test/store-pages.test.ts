import { type Check, defineCheck, facts } from '@restate-preflight/core'
import { htmlReport } from '@restate-preflight/reporters/page'
import { clusterBuilder, memberReads } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { judge } from './judge.ts'
import { recordingOf } from './scenarios.ts'

const { clusterPage, storePage, summaryOf } = await import('@restate-preflight/server')

const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
const tagged = plugins.flatMap(({ checks }) => checks).filter(({ tags }) => tags.includes('metadata'))

/** The tones of the store's page, the dashboard's row and the report's section, if a check with these properties has a finding. */
const tonesWith = async ({ id, tags, severity }: Pick<Check, 'id' | 'tags' | 'severity'>) => {
  const check = defineCheck({
    id,
    tags,
    severity,
    should: 'it works',
    settleMs: 0,
    facts: { reads: facts.memberReads },
    run: ({ report }) => report('It is broken'),
  })
  const report = await judge(clusterBuilder().set(facts.memberReads, memberReads()).build(), {
    select: [id],
    plugins: plugins.slice(0, 1).map((plugin) => ({ ...plugin, checks: [check] })),
  })
  const cluster = { name: 'shop', status: report, report, others: [] }
  const summary = summaryOf(cluster, 60_000, Date.parse(report.run.endedAt))
  const dashboard = clusterPage({ cluster, summary, timeline: null, incidents: null, last: '24h' })
  const [section = ''] = /<section id="metadata".*?<\/section>/s.exec(htmlReport(report, {})) ?? []
  expect(section).toContain('Measured by each node')
  return [
    storePage({ report, summary, past: null, periodMs: 1 }).tone,
    /<dt><span class="(\w+)">.{0,80} metadata</.exec(dashboard.main.markup)?.[1],
    [...new Set([...section.matchAll(/<p>\s*<span class="(\w+)"/g)].map(([, tone]) => tone))].join(),
  ]
}

it.each([...tagged, { id: 'acme/store', tags: ['metadata'], severity: 'high' } as const])(
  'shows the store in the tone of a finding of $id',
  async (check) => {
    const tone = { info: 'good', low: 'warning', medium: 'warning', high: 'bad', critical: 'bad' }[
      check.severity
    ]
    expect(await tonesWith(check)).toEqual([tone, tone, tone])
  },
)

it('keeps the store green during a finding about something else', async () => {
  expect(await tonesWith({ id: 'acme/team-members', tags: [], severity: 'critical' })).toEqual([
    'good',
    'good',
    'good',
  ])
})

it('advises to start a member that is down, and not to add more', async () => {
  const report = await judge(recordingOf('node-killed'))
  const summary = summaryOf({ name: 'shop', status: report, report, others: [] }, Infinity, 0)
  const { markup } = storePage({ report, summary, past: null, periodMs: 1 }).main
  expect(markup).toMatch(/Cause: n3 \(N3\) does not answer.*Start /su)
  expect(markup).not.toContain('Run at least three nodes')
})
