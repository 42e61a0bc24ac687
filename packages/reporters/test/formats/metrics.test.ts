import parse from 'parse-prometheus-text-format'
import { describe, expect, it } from 'vitest'
import { prometheus } from '../../src/metrics/exposition.ts'
import { everyReport, hostile, hostileText, large, mixed } from './reports.ts'

const valueOf = (text: string, name: string, labels: Readonly<Record<string, string>> = {}) =>
  parse(text)
    .find((family) => family.name === `restate_preflight_${name}`)
    ?.metrics.find((metric) =>
      Object.entries(labels).every(([label, value]) => metric.labels?.[label] === value),
    )?.value

/** The grammar of version 0.0.4 without timestamps, because the textfile collector refuses files that have them. */
const line =
  /^(?:# HELP [a-z_]+ [^\n]+|# TYPE [a-z_]+ gauge|[a-z_]+\{(?:[a-z_]+="(?:[^"\\\n]|\\["\\n])*",?)*\} -?\d+(?:\.\d+)?(?:e[+-]\d+)?)$/u

describe.each(everyReport)('the metrics of %s', (_, report) => {
  it('can be parsed, and have each family once and complete', () => {
    const text = prometheus(report)
    const families = parse(text)
    expect(new Set(families.map(({ name }) => name)).size).toBe(families.length)
    for (const { metrics, type, help, name } of families) {
      expect(name).toMatch(/^restate_preflight_[a-z_]+$/u)
      expect([type, help === '']).toEqual(['GAUGE', false])
      const series = metrics.map(({ labels }) => JSON.stringify(labels))
      expect(new Set(series).size).toBe(series.length)
      for (const { value } of metrics) expect(Number(value)).not.toBeNaN()
    }
    expect(
      text
        .trimEnd()
        .split('\n')
        .filter((own) => !line.test(own)),
    ).toEqual([])
  })

  it('contain the verdict, the exit code and the coverage', () => {
    const text = prometheus(report)
    expect(valueOf(text, 'verdict', { verdict: report.verdict })).toBe('1')
    expect(valueOf(text, 'exit_code')).toBe(String(report.gate.exitCode))
    expect(Number(valueOf(text, 'coverage_ratio'))).toBeCloseTo(report.coverage, 3)
  })

  it('omit a withheld grade and unknown values instead of reporting zero', () => {
    const text = prometheus(report)
    expect(valueOf(text, 'grade_score')).toBe(
      report.grade.score === null ? undefined : String(report.grade.score),
    )
    expect(valueOf(text, 'partitions_led') === undefined).toBe(report.cluster.partitions?.led == null)
  })
})

describe('metrics', () => {
  it('count waived, transient and folded findings separately', () => {
    const text = prometheus(mixed())
    expect(valueOf(text, 'findings', { severity: 'medium', standing: 'waived' })).toBe('1')
    expect(valueOf(text, 'findings', { severity: 'medium', standing: 'transient' })).toBe('1')
    expect(valueOf(text, 'findings', { severity: 'low', standing: 'folded' })).toBe('1')
    expect(valueOf(text, 'findings', { severity: 'medium', standing: 'counted' })).toBe('0')
    expect(valueOf(text, 'check_findings', { check: 'health/node-alive' })).toBe('1')
  })

  it('have as many series for 200 nodes and 10,000 findings as for three nodes', () => {
    // A plugin without a grade has no sample.
    const series = (text: string) => text.split('\n').filter((line) => !line.includes('plugin_grade')).length
    expect(series(prometheus(large()))).toBe(series(prometheus(mixed())))
  })

  it('keep a hostile name inside its label', () => {
    const name = parse(prometheus(hostile()))[0]?.metrics[0]?.labels?.['cluster'] ?? ''
    expect(name).toContain('"double" \'single\' | pipe')
    expect(name).toContain('{label="x"} \\ 1..9')
    expect(name).not.toBe(hostileText)
  })
})

it.each([
  ['no node answers', '0'],
  ['no fabric address was given', undefined],
])('has this sample of serving nodes if %s: %s', (reason, value) => {
  const report = mixed()
  const part = { status: 'not-examined', reason } as const
  const scope = { nodes: part, calls: part, services: part }
  const text = prometheus({ ...report, scope, cluster: { ...report.cluster, nodes: [] } })
  expect(valueOf(text, 'nodes', { state: 'serving' })).toBe(value)
})
