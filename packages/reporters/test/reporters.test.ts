import { fileURLToPath } from 'node:url'
import type { Report } from '@restate-preflight/engine'
import { deepFreeze } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { json, pretty, statusPretty, type ReporterOptions } from '../src/index.ts'
import { scenarios } from './scenarios.ts'

/**
 * The output for users. After a deliberate change, run `npm run golden` and review the diff of test/golden line by
 * line.
 */
const golden = (name: string) => fileURLToPath(new URL(`golden/${name}.txt`, import.meta.url))

const names = Object.keys(scenarios)
const reportOf = (name: string): Report => {
  const build = scenarios[name]
  if (build === undefined) throw new Error(`there is no scenario ${name}`)
  return deepFreeze(build())
}

const everyWay: readonly ReporterOptions[] = [
  {},
  { width: 60 },
  { width: 120, color: true },
  { verbose: true },
  { problemsOnly: true },
  { width: 60, color: true, verbose: true },
]

const withoutColours = (text: string): string =>
  text.replaceAll(new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g'), '')

describe('golden pages', () => {
  it.each(names)('shows %s', async (name) => {
    await expect(pretty(reportOf(name), { width: 80 })).toMatchFileSnapshot(golden(name))
  })

  it.each(['node-down', 'broken-plugin'])('shows %s in 60 columns, with all details', async (name) => {
    const text = pretty(reportOf(name), { width: 60, verbose: true })
    await expect(text).toMatchFileSnapshot(golden(`${name}.narrow`))
  })

  it.each(['healthy', 'node-down', 'transient'])('shows only the problems of %s', async (name) => {
    const text = pretty(reportOf(name), { problemsOnly: true })
    await expect(text).toMatchFileSnapshot(golden(`${name}.problems`))
  })

  it('shows node-down in colours', async () => {
    const text = pretty(reportOf('node-down'), { color: true })
    await expect(text.replaceAll(String.fromCharCode(27), '<ESC>')).toMatchFileSnapshot(
      golden('node-down.colour'),
    )
  })

  it.each([
    ['healthy', 120],
    ['node-down', 80],
    ['node-down', 60],
    ['unprovisioned', 80],
    ['no-contact', 80],
  ])('shows the status of %s on %i columns', async (name, width) => {
    const text = statusPretty(reportOf(name), { width })
    await expect(text).toMatchFileSnapshot(golden(`${name}.status-${width}`))
  })

  it('shows the JSON of node-down', async () => {
    await expect(json(reportOf('node-down'))).toMatchFileSnapshot(golden('node-down.json'))
  })
})

describe.each(names)('any reporter, given %s', (name) => {
  it('does not change the report, its verdict or its exit code', () => {
    const report = reportOf(name)
    const before = structuredClone(report)
    for (const reporter of [json, pretty, statusPretty]) {
      for (const options of everyWay) reporter(report, options)
    }
    expect(report).toEqual(before)
  })

  it('ends with the result and the exit code, except with -q for a healthy cluster', () => {
    const report = reportOf(name)
    for (const options of everyWay) {
      const last = withoutColours(pretty(report, options)).trimEnd().split('\n\n').at(-1) ?? ''
      if (options.problemsOnly === true && report.verdict === 'ok') continue
      expect(last.replaceAll('\n', ' ')).toMatch(
        new RegExp(`^(?:Passed|Failed|Inconclusive): .* exit ${report.gate.exitCode}$`),
      )
    }
  })

  it('shows a report of an earlier version, which has no grades of plugins, in the same way', () => {
    const { plugins: _, ...earlier } = reportOf(name)
    expect(pretty(earlier)).toBe(pretty(reportOf(name)))
  })

  it('has no trailing spaces and no consecutive empty lines', () => {
    for (const options of everyWay) {
      const text = withoutColours(pretty(reportOf(name), options) + statusPretty(reportOf(name), options))
      expect(text).not.toMatch(/[ ]\n|\n\n\n/)
    }
  })
})

describe('pretty', () => {
  it('names at most ten targets', () => {
    expect(pretty(reportOf('many-targets'), { verbose: true })).toMatch(
      /targets +nodes n1 \(N1\), [^:]+ n10 \(N10\) and 3 more\n/,
    )
  })

  it('shows at most ten findings of a check and the number of the others, unless it is verbose', () => {
    const report = reportOf('node-down')
    const [first] = report.findings
    if (first === undefined) throw new Error('nothing was found')
    const again = Array.from({ length: 13 }, (_, index) => ({
      ...first,
      id: `again-${index}`,
      causedBy: null,
    }))
    const other = { ...first, id: 'other', check: 'health/other' }
    const shown = (findings: Report['findings'], options: ReporterOptions = {}) =>
      pretty({ ...report, findings }, options)
        .split('\n')
        .filter((line) => /^(?:HIGH|…) /.test(line))
        .map((line) => (line.startsWith('…') ? line : line.endsWith('health/other') ? 'other' : 'shown'))
    const ten = Array.from({ length: 10 }, () => 'shown')
    const rest = (count: string) => `… and ${count} of ${first.check} (-v lists them)`
    expect(shown([...again, other])).toEqual([...ten, rest('3 more findings'), 'other'])
    expect(shown([...again.slice(0, 11), other])).toEqual([...ten, rest('1 more finding'), 'other'])
    expect(shown([...again.slice(0, 10), other])).toEqual([...ten, 'other'])
    expect(shown([...again, other], { verbose: true })).toHaveLength(14)
  })

  it('counts the checks that could not run because of a finding', () => {
    expect(pretty(reportOf('node-down'))).toContain('\n3 checks could not run (-v lists them).\n')
  })

  it('removes control characters from cluster names', () => {
    const report = reportOf('healthy')
    const escape = String.fromCharCode(27)
    const hostile = { ...report, cluster: { ...report.cluster, name: `a${escape}[2J\u009bH\nb\u202ec` } }
    expect(pretty(hostile)).toMatch(/^✓ a \[2J H b c works {2,}3 nodes/)
    expect(json(hostile)).toContain(String.raw`"a\u001b[2J\u009bH\nb`)
  })

  it('rounds coverage down, so that 100 % means complete', () => {
    expect(pretty({ ...reportOf('healthy'), coverage: 0.999 }, { verbose: true })).toContain('coverage 99%')
  })
})

describe('json', () => {
  it.each(names)('is exactly the report %s', (name) => {
    const text = json(reportOf(name))
    expect(JSON.parse(text)).toEqual(reportOf(name))
    expect(text.endsWith('}\n')).toBe(true)
  })
})
