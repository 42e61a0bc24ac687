import { defineCheck, facts } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { applied, makesProgress } from '../../../test/leaders.ts'
import { aged, alive, run, sourceOf, young } from '../../../test/runs.ts'
import { recordedSource } from '../../source.ts'

describe('a run with a leader that may be stuck or busy', () => {
  const certain = young('test/certain', 0, 'critical', 0)
  const outcomes = ({ checks }: { readonly checks: readonly { id: string; outcome: string }[] }) =>
    checks.map(({ id, outcome }) => `${id} ${outcome}`)

  it('compares snapshots, although another finding decided the gate', async () => {
    const { source } = sourceOf(applied(1), applied(900, 1_500))
    const { report, waits } = await run(source, [certain, makesProgress])
    expect(waits).toEqual([100])
    expect(outcomes(report)).toEqual(['test/certain finding', 'test/progress pass'])
  })

  it('reports it if it has applied nothing for 6 seconds', async () => {
    const { source } = sourceOf(applied(1), applied(1, 1_500))
    const { report, waits } = await run(source, [certain, makesProgress])
    expect(waits.reduce((sum, ms) => sum + ms)).toBe(6_000)
    expect(outcomes(report)).toEqual(['test/certain finding', 'test/progress finding'])
    expect(new Set(report.findings.map(({ confirmation }) => confirmation))).toEqual(
      new Set(['not-needed', 'confirmed']),
    )
  })

  it('repeats no probes if the leader was only busy, and gets the same from the recording', async () => {
    const { source, requests } = sourceOf(applied(1), applied(1), applied(900, 1_500).forget(facts.probes))
    const live = await run(source, [makesProgress])
    expect(requests.map(({ needs }) => needs.has(facts.probes.id))).toEqual([true, false, false])
    const { report } = await run(recordedSource(live.recording), [makesProgress])
    expect([live.report.verdict, report.verdict]).toEqual(['ok', 'ok'])
  })

  it('reads the rest if a brief read shows a change', async () => {
    const { source, requests } = sourceOf(applied(1), applied(1_000, 1_500).down('N3'))
    const { report } = await run(source, [makesProgress, alive])
    expect(requests.slice(0, 3).map(({ needs }) => needs.has(facts.probes.id))).toEqual([true, false, true])
    expect(report.verdict).toBe('failing')
  })

  it('finds a leader that applies one more record, and then stops', async () => {
    const stopped = Array.from({ length: 6 }, () => applied(2, 700))
    const { report } = await run(sourceOf(applied(1), ...stopped, applied(2, 1_500)).source, [makesProgress])
    expect(report.verdict).toBe('failing')
  })

  it('records only what it read, and derives the same from the recording', async () => {
    const live = await run(sourceOf(applied(1), applied(1, 1_500)).source, [makesProgress])
    expect(live.recording.facts).not.toHaveProperty([facts.stuckLeaders.id])
    const { report } = await run(recordedSource(live.recording), [makesProgress])
    expect(report.verdict).toBe('failing')
    expect(report.findings).toEqual(live.report.findings)
  })

  it.each([
    ['there is no second snapshot', 'off', [applied(1)]],
    ['the admin nodes have not asked it again', 'findings', [applied(1), applied(1, 10)]],
  ] as const)('is unknown if %s', async (_, confirm, looks) => {
    const { report } = await run(sourceOf(...looks).source, [makesProgress], confirm)
    expect(report.checks).toMatchObject([{ outcome: 'unknown', reason: expect.stringContaining('RP6007') }])
    expect(report.gate).toMatchObject({ passed: false, exitCode: 3 })
  })

  it('confirms the findings of a custom check about progress like any others', async () => {
    const check = defineCheck({
      id: 'test/own',
      should: 'N1 makes progress',
      severity: 'high',
      facts: { ident: facts.ident },
      unchanged: ['done'],
      messages: { stuck: { summary: 'stuck at {done}' } },
      run({ read, report }) {
        report('stuck', { done: read('ident', 'N1').ageSeconds })
      },
    })
    expect((await run(sourceOf(aged(100), aged(101)).source, [check])).report.verdict).toBe('ok')
    expect((await run(sourceOf(aged(100)).source, [check])).report.verdict).toBe('failing')
  })
})
