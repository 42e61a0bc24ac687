import { readFileSync } from 'node:fs'
import type { Finding } from '@restate-preflight/core'
import { compareSeverity, isCounted, parseRecording, severities } from '@restate-preflight/core/host'
import type { Report, Waiver } from '@restate-preflight/engine'

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { judge } from './judge.ts'

const { pretty } = await import('@restate-preflight/reporters')

/** Waivers on snapshots of real clusters. */
const recorded = (scenario: string) =>
  parseRecording(readFileSync(new URL(`./recorded/${scenario}.json`, import.meta.url), 'utf8'), scenario)

const [killed, quorumLost, noContact, removed, twoMembers] = [
  'node-killed',
  'quorum-lost',
  'no-contact',
  'node-removed',
  'one-of-two-members',
].map(recorded)

type Scenario = typeof killed

const after = (days: number, scenario: Scenario): string =>
  new Date(Date.parse(scenario?.endedAt ?? '') + days * 86_400_000).toISOString()

const waiver = (changes: Partial<Waiver> = {}): Waiver => ({
  id: 'n3-repair',
  check: 'health/node-alive',
  message: null,
  key: null,
  targets: [{ kind: 'node', id: 'N3' }],
  reason: 'a new disk is on its way',
  owner: 'ops',
  ticket: 'OPS-7',
  createdAt: null,
  expiresAt: after(30, killed),
  maxMagnitude: null,
  severity: null,
  cluster: null,
  ...changes,
})

const waive = async (scenario: Scenario, ...waivers: readonly Waiver[]): Promise<Report> => {
  if (scenario === undefined) throw new Error('there is such a scenario')
  return judge(scenario, { waivers: { file: 'waivers.yaml', waivers } })
}

const counted = ({ findings }: Report): readonly string[] =>
  findings.filter(isCounted).map(({ severity, fingerprint }) => `${severity} ${fingerprint}`)

const stateOf = ({ waivers }: Report): readonly string[] =>
  waivers?.entries.map(({ id, state }) => `${id} ${state}`) ?? []

describe('a waiver', () => {
  it('stops a finding from counting, and keeps it visible', async () => {
    const report = await waive(killed, waiver())
    expect(counted(report)).toEqual([])
    expect(report.findings.find(({ check }) => check === 'health/node-alive')).toMatchObject({
      severity: 'high',
      waiver: { id: 'n3-repair', reason: 'a new disk is on its way', owner: 'ops', ticket: 'OPS-7' },
    })
    expect(stateOf(report)).toEqual(['n3-repair active'])
    const until = waiver().expiresAt.slice(0, 16).replace('T', ' ')
    expect(pretty(report)).toContain(
      `waived until ${until} UTC by n3-repair: a new disk is on its way (ops, OPS-7)`,
    )
  })

  it('covers the checks that are unknown because of the waived finding, and keeps them visible', async () => {
    const [plain, report] = [await waive(killed), await waive(killed, waiver())]
    const unknown = ({ checks }: Report) =>
      checks.filter(({ outcome }) => outcome === 'unknown').map(({ id }) => id)
    expect(unknown(report)).toEqual(unknown(plain))
    expect(report).toMatchObject({ verdict: 'ok', gate: { passed: true, exitCode: 0 } })
    expect(pretty(report)).toContain('2 checks could not run')
    const expired = await waive(killed, waiver({ expiresAt: after(-1, killed) }))
    expect(expired.gate.exitCode).toBe(1)
  })

  it('does not cover checks that are unknown for another reason', async () => {
    const report = await waive(quorumLost, waiver({ targets: [{ kind: 'node', id: 'N3' }] }))
    const waived = new Set(report.findings.flatMap(({ id, waiver: by }) => (by === null ? [] : [id])))
    const others = report.checks.flatMap((check) =>
      check.unknown.filter(({ causedBy }) => !waived.has(causedBy ?? '')),
    )
    expect(others.length).toBeGreaterThan(0)
    expect(report.gate.rules.find(({ name }) => name === 'fail-on-unknown')?.held).toBe(false)
  })

  it('does not pass a run in which nothing was judged', async () => {
    if (noContact === undefined) throw new Error('there is such a scenario')
    const report = await judge(noContact, {
      waivers: { file: 'waivers.yaml', waivers: [waiver()] },
      failOnUnknown: 'never',
      select: ['health/metadata-quorum'],
    })
    expect(report).toMatchObject({ verdict: 'inconclusive', coverage: 0 })
    expect(stateOf(report)).toEqual(['n3-repair not-judged'])
  })

  it('only covers its targets, so that another node counts', async () => {
    const report = await waive(quorumLost, waiver())
    expect(counted(report)).toEqual(['critical health/node-alive:no-answer:node=N2'])
    expect(stateOf(report)).toEqual(['n3-repair active'])
  })

  it('keeps the consequences of the finding folded if they are not more severe', async () => {
    const report = await waive(killed, waiver())
    const cause = report.findings.find(({ waiver }) => waiver !== null)
    expect(report.findings.filter(({ causedBy }) => causedBy === cause?.id)).toHaveLength(2)
    expect(pretty(report)).toMatch(/explains 2 more findings/)
  })

  it('is lifted if the finding has become more severe than accepted', async () => {
    const both = waiver({ targets: null })
    const report = await waive(quorumLost, both)
    expect(counted(report)).toEqual(counted(await waive(quorumLost)))
    expect(report.waivers?.entries[0]).toMatchObject({
      state: 'outgrown',
      because: 'health/node-alive is critical, accepted as high',
    })
    const accepted = await waive(quorumLost, { ...both, severity: 'critical' })
    expect(counted(accepted)).toEqual([])
  })

  it('is lifted if the magnitude is above the accepted one', async () => {
    const report = await waive(quorumLost, waiver({ targets: null, severity: 'critical', maxMagnitude: 1 }))
    expect(stateOf(report)).toEqual(['n3-repair outgrown'])
    expect(counted(report)).toEqual(counted(await waive(quorumLost)))
  })

  it.each<readonly [string, Partial<Waiver>, string, string | null]>([
    ['has expired', { expiresAt: after(0, killed) }, 'expired', 'expired at'],
    ['expires in 7 days', { expiresAt: after(7, killed) }, 'expiring', 'expires at'],
    ['expires a moment later', { expiresAt: after(7.001, killed) }, 'active', null],
    [
      'is for another configured cluster',
      { cluster: 'staging', isForSelectedCluster: false },
      'elsewhere',
      null,
    ],
    [
      'is for a check that passes',
      { check: 'provisioning/one-cluster', targets: null },
      'unused',
      'no finding matches it',
    ],
    ['is for a check that could not run', { check: 'health/metadata-path' }, 'not-judged', null],
    [
      'is for a target that could be judged',
      { check: 'health/metadata-path', targets: [{ kind: 'node', id: 'N1' }] },
      'unused',
      'no finding matches it',
    ],
    ['is for another message', { message: 'too-loud' }, 'unused', 'no finding matches it'],
    ['is for a glob', { check: '*/node-*' }, 'active', null],
  ])('that %s is only mentioned if it needs attention', async (_, changes, state, note) => {
    const report = await waive(killed, waiver(changes))
    expect(stateOf(report)).toEqual([`n3-repair ${state}`])
    if (note === null) expect(pretty(report)).not.toContain('Waiver n3-repair')
    else expect(pretty(report)).toContain(`Waiver n3-repair: ${note}`)
  })

  it('for a node that was removed from the cluster is unused', async () => {
    const gone = waiver({ targets: [{ kind: 'node', id: 'N4' }] })
    expect(stateOf(await waive(removed, gone))).toEqual(['n3-repair unused'])
  })
})

