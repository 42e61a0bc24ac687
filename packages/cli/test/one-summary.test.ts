import { facts, type Snapshot } from '@restate-preflight/core'
import type { AllClustersReport, Report } from '@restate-preflight/engine'
import { allPretty } from '@restate-preflight/reporters'
import { formats } from '@restate-preflight/reporters/formats'
import { clusterBuilder, deployment, handlerOutcomes, outcomes, service } from '@restate-preflight/testkit'
import { simulate } from '@restate-preflight/testkit/simulation'
import { beforeAll, describe, expect, it } from 'vitest'
import { group, scene } from './call-scenes.ts'
import { temporaryFolder } from './folder.ts'
import { runInProcess } from './in-process.ts'
import { recordingOf } from './scenarios.ts'
import { checkSimulated } from './simulated.ts'
import { type Circumstances, crashingRule, deadNodeWaiver, failingRule, reportOn } from './situations.ts'

const { alertContentOf, clusterPage, summaryOf } = await import('@restate-preflight/server')

interface Situation extends Circumstances {
  readonly name: string
  readonly snapshot: () => Snapshot | Promise<Snapshot>
  readonly first: string
  /** The first line on the dashboard, if it has another symbol. */
  readonly served?: string
  /** The lines of the plugins: name, grade and results. */
  readonly plugins: readonly (readonly [string, string | null, string])[]
  /** The number of checks that are listed or counted as having no result. Default 0. */
  readonly unknown?: number
  readonly last: string
  readonly shows?: readonly string[]
  readonly omits?: readonly string[]
  /** What even the shortest outputs say about a gap. */
  readonly gap?: string
  /** The text in the list of `--all`. Default: the first line after the name. */
  readonly row?: string
  /** Default: whether the first line has no tick. */
  readonly needsAttention?: boolean
  readonly isFirstRun?: boolean
}

const shop = () =>
  clusterBuilder()
    .set(facts.deployments, [deployment()])
    .set(facts.services, [service()])
    .set(facts.outcomes, outcomes([handlerOutcomes()]))
const healthy = (): Snapshot => shop().build()
const deadNode = (): Snapshot => recordingOf('node-killed')
const throughOneNode = async (): Promise<Snapshot> => {
  await using cluster = await simulate({ startsAt: new Date('2026-01-01T12:00:00Z') })
  return (await checkSimulated(cluster, { through: ['n1'], reaching: ['n1'] })).recording
}
const withRefusals = (): Snapshot => {
  const refusals = { status: 503, count: 2, requests: 10 }
  const proxy = { node: null, address: 'http://proxy', answered: [0], unanswered: [], error: null, refusals }
  return shop()
    .change(facts.probes, (probes) => ({ ...probes, ingresses: [proxy, ...probes.ingresses] }))
    .build()
}
const stuckCalls = () => scene(group(30, 'retrying', [300, 10]))
const deadNodeAndService = (): Snapshot => {
  const [nodes, services] = [deadNode(), stuckCalls().build()]
  const ofAdminApi = Object.entries(services.facts).filter(
    ([id]) => id.split('.')[0] === facts.services.id.split('.')[0],
  )
  return { ...nodes, facts: { ...nodes.facts, ...Object.fromEntries(ofAdminApi) } }
}
const servicesPass = ['services', 'A', '1 passed'] as const

