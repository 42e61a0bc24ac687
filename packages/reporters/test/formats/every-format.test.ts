import { deepFreeze, isCounted, standingOf } from '@restate-preflight/core/host'
import { pluginsOf } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { type FormatName, formatNames, formatOf, formats } from '../../src/formats.ts'
import { everyReport, hostileText, large, swapped } from './reports.ts'
import { checkedPlugins } from '../../src/summary/plugin-lines.ts'

const enormous = deepFreeze(large())

describe('the table of formats', () => {
  it('describes each format', () => {
    for (const { description, mediaType } of Object.values(formats)) {
      expect(description).toMatch(/^\S.{10,80}\S$/u)
      expect(mediaType).toMatch(/^[a-z]+\/[a-z0-9.+-]+(?:; version=[\d.]+)?$/u)
    }
  })
})

describe.each(formatNames)('%s', (name) => {
  it.each(everyReport)('ends with a newline and does not change the report: %s', async (_, report) => {
    const before = JSON.stringify(report)
    const reporter = await formatOf(name).load()
    expect(reporter(report)).toMatch(/[^\n]\n$/u)
    expect(JSON.stringify(report)).toBe(before)
  })

  it('removes control characters and changes of text direction', async () => {
    const reporter = await formatOf(name).load()
    const [, report] = everyReport.find(([known]) => known === 'hostile') ?? []
    if (report === undefined) throw new Error('there is a hostile report')
    const text = reporter(report, { verbose: true })
    expect(text).toContain('evil')
    expect(text.replaceAll('\n', '').match(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu)).toBeNull()
    expect(text).not.toContain(hostileText.slice(0, 12))
  })

  it('shows a node by its name and its ID, and never by its ID alone', async () => {
    const reporter = await formatOf(name).load()
    const text = reporter(swapped(), { verbose: true })
    const named = ['n2 (N1', 'n1 (N2', 'n3 (N3']
    if (!summaries.has(name)) expect(text).toContain('n1 (N2) gave no answer')
    const rest = named.reduce((left, label) => left.replaceAll(label, ''), text)
    expect(rest.replaceAll(idsForPrograms, '')).not.toMatch(/\bN\d/)
  })

  it('is limited for 200 nodes and 10,000 findings', async () => {
    const report = enormous
    const reporter = await formatOf(name).load()
    const text = reporter(report)
    // Output for programs is complete. Output for people and services has a limit, and says what was left out.
    if (whole.has(name)) return
    expect(text.length).toBeLessThan(limits[name] ?? 200_000)
    if (!summaries.has(name)) expect(text).toMatch(/[\d,]+ (?:findings?|more|errors?)/u)
  })
})

/** `"id": "N2"`, `node:N2` and `cluster/node/N2`. */
const idsForPrograms = /("|&quot;)N\d(?::\d+)?\1|\bnode[:=/]N\d/gm

const whole: ReadonlySet<string> = new Set(['json', 'pretty'])
const summaries: ReadonlySet<string> = new Set(['prometheus'])
const limits: Readonly<Record<string, number>> = {
  sarif: 10_000_000,
  html: 600_000,
  markdown: 65_536,
  nagios: 4_096,
}

it.each([
  ['junit', '[[ATTACHMENT|/etc/passwd]]'],
  ['nagios', '<a href="http://evil.example">'],
  ['markdown', '[text](/page)'],
  ['html', '<a href="http://evil.example">'],
  ['sarif', '[text](/page)'],
] as const)('%s does not turn %s into a link', async (name, markup) => {
  const report = swapped()
  const findings = report.findings.map((finding) => ({ ...finding, summary: `marked ${markup}` }))
  const text = (await formatOf(name).load())({ ...report, findings })
  expect(text).toContain('marked')
  expect(text).not.toContain(markup)
})

describe('the standing of a finding', () => {
  it.each(everyReport)('is counted if and only if it counts for the verdict: %s', (_, report) => {
    for (const finding of report.findings) expect(standingOf(finding) === 'counted').toBe(isCounted(finding))
  })
})

describe.each(everyReport.filter(([name]) => name !== 'hostile'))('the plugins of %s', (_, report) => {
  const rendered = async (name: FormatName): Promise<string> =>
    (await formatOf(name).load())(report, { width: 200 })

  it('count each check once, and agree with JUnit', async () => {
    const junit = await rendered('junit')
    for (const { name, counts } of pluginsOf(report)) {
      const tests = Object.values<number>({ ...counts }).reduce((sum, count) => sum + count)
      const failures = counts.critical + counts.high + counts.medium + counts.low
      expect(tests).toBe(report.checks.filter(({ plugin }) => plugin === name).length)
      expect(junit).toContain(`<testsuite name="${name}" tests="${tests}" failures="${failures}"`)
    }
  })

  it.each(['pretty', 'markdown', 'html'] as const)('have the same grade and counts in %s', async (format) => {
    const text = (await rendered(format))
      .replaceAll(/\n\n(?=\d)/gu, ' ; ')
      .replaceAll(/<[^>]*>|[\s|*·,]+|\bnone\b/gu, ' ')
      .replaceAll(/ +/gu, ' ')
    for (const { name, grade, parts } of checkedPlugins(report).filter((plugin) => plugin.grade !== null)) {
      const head = format === 'html' ? `grade ${grade} ${name}` : `${name} ${grade}`
      const [, shown = ''] = new RegExp(`${head}((?: \\d+ [a-z]+)+)`, 'u').exec(text) ?? []
      expect(shown.trim()).toBe(parts.filter((part) => /^\d/u.test(part)).join(' '))
      expect(shown).toMatch(/^( \d+ passed)?( \d+ failed)?( \d+ unknown)?$/u)
      expect(shown.includes('failed')).toBe(grade !== 'A')
    }
  })
})

describe.each(['pretty', 'markdown', 'html'] as const)('the first mark of a passed run in %s', (name) => {
  const reports = new Map(everyReport)
  const [healthy, finding] = [reports.get('healthy'), reports.get('node-down')?.findings[0]]
  const waiver = { id: 'w', reason: 'known', owner: null, ticket: null, expiresAt: '2999-01-01T00:00:00Z' }

  it.each([
    ['▲', 'advisory', { advisory: true }],
    ['▲', 'waived', { waiver }],
    ['✓', 'gone on the re-check', { confirmation: 'transient' }],
  ] as const)('is %s if the fault of a service is %s', async (mark, _, standing) => {
    if (healthy === undefined || finding === undefined) throw new Error('there are such reports')
    const findings = [{ ...finding, check: 'services/deployments-answer', ...standing }]
    const text = (await formatOf(name).load())({ ...healthy, findings })
    expect(/[✓▲✗]/u.exec(text)?.[0]).toBe(mark)
  })
})
