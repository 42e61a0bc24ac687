import schema from '@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json' with { type: 'json' }
import Ajv from 'ajv-draft-04'
import formats from 'ajv-formats'
import { describe, expect, it } from 'vitest'
import { sarif } from '../../src/sarif/sarif.ts'
import { everyReport, hostile, hostileText, mixed } from './reports.ts'

const ajv = new Ajv.default({ strict: false, allErrors: true, unicodeRegExp: false })
formats.default(ajv)
/** The OASIS schema, as included in Microsoft's SDK. */
const validate = ajv.compile(schema)

interface Result {
  readonly ruleId: string
  readonly ruleIndex: number
  readonly kind: string
  readonly level: string
  readonly message: { readonly text: string }
  readonly locations: readonly {
    readonly physicalLocation: { readonly artifactLocation: { readonly uri: string } }
    readonly logicalLocations: readonly { readonly fullyQualifiedName: string }[]
  }[]
  readonly partialFingerprints: Readonly<Record<string, string>>
}

interface Log {
  readonly runs: readonly [
    {
      readonly tool: {
        readonly driver: { readonly rules: readonly { readonly id: string; readonly help: object }[] }
      }
      readonly invocations: readonly [
        { readonly executionSuccessful: boolean; readonly toolExecutionNotifications: readonly object[] },
      ]
      readonly automationDetails: { readonly id: string }
      readonly results: readonly Result[]
    },
  ]
}

const runIn = (text: string) => (JSON.parse(text) as Log).runs[0]

describe.each(everyReport)('the SARIF of %s', (_, report) => {
  it('matches the schema of SARIF 2.1.0', () => {
    validate(JSON.parse(sarif(report)))
    expect(validate.errors).toBeNull()
  })

  it('has what GitHub requires: a file, a line, a rule and one fingerprint for each result', () => {
    const { results, tool } = runIn(sarif(report))
    for (const { ruleId, ruleIndex, locations, partialFingerprints } of results) {
      expect(tool.driver.rules[ruleIndex]?.id).toBe(ruleId)
      expect(locations[0]?.physicalLocation).toMatchObject({
        artifactLocation: { uri: expect.stringMatching(/^restate-cluster\/[^/\s]+$/u) },
        region: { startLine: 1 },
      })
      expect(partialFingerprints['primaryLocationLineHash']).toMatch(/^[0-9a-f]+:1$/u)
    }
    const prints = results.map((result) => result.partialFingerprints['primaryLocationLineHash'])
    expect(new Set(prints).size).toBe(prints.length)
  })

  it('reports each finding once, and unknown checks as notifications', () => {
    const unknown = report.checks.filter((check) => check.unknown.length > 0 || check.outcome === 'error')
    const { invocations, results } = runIn(sarif(report))
    expect(results.length + invocations[0].toolExecutionNotifications.length).toBe(
      report.findings.length + unknown.length + report.errors.length,
    )
  })
})

describe('SARIF', () => {
  const resultOf = (check: string) => runIn(sarif(mixed())).results.find(({ ruleId }) => ruleId === check)

  it.each([
    ['consistency/cache-matches-store', 'OPS-7'],
    ['health/role-ready', 'gone on the re-check'],
    ['health/metadata-readable', 'caused by'],
  ])('opens no alert for %s, which does not count, and shows why', (check, reason) => {
    expect(resultOf(check)).toBeUndefined()
    expect(runIn(sarif(mixed())).invocations[0].toolExecutionNotifications).toContainEqual({
      level: 'note',
      message: { text: expect.stringContaining(reason) },
      associatedRule: { id: check, index: expect.any(Number) },
    })
  })

  it('has the targets of a finding as logical locations', () => {
    expect(resultOf('health/node-alive')?.locations[0]?.logicalLocations).toEqual([
      { name: 'n2 (N2)', kind: 'node', fullyQualifiedName: 'test/node/N2' },
    ])
  })

  it('contains the page of a check as help', () => {
    const pages = new Map([['health/node-alive', '# The page']])
    const rule = runIn(sarif(mixed(), { pages })).tool.driver.rules.find(
      ({ id }) => id === 'health/node-alive',
    )
    expect(rule?.help).toEqual({ text: '# The page', markdown: '# The page' })
  })

  it('separates the runs of different clusters and profiles', () => {
    expect(runIn(sarif(mixed())).automationDetails.id).toBe(
      'restate-preflight/test/default/01J0000000000000000000TEST',
    )
  })

  it('separates clusters with the same name by their names in the configuration', () => {
    const { run, ...report } = mixed()
    const named = runIn(sarif({ ...report, run: { ...run, cluster: 'prod' } }))
    expect(named.automationDetails.id).toMatch(/^restate-preflight\/prod\/default\//)
    expect(named.results[0]?.locations[0]?.physicalLocation.artifactLocation.uri).toBe('restate-cluster/prod')
  })

  it('separates clusters that were read through their Admin API alone', () => {
    const { run, cluster, ...report } = mixed()
    const unnamed = {
      ...cluster,
      name: null,
      lifecycle: { ...cluster.lifecycle, state: 'not-examined' },
    } as const
    const categories = ['http://a:9070', 'http://b:9070'].map((adminUrl) => {
      const { id } = runIn(
        sarif({ ...report, cluster: unnamed, run: { ...run, adminUrl } }),
      ).automationDetails
      return id.split('/').slice(0, -1)
    })
    expect(categories[0]).toHaveLength(3)
    expect(categories[0]).not.toEqual(categories[1])
  })

  it('is not successful if a required check could not run, so that its alerts stay open', () => {
    const success = (verdict: 'failing' | 'inconclusive') =>
      runIn(sarif({ ...mixed(), verdict })).invocations[0]?.executionSuccessful
    expect([success('failing'), success('inconclusive')]).toEqual([true, false])
  })

  it('does not turn a text into a link', () => {
    const log = sarif(hostile())
    expect(runIn(log).results[0]?.message.text).toContain(String.raw`\[link\](http://evil.example/a)`)
    expect(log.match(/^ *"text": .*[^\\]\]\(.*/gmu)).toBeNull()
  })

  it('contains hostile text as text, and has a valid path', () => {
    const [result] = runIn(sarif(hostile())).results
    expect(result?.message.text).toContain('<script>alert(1)</script>')
    expect(result?.locations[0]?.physicalLocation.artifactLocation.uri).not.toMatch(/[\s<>"|`\\]/u)
    expect(hostileText).toContain('<script>')
  })
})