const situations: readonly Situation[] = [
  {
    name: 'a healthy cluster',
    snapshot: healthy,
    first: '✓ production works',
    plugins: [
      ['provisioning', 'A', '1 passed'],
      ['health', 'A', '1 passed'],
      ['consistency', 'A', '1 passed'],
      servicesPass,
    ],
    last: 'Passed: grade A · exit 0',
  },
  {
    name: 'a dead node',
    snapshot: deadNode,
    first: '✗ production: n3 (N3) does not answer',
    plugins: [
      ['provisioning', null, '1 unknown'],
      ['health', 'D', '1 failed'],
      ['consistency', 'A', '1 passed · without n3 (N3)'],
    ],
    unknown: 1,
    last: 'Failed: grade D · 1 high finding · exit 1',
    shows: ['RP2101'],
  },
  {
    name: 'a waived dead node',
    snapshot: deadNode,
    waivers: [deadNodeWaiver],
    first: '▲ production: n3 (N3) does not answer (waived until 2999-01-01',
    plugins: [['health', 'A', 'its findings are waived']],
    unknown: 1,
    last: 'Passed: grade A for health and consistency · 1 waived · exit 0',
    shows: ['its disk is replaced'],
    needsAttention: false,
  },
  {
    name: 'two unreachable nodes',
    snapshot: throughOneNode,
    first: '✓ production works',
    plugins: [['consistency', 'A', '1 passed · without n3 (N2) and n2 (N3)']],
    last: 'Passed: grade A for provisioning, health and consistency · exit 0',
    shows: ['This machine cannot reach'],
    gap: 'This machine cannot reach n3 (N2), n2 (N3).',
    row: 'works · without n3 (N2), n2 (N3)',
  },
  {
    name: 'a dead cluster',
    snapshot: () => recordingOf('no-contact'),
    first: '? production: no node answers',
    served: '✗ production: no node answers',
    plugins: [['provisioning', null, '1 unknown']],
    unknown: 1,
    last: 'Inconclusive: no check could run · exit 3',
    shows: ['connection refused (ECONNREFUSED) (RP2101)', 'not checked (there is no node to check)'],
  },
  {
    name: 'a failing custom rule',
    snapshot: healthy,
    rule: failingRule,
    first: '✗ production: Cart is public',
    plugins: [servicesPass, ['acme', 'D', '1 failed']],
    last: 'Failed: grade D · 1 high finding · exit 1',
    shows: ['Set ingressPrivate.'],
    omits: ['The service checks found'],
  },
  {
    name: 'an advisory custom rule',
    snapshot: healthy,
    rule: failingRule,
    advisory: ['acme'],
    first: '▲ production: Cart is public',
    plugins: [['acme', 'D', '1 failed']],
    last: 'Passed with grade D: 1 finding is advisory in default · exit 0',
    shows: ['Set ingressPrivate.'],
  },
  {
    name: 'a custom rule that is meant to be low',
    snapshot: healthy,
    rule: failingRule,
    config: { checks: { 'acme/private': 'low' } },
    first: '▲ production works, with findings',
    plugins: [['acme', 'B', '1 failed']],
    last: 'Passed: grade B · 1 low finding · exit 0',
    omits: ['severity: high', 'stayed below'],
    row: 'Cart is public',
  },
  {
    name: 'a crashing custom rule',
    snapshot: healthy,
    rule: crashingRule,
    first: '? production could not be checked completely',
    plugins: [servicesPass, ['acme', null, '1 unknown']],
    unknown: 1,
    last: 'Inconclusive: 1 check could not run · acme/private had no result · exit 3',
    shows: ['no such field'],
    omits: ['of services could not run'],
  },
  {
    name: 'a required rule without the Admin API',
    snapshot: () => recordingOf('healthy'),
    rule: failingRule,
    first: '? production could not be checked completely',
    plugins: [['health', 'A', '1 passed']],
    last: 'Inconclusive: acme/private had no result · exit 3',
    shows: ['--skip acme/private'],
    gap: 'acme/private is required, but ',
  },
  {
    name: 'an unreadable history',
    snapshot: healthy,
    hasBrokenHistory: true,
    first: '▲ production: the history could not be read',
    plugins: [['consistency', null, '1 passed · 1 not checked'], servicesPass],
    last: 'Passed: no grade · the history could not be read · exit 0',
    shows: ['(RP1221). Not checked: consistency/metadata-not-edited.'],
    gap: 'Not checked: consistency/metadata-not-edited.',
  },
  {
    name: 'an empty history',
    snapshot: healthy,
    isFirstRun: true,
    first: '✓ production works',
    plugins: [['consistency', 'A', '1 passed']],
    last: 'Passed: grade A · exit 0',
    shows: ['Nothing was compared, because the history has no earlier run of this cluster.'],
    row: 'works · no earlier run to compare with',
  },
  {
    name: 'a dead node next to an advisory outage',
    snapshot: deadNodeAndService,
    advisory: ['services'],
    first: '✗ production: n3 (N3) does not answer',
    plugins: [],
    unknown: 1,
    last: 'Failed: grade D · 1 high finding · 1 advisory · exit 1',
    gap: 'Also, all calls to Checkout/submit',
  },
  {
    name: 'a failing custom rule next to an advisory outage',
    snapshot: () => stuckCalls().build(),
    rule: failingRule,
    advisory: ['services'],
    first: '✗ production: Cart is public',
    plugins: [],
    last: 'Failed: grade D · 1 high finding · 1 advisory · exit 1',
    gap: 'Also, all calls to Checkout/submit',
  },
  {
    name: 'a failing custom rule next to an outage that counts',
    snapshot: () => stuckCalls().build(),
    rule: failingRule,
    first: '✗ production: all calls to Checkout/submit',
    plugins: [],
    last: 'Failed: grade D · 2 high findings · exit 1',
    omits: ['Also,'],
  },
  {
    name: 'calls of which none has ended',
    snapshot: () => scene(group(12, 'in-step', [20, 10])).build(),
    first: '▲ production: 12 calls are open, and none has ended',
    plugins: [],
    last: 'Passed: grade A · exit 0',
    shows: ['only open calls to check'],
  },
  {
    name: 'refusals that have ended',
    snapshot: withRefusals,
    first: '▲ production: the configured ingress refused 2 of 10 probes with HTTP 503',
    plugins: [['health', 'A', '1 passed']],
    last: 'Passed: grade A · exit 0',
  },
]

