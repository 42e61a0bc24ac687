import { readdirSync, readFileSync } from 'node:fs'
import { defineCheck, definePlugin, facts, valueOf } from '@restate-preflight/core'
import { parseRecording } from '@restate-preflight/core/host'
import { planChecks, recordedSource, systemClock } from '@restate-preflight/engine'
import { canI } from '@restate-preflight/maintenance'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { onSameCluster } from '../src/advice/same-cluster.ts'
import { judge, statusOf } from './judge.ts'

const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
const { canIPretty } = await import('@restate-preflight/maintenance')
const { pretty, statusPretty } = await import('@restate-preflight/reporters')

/**
 * The output for recorded real clusters. After a deliberate change, run `npm run golden` and review the diff of
 * test/screens line by line.
 */
const folder = new URL('./recorded/', import.meta.url)
/** The recordings of containers give the same output with other addresses. */
const scenarios = readdirSync(folder)
  .filter((name) => /^(?!containers-).*(?<!\.expected)\.json$/.test(name))
  .map((name) => name.replace(/\.json$/, ''))

const recording = (scenario: string) =>
  parseRecording(readFileSync(new URL(`${scenario}.json`, folder), 'utf8'), scenario)

/** The answer to `can-i stop n2`; null if the recorded cluster has no such node. */
const answerOf = async (scenario: string) => {
  const snapshot = recording(scenario)
  if (valueOf(snapshot, facts.nodesConfiguration)?.nodes.every(({ name }) => name !== 'n2')) return null
  const { report } = await canI({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: recordedSource(snapshot),
    checks: planChecks(plugins, { select: [], skip: [], settings: {} }).planned,
    step: 'stop',
    nodes: { names: ['n2'] },
    signal: new AbortController().signal,
    clock: { ...systemClock, random: () => 0 },
  })
  return report
}

/** With commands as in the output of the CLI without flags. */
const copied = <Report extends object>(report: Report): Report =>
  onSameCluster(report, {}, { addresses: ['http://localhost:5122'], addressMap: {}, tls: {} })

describe.each(scenarios)('the screens of the real cluster %s', (scenario) => {
  it('match the golden file', async () => {
    const [status, report] = [await statusOf(recording(scenario)), await judge(recording(scenario))]
    const answer = await answerOf(scenario)
    const screens = [60, 80].flatMap((width) =>
      Object.entries({
        status: statusPretty(copied(status), { width }),
        check: pretty(copied(report), { width }),
        ...(answer === null ? {} : { 'can-i stop n2': canIPretty(copied(answer), { width }) }),
      }).map(([name, text]) => `${`── ${name} `.padEnd(width, '─')}\n${text}`),
    )
    await expect(screens.join('\n')).toMatchFileSnapshot(`./screens/${scenario}.txt`)
  })
})

describe('the report of a healthy cluster', () => {
  const withNotes = async (count: number) => {
    const note = (index: number) =>
      defineCheck({
        id: `acme/note-${index}`,
        should: 'the rule of the team holds',
        severity: 'info',
        facts: { nodes: facts.nodesConfiguration },
        run: ({ report }) => report('This note is long enough to push the ID of its check to the next line'),
      })
    const acme = definePlugin(
      'acme',
      Array.from({ length: count }, (_, index) => note(index)),
    )
    return judge(recording('healthy-with-services'), { plugins: [...plugins, acme] })
  }

  it('fits 24 rows of 80 columns, with a custom plugin and at most three notes', async () => {
    const lines = pretty(await withNotes(9), { width: 80 })
      .trimEnd()
      .split('\n')
    expect(lines.length).toBeLessThanOrEqual(24)
    expect(lines.filter((line) => [...line].length > 80)).toEqual([])
    expect(lines.filter((line) => line.startsWith('NOTE'))).toHaveLength(3)
    expect(lines).toContain('  ✓ acme           A    9 passed')
  })

  it('lists each check with its sentence under its plugin with -v, and skipped checks by reason', async () => {
    const report = await judge(recording('healthy'), { select: ['health/node-alive'] })
    const others = report.checks.filter(
      ({ plugin, reason }) => plugin === 'health' && reason === 'not selected',
    )
    const sentence = report.checks.find(({ id }) => id === 'health/node-alive')?.summary
    expect(pretty(report, { verbose: true })).toContain(
      `\nhealth\n  ✓ passed   health/node-alive: ${sentence}\n  – skipped  ${others.length} checks: not selected\n`,
    )
  })
})
