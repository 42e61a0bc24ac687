import { readFileSync } from 'node:fs'
import { gateAgain, type GatePolicy, type Report, type Waiver } from '@restate-preflight/engine'
import { formatUtcMinute, parseRecording } from '@restate-preflight/core/host'
import { pretty } from '@restate-preflight/reporters'
import { describe, expect, it } from 'vitest'
import { ruleLines } from '../src/commands/gate/rule-lines.ts'
import { policyWords } from '../src/settings/policy-words.ts'
import { judge } from './judge.ts'

const recorded = (scenario: string) =>
  parseRecording(readFileSync(new URL(`./recorded/${scenario}.json`, import.meta.url), 'utf8'), scenario)

const [killed, healthy] = await Promise.all(['node-killed', 'healthy'].map((name) => judge(recorded(name))))
if (killed === undefined || healthy === undefined) throw new Error('there are such scenarios')

const policy: GatePolicy = { failOn: 'high', failOnUnknown: 'required' }
const repair: Omit<Waiver, 'expiresAt'> = {
  id: 'n3-repair',
  check: 'health/node-alive',
  message: null,
  key: null,
  targets: [{ kind: 'node', id: 'N3' }],
  reason: 'a new disk is on its way',
  owner: null,
  ticket: null,
  createdAt: null,
  maxMagnitude: null,
  severity: null,
  cluster: null,
}
const endedMs = (report: Report): number => Date.parse(report.run.endedAt)

describe('the output of the gate', () => {
  const lastLine = (text: string) => text.trimEnd().split('\n').at(-1)

  it('has the cause, the fix and the program that was not run', () => {
    const text = pretty(killed, { program: './deploy.sh' })
    expect(text).toMatch(/^✗ shop: n3 \(N3\) does not answer[^]*connection refused[^]*→ Start restate-server/)
    expect(lastLine(text)).toBe('Failed: grade D · 1 high finding · exit 1 · ./deploy.sh was not run')
  })

  it('has no exit code if the program runs, because the program decides it', () => {
    expect(lastLine(pretty(healthy, { program: './deploy.sh' }))).toMatch(
      /^Passed: grade A.* · running \.\/deploy\.sh$/,
    )
  })

  it('contains no control characters from the name of the program', () => {
    expect(lastLine(pretty(killed, { program: 'an \u001b[31mevil\nname' }))).toContain('an  [31mevil name')
  })

  it('explains the evidence for the partitions in a sentence', () => {
    expect(ruleLines(healthy)).toContainEqual(
      expect.stringMatching(/^✓ {2}partitions-work +(The partitions answered|Each partition has) [a-z ]+\.$/),
    )
  })

  it('marks the rule that decided: failures before unknown checks', () => {
    const rules = { maxFindings: { medium: 0 }, minCoverage: 1 }
    const again = gateAgain(killed, { ...policy, failOn: 'never', policy: rules }, { nowMs: endedMs(killed) })
    expect(ruleLines(again).filter((line) => line.includes('decided'))).toEqual([
      expect.stringMatching(/^✗ {2}max-findings-medium +limit 0 .*actual 1 {2}← decided$/),
    ])
    expect(ruleLines(again)).toContainEqual(expect.stringMatching(/^✗ {2}min-coverage .*actual 0\.\d{1,3}$/))
  })
})

describe('a report that is judged again', () => {
  it('does not change with the same policy', () => {
    for (const report of [killed, healthy])
      expect(gateAgain(report, policy, { nowMs: endedMs(report) })).toEqual(report)
  })

  it('is too old for a policy that limits its age', () => {
    const bounded = { ...policy, policy: { maxAgeMs: 60_000 } }
    const verdict = (ms: number) => gateAgain(healthy, bounded, { nowMs: endedMs(healthy) + ms }).verdict
    expect([verdict(60_000), verdict(60_001)]).toEqual(['ok', 'inconclusive'])
    expect(gateAgain(healthy, bounded, { nowMs: endedMs(healthy) + 60_001 })).toMatchObject({
      grade: { letter: null, wouldBe: { letter: 'A', score: 100 } },
      gate: { passed: false, exitCode: 3 },
    })
  })

  it('does not pass if a waiver has expired since, although its snapshot is judged as of its time', async () => {
    const scenario = recorded('node-killed')
    const expiresAt = new Date(Date.parse(scenario.endedAt) + 60_000).toISOString()
    const waiver = { ...repair, expiresAt }
    const waivers = { file: 'waivers.yaml', waivers: [waiver] }
    const accepting: GatePolicy = { failOn: 'high', failOnUnknown: 'never' }
    const waived = await judge(scenario, { ...accepting, waivers })
    expect(waived).toMatchObject({ gate: { passed: true } })
    expect(await judge(scenario, { ...accepting, waivers, waiversInForce: true })).toMatchObject({
      verdict: 'inconclusive',
      gate: { passed: false, exitCode: 3 },
    })
    const again = (seconds: number) =>
      gateAgain(waived, { ...accepting, waiversInForce: true }, { nowMs: endedMs(waived) + seconds * 1_000 })
    expect(again(50).gate.passed).toBe(true)
    expect(pretty(again(60)).replaceAll('\n', ' ')).toContain(
      `Inconclusive: no longer waived: health/node-alive (n3-repair expired at ${formatUtcMinute(expiresAt)}); check again`,
    )
    expect(ruleLines(again(60)).at(-1)).toMatch(/^✗ {2}waivers-in-force .*expired: n3-repair {2}← decided$/)
  })

  it('never passes if the run was aborted', () => {
    const cut = { ...healthy, run: { ...healthy.run, aborted: true } }
    expect(gateAgain(cut, policy, { nowMs: endedMs(cut) })).toMatchObject({
      verdict: 'inconclusive',
      gate: { passed: false, exitCode: 3 },
    })
  })
})

describe('a policy in words', () => {
  const wordsOfEvery = [
    'The gate command is inconclusive if a waiver that covers a finding has expired since the check.',
    'With gate --report, it is inconclusive if the report does not contain a required check.',
  ]

  it('has a sentence for each limit', () => {
    const rules = {
      maxFindings: { low: 3, critical: 0 },
      requiredChecks: ['health/*'],
      minCoverage: 0.29,
      maxAgeMs: 900_000,
    }
    expect(policyWords({ failOn: 'high', failOnUnknown: 'never', policy: rules })).toEqual([
      'The gate fails on findings of high severity or higher.',
      'Unknown checks are ignored unless every check is unknown.',
      'The gate fails on more than 3 findings of low severity or higher.',
      'The gate fails on more than 0 critical findings.',
      'It is inconclusive if health/* is unknown.',
      'It is inconclusive if the coverage is below 29%.',
      'It is inconclusive if the snapshot or report is older than 15m.',
      ...wordsOfEvery,
    ])
  })

  it('states that findings never fail the gate', () => {
    expect(policyWords({ failOn: 'never', failOnUnknown: 'any', policy: {} })).toEqual([
      'Findings never fail the gate.',
      'It is inconclusive if any check is unknown.',
      'The gate command is inconclusive if the snapshot or report is older than 1h.',
      ...wordsOfEvery,
    ])
  })
})