/** How to read one format. */
interface Reader {
  readonly text: (report: Report) => Promise<string>
  readonly pluginLine: (name: string, grade: string | null, results: string) => string
  readonly unknown: (text: string) => number
}

const withoutTags = (markup: string): string =>
  markup.replaceAll(/<style>.*?<\/style>|<\/?(?:wbr|span|code)\b[^>]*>/gsu, '').replaceAll(/<[^>]*>/gu, ' ')

const page: Omit<Reader, 'text'> = {
  pluginLine: (name, grade, results) =>
    `${grade === null ? 'no grade ?' : `grade ${grade}`} ${name} ${results.replaceAll(' ·', ',')}`,
  unknown: (text) => text.match(/\w\/[\w-]+ (?:yes|no) RP\d{4}/gu)?.length ?? 0,
}

const readers: Readonly<Record<string, Reader>> = {
  terminal: {
    text: async (report) => (await formats.pretty.load())(report),
    pluginLine: (name, grade, results) =>
      grade === null ? `? ${name} ${results}` : `${name} ${grade} ${results}`,
    unknown: (text) => Number(/(\d+) checks? could not run/u.exec(text)?.[1] ?? 0),
  },
  Markdown: {
    text: async (report) => (await formats.markdown.load())(report).replaceAll(/[\\`*]/gu, ''),
    pluginLine: (name, grade, results) => `${name} | ${grade ?? 'none'} | ${results}`,
    unknown: (text) => text.match(/\w\/[\w-]+ \| RP\d{4}/gu)?.length ?? 0,
  },
  HTML: { ...page, text: async (report) => withoutTags((await formats.html.load())(report)) },
  dashboard: {
    ...page,
    text: async (report) => {
      const cluster = { name: 'production', status: report, report, others: [] }
      const summary = summaryOf(cluster, Infinity, 0)
      return withoutTags(
        clusterPage({ cluster, summary, timeline: null, incidents: null, last: '24h' }).main.markup,
      )
    },
  },
}

const shortOutputs: Readonly<Record<string, Reader['text']>> = {
  '-q': async (report) => (await formats.pretty.load())(report, { problemsOnly: true }),
  'the first annotation': async (report) =>
    decodeURIComponent((await formats.github.load())(report).split('\n')[0] ?? ''),
  'an alert': async (report) => {
    const { answer, effect } = alertContentOf('production', report, [])
    return `${answer} ${effect}`
  },
}

describe.each(situations)('$name', (situation) => {
  const { first, plugins, unknown = 0, last, shows = [], omits = [] } = situation
  let report: Report
  beforeAll(async () => {
    await using folder = await temporaryFolder()
    const history = situation.isFirstRun === true ? { history: folder.file('history.db') } : {}
    report = await reportOn(await situation.snapshot(), { ...situation, ...history })
  })

  it.each(Object.entries(shortOutputs))('has the same answer and gaps in %s', async (_name, read) => {
    const text = (await read(report)).replaceAll(/\s+/gu, ' ')
    expect(text).toContain(first.slice(2))
    if (situation.gap !== undefined) expect(text).toContain(situation.gap)
  })

  it('has no notes about the setup in an alert', () => {
    expect(alertContentOf('production', report, []).effect).not.toMatch(
      /custom check|configuration|compared/u,
    )
  })

  it('has the same answer and gaps with --all', () => {
    const { row = first.replace(/^. production:? /u, ''), needsAttention = !first.startsWith('✓') } =
      situation
    const all = { reports: [report] } as unknown as AllClustersReport
    const [count, line = ''] = allPretty(all).split('\n\n')
    expect(count).toBe(needsAttention ? '1 cluster, 1 needs attention' : '1 cluster, no problems')
    expect(line[0]).toBe(first[0])
    expect(line.replaceAll(/\s+/gu, ' ')).toContain(row)
    expect(allPretty(all, { problemsOnly: true }).includes(line)).toBe(needsAttention || row.includes('·'))
  })

  it.each(Object.entries(readers))('reads the same in the format %s', async (format, reader) => {
    const text = (await reader.text(report)).replaceAll(/\s+/gu, ' ')
    const headline = format === 'dashboard' ? (situation.served ?? first) : first
    for (const part of [headline, ...plugins.map((line) => reader.pluginLine(...line)), ...shows])
      expect(text).toContain(part)
    expect(reader.unknown(text)).toBe(unknown)
    // A check of the dashboard has no exit code.
    expect(text).toContain(format === 'dashboard' ? last.replace(/ · exit \d$/u, '') : last)
    for (const part of [...omits, 'Verdict', 'Gate:', ' of 100']) expect(text).not.toContain(part)
  })
})

it.each(['pretty', 'markdown', 'html'] as const)(
  '-v adds the verdict and the score to %s',
  async (format) => {
    const report = await reportOn(healthy(), { rule: { ...failingRule, severity: 'low' } })
    const reporter = await formats[format].load()
    const part = /degraded, grade B \d\d/u
    expect(reporter(report)).not.toMatch(part)
    expect(reporter(report, { verbose: true })).toMatch(part)
  },
)

it('counts the passed checks of a plugin once in HTML, also if one has a note', async () => {
  const report = await reportOn(healthy(), { rule: { ...failingRule, severity: 'info' } })
  const text = withoutTags((await formats.html.load())(report))
  expect(text.match(/\d+ (?:passed|note)/gu)).toEqual(Array(5).fill('1 passed'))
})

it.each(['junit', 'sarif', 'nagios'] as const)("%s keeps the cluster's own name", async (format) => {
  expect((await formats[format].load())(await reportOn(healthy()))).toContain('test works')
})

it('does not give a saved snapshot the name of the configured cluster', async () => {
  const config = { clusters: { production: { addresses: ['http://127.0.0.1:9'] } } }
  expect((await runInProcess('check', { from: healthy(), config })).screen).toMatch(/^✓ test works/u)
})

it.each(['check --skip services', 'check -q --skip services', 'check -q health'])(
  '`%s` has no caveat about what the user has left out',
  async (line) => {
    const { screen } = await runInProcess(line, { from: recordingOf('healthy-with-services') })
    expect(screen).toMatch(/^✓ shop works/u)
    expect(screen).not.toContain('Not checked')
  },
)

it('does not blame the last of several problems for all consequences', async () => {
  const { screen } = await runInProcess('check -q', { from: deadNodeAndService() })
  expect(screen.replaceAll(/\s+/gu, ' ')).toMatch(/these problems/iu)
})