describe('any set of waivers', () => {
  const node = (id: string) => [{ kind: 'node' as const, id }]
  const waivers = fc.array(
    fc
      .record({
        check: fc.constantFrom(
          'health/node-alive',
          'health/*',
          '*/*-quorum',
          'health/log-*',
          'health/partition-led',
        ),
        targets: fc.constantFrom(null, node('N2'), node('N3'), [{ kind: 'log' as const, id: '1' }]),
        severity: fc.constantFrom(null, ...severities),
        maxMagnitude: fc.constantFrom(null, 0, 1, 2, 4),
        expiresAt: fc.constantFrom(after(-1, killed), after(3, killed), after(30, killed)),
      })
      .map((changes) => changes),
    { maxLength: 4 },
  )
  const numbered = (all: readonly Partial<Waiver>[]) =>
    all.map((changes, index) => waiver({ ...changes, id: `w${index}` }))

  const ofCluster = ({ findings }: Report): readonly Finding[] => findings.filter(isCounted)
  const statements = (report: Report): ReadonlySet<string> =>
    new Set(
      ofCluster(report).flatMap(({ check, message, targets }) =>
        targets.map(({ kind, id }) => `${check} ${message} ${kind} ${id}`),
      ),
    )

  it.each([
    ['a lost quorum', quorumLost],
    ['one member of two', twoMembers],
  ])('never adds or worsens findings that count: %s', async (_, scenario) => {
    const plain = await waive(scenario)
    const known = statements(plain)
    await fc.assert(
      fc.property(waivers, async (changes) => {
        const report = await waive(scenario, ...numbered(changes))
        expect([...statements(report)].filter((statement) => !known.has(statement))).toEqual([])
        const worst = ({ findings }: Report) => findings.filter(isCounted)[0]?.severity ?? 'info'
        expect(compareSeverity(worst(report), worst(plain))).toBeLessThanOrEqual(0)
      }),
      { numRuns: 15 },
    )
  })

  it('has the same effect in any order', async () => {
    await fc.assert(
      fc.property(waivers, async (changes) => {
        const all = numbered(changes)
        const [there, back] = [await waive(quorumLost, ...all), await waive(quorumLost, ...all.toReversed())]
        const judged = ({ verdict, grade, findings }: Report) => ({
          verdict,
          grade,
          findings: findings.map(({ fingerprint, severity, causedBy, waiver }) => ({
            fingerprint,
            severity,
            causedBy,
            waived: waiver?.id,
          })),
        })
        expect(judged(back)).toEqual(judged(there))
      }),
      { numRuns: 15 },
    )
  })

  it('changes nothing except its own state if the waivers do not hold', async () => {
    const plain = await waive(quorumLost)
    const lifted = await waive(quorumLost, waiver({ targets: null, severity: 'critical', maxMagnitude: 1 }))
    const rest = ({ findings, grade, verdict }: Report) => ({
      grade,
      verdict,
      // Whether a finding was re-checked depends on whether the gate had already been decided.
      findings: findings.map(({ severity, fingerprint, waiver, causedBy }) => [
        severity,
        fingerprint,
        waiver,
        causedBy !== null,
      ]),
    })
    expect(rest(lifted)).toEqual(rest(plain))
  })
})
