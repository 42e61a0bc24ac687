import { type Check, definePlugin } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { aged, sourceOf, testClock, young } from '../../test/runs.ts'
import { runChecks } from '../run/run.ts'
import { planChecks } from '../select/plan.ts'
import { gateAgain } from './gate-again.ts'
import { pluginsOf } from './plugin-grades.ts'

const policy = { failOn: 'high', failOnUnknown: 'required' } as const
const passing = (id: string): Check => young(id, 0, 'high', 10_000)
const broken = (id: string): Check => ({
  ...passing(id),
  run: () => {
    throw new Error('a bug in the check')
  },
})

const run = async (checks: readonly Check[], selection: { skip?: string[]; advisory?: string[] } = {}) => {
  const plugins = [definePlugin('test', [...checks]), definePlugin('other', [passing('other/fine')])]
  const { report } = await runChecks({
    source: sourceOf(aged(9_000)).source,
    plan: planChecks(plugins, { select: [], skip: [], settings: {}, ...selection }),
    policy,
    confirm: 'findings',
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    profile: 'default',
    runId: 'r',
    signal: new AbortController().signal,
    clock: testClock().clock,
  })
  return report
}

describe('the grade of a plugin', () => {
  it.each([
    ['info', 'A', 'note'],
    ['low', 'B', 'low'],
    ['medium', 'C', 'medium'],
    ['high', 'D', 'high'],
    ['critical', 'F', 'critical'],
  ] as const)(
    'with a finding of severity %s is %s, and does not affect others',
    async (severity, grade, as) => {
      const { plugins = [] } = await run([young('test/found', 0, severity), passing('test/fine')])
      expect(plugins).toMatchObject([
        { name: 'other', grade: 'A', reason: null, counts: { passed: 1 } },
        { name: 'test', grade, reason: null, counts: { passed: 1, [as]: 1 } },
      ])
      expect(plugins.flatMap(({ counts }) => Object.values(counts)).reduce((a, b) => a + b)).toBe(3)
    },
  )

  it('is withheld if a check is unknown, unless it has a high finding', async () => {
    const gradeWith = async (other: Check) => (await run([broken('test/broken'), other])).plugins?.[1]
    expect(await gradeWith(passing('test/fine'))).toMatchObject({
      grade: null,
      reason: 'some checks could not run',
      counts: { passed: 1, unknown: 1 },
    })
    expect(await gradeWith(young('test/found', 0, 'high'))).toMatchObject({ grade: 'D' })
  })

  it('is withheld if an optional check is unknown', async () => {
    const report = await run([{ ...broken('test/broken'), required: false }, passing('test/fine')])
    const audited = gateAgain(report, { ...policy, failOnUnknown: 'any' }, { nowMs: 0 })
    expect([report, audited].map(({ gate, plugins }) => [gate.exitCode, plugins?.[1]?.grade])).toEqual([
      [0, null],
      [3, null],
    ])
  })

  it('corrects the grade of a saved report whose advisory finding had none', async () => {
    const report = await run([young('test/found', 0, 'high')], { advisory: ['test'] })
    const saved = { ...report, grade: { letter: 'A', score: 100, wouldBe: null } } as const
    expect(gateAgain(saved, policy, { nowMs: 0 })).toMatchObject({
      grade: { letter: 'D' },
      gate: { exitCode: 0 },
    })
  })

  it('is lowered by an advisory finding', async () => {
    const gradeWith = async (check: Check) => (await run([check], { advisory: ['test'] })).plugins?.[1]
    expect(await gradeWith(young('test/found', 0, 'high'))).toMatchObject({ grade: 'D', advisory: true })
    expect(await gradeWith(passing('test/fine'))).toMatchObject({ grade: 'A', advisory: true })
  })

  it('is replaced by the reason if no check ran', async () => {
    expect((await run([passing('test/fine')], { skip: ['test'] })).plugins?.[1]).toMatchObject({
      grade: null,
      reason: 'skipped by --skip or the profile',
      counts: { skipped: 1 },
    })
  })

  it('is computed for a report of an earlier version', async () => {
    const { plugins, ...earlier } = await run([young('test/found', 0, 'low')])
    expect(pluginsOf(earlier)).toEqual(plugins)
    expect(gateAgain(earlier, policy, { nowMs: 0 }).plugins).toEqual(plugins)
  })
})
