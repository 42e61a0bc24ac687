import { defineCheck, facts, type Check } from '@restate-preflight/core'
import { parseRecording } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { aged, alive, run, silentFor, sourceOf, young } from '../../test/runs.ts'
import { comparedWith, recordedSource } from '../source.ts'

describe('runChecks', () => {
  it('takes one snapshot if there is nothing to confirm', async () => {
    const { source, requests } = sourceOf(aged(10))
    const { report, waits } = await run(source, [young('test/young', 6_000, 'medium')])
    expect(requests).toHaveLength(1)
    expect(waits).toEqual([])
    expect(report).toMatchObject({ verdict: 'ok', findings: [] })
  })

  it('confirms a finding that is still there after its settle time', async () => {
    const { source, requests } = sourceOf(aged(9_000), aged(9_000), aged(9_000))
    const { report, waits } = await run(source, [young('test/young', 6_000, 'medium')])
    expect(waits).toEqual([2_000, 4_000])
    expect(requests).toHaveLength(3)
    expect(report).toMatchObject({ verdict: 'degraded', findings: [{ confirmation: 'confirmed' }] })
  })

  it('makes one re-check for all that are overdue, also when its recording is checked', async () => {
    const old = aged(9_000).build()
    const endedAt = new Date(Date.parse(old.endedAt) - 7_000).toISOString()
    const { source } = sourceOf({ ...aged(9_000), build: () => ({ ...old, endedAt }) }, aged(9_000), aged(10))
    const checks = [young('test/young', 6_000, 'medium'), young('test/later', 30_000, 'medium')]
    const { report, recording, waits } = await run(source, checks, 'all')
    expect(waits).toEqual([0, 23_000])
    expect(
      Object.fromEntries(report.findings.map(({ check, confirmation }) => [check, confirmation])),
    ).toEqual({ 'test/young': 'confirmed', 'test/later': 'transient' })
    const saved = parseRecording(JSON.stringify(recording), 'saved')
    expect((await run(recordedSource(saved), checks, 'all')).report.findings).toEqual(report.findings)
  })

  it('marks a finding that disappeared as transient, and does not count it', async () => {
    const { source } = sourceOf(aged(9_000), aged(10))
    const { report } = await run(source, [young('test/young', 6_000, 'critical')])
    expect(report).toMatchObject({
      verdict: 'ok',
      grade: { letter: 'A' },
      findings: [{ confirmation: 'transient' }],
    })
  })

  it('keeps a finding unconfirmed if it could not be re-checked, and counts it', async () => {
    const { source } = sourceOf(aged(9_000), clusterBuilder().down('N1'))
    const { report } = await run(source, [young('test/young', 6_000, 'high')])
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ confirmation: 'unconfirmed' }] })
  })

  it('keeps a finding unconfirmed if its node is out of reach in the re-check', async () => {
    const { source } = sourceOf(aged(9_000), clusterBuilder().down('N1', 'RP6006'))
    const { report } = await run(source, [young('test/young', 6_000, 'high')])
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ confirmation: 'unconfirmed' }] })
  })

  it('does not pass if a node dies during the re-check of what follows from a waived finding', async () => {
    const waived = { kind: 'node', id: 'N3' } as const
    const fragile = defineCheck({
      id: 'test/fragile',
      should: 'the cluster survives the next failure',
      severity: 'high',
      facts: { ident: facts.ident },
      absence: { judged: ['ident'] },
      settleMs: 2_000,
      messages: { fragile: { summary: 'fragile' } },
      run({ look, report, unknown }) {
        if (look('ident', 'N2').status === 'unavailable') return unknown('too few nodes answer')
        if (look('ident', 'N3').status === 'unavailable')
          report('fragile', {}, { follows: [{ check: 'test/alive', target: waived }] })
      },
    })
    const { source } = sourceOf(clusterBuilder().down('N3'), clusterBuilder().down('N3').down('N2'))
    const waiver = {
      ...{ id: 'w', check: 'test/alive', message: null, key: null, targets: [waived], reason: 'repair' },
      ...{ owner: null, ticket: null, createdAt: null, expiresAt: '2099-01-01T00:00:00.000Z' },
      ...{ maxMagnitude: null, severity: null, cluster: null },
    }
    const { signal } = new AbortController()
    const waivers = { file: 'waivers.yaml', waivers: [waiver] }
    const { report } = await run(source, [alive, fragile], 'findings', signal, waivers)
    expect(report.gate).toMatchObject({ passed: false, exitCode: 1 })
  })

  it('does not re-check conditions that cannot pass by themselves', async () => {
    const { source, requests } = sourceOf(aged(9_000))
    const { report } = await run(source, [young('test/young', 0, 'medium')])
    expect(requests).toHaveLength(1)
    expect(report.findings).toMatchObject([{ confirmation: 'not-needed' }])
  })

  it('re-checks information whose severity the configuration raises', async () => {
    const { source } = sourceOf(aged(9_000), aged(10))
    const { report } = await run(
      source,
      [young('test/young', 6_000, 'info')],
      'findings',
      undefined,
      undefined,
      'high',
    )
    expect(report).toMatchObject({ verdict: 'ok', findings: [{ confirmation: 'transient' }] })
  })

  it('stops waiting once the gate is decided, and reports what stayed unconfirmed', async () => {
    const { source } = sourceOf(aged(9_000))
    const checks = [young('test/fast', 2_000, 'high'), young('test/slow', 15_000, 'high')]
    const { report, waits } = await run(source, checks)
    expect(waits).toEqual([2_000])
    expect(report.findings.map(({ check, confirmation }) => [check, confirmation])).toEqual([
      ['test/fast', 'confirmed'],
      ['test/slow', 'unconfirmed'],
    ])
  })

  it('reads costly facts again only for the re-check that needs them', async () => {
    const { source, requests } = sourceOf(aged(9_000))
    const costly: Check = {
      ...young('test/costly', 6_000, 'medium'),
      facts: { ident: facts.ident, metrics: facts.metrics },
    }
    const { report, waits } = await run(source, [young('test/cheap', 2_000, 'medium'), costly])
    expect(waits).toEqual([2_000, 4_000])
    expect(requests.map(({ needs }) => needs.has(facts.metrics.id))).toEqual([true, false, true])
    expect(report.findings.map(({ check, confirmation }) => [check, confirmation])).toEqual([
      ['test/cheap', 'confirmed'],
      ['test/costly', 'confirmed'],
    ])
  })

  it.each([
    ['partition_table', true],
    ['pp_epoch_1', false],
  ])('reads the keys of partitions again only if a finding depends on them: %s', async (key, without) => {
    const stored = defineCheck({
      id: 'test/stored',
      should: 'every key is there',
      severity: 'high',
      per: 'metadata-key',
      facts: { stored: facts.stored },
      settleMs: 2_000,
      messages: { gone: { summary: 'gone: {key}' } },
      run({ facts, target, report }) {
        if (facts.stored === null) report('gone', { key: target.id })
      },
    })
    const { source, requests } = sourceOf(clusterBuilder().set(facts.stored, null, key))
    const { report } = await run(source, [stored])
    expect(report.findings.map(({ confirmation }) => confirmation)).toEqual(['confirmed'])
    expect(requests.map(({ withoutEpochs = false }) => withoutEpochs)).toEqual([false, without])
  })

  it('drops what a quick re-check no longer finds after a certain finding decided the gate', async () => {
    const { source, requests } = sourceOf(aged(9_000), aged(7_000))
    const checks = [young('test/certain', 0, 'critical'), young('test/slow', 15_000, 'high', 8_000)]
    const { report, waits } = await run(source, checks)
    expect(requests).toHaveLength(2)
    expect(waits).toEqual([0])
    expect(report.findings.map(({ check, confirmation }) => [check, confirmation])).toEqual([
      ['test/certain', 'not-needed'],
      ['test/slow', 'transient'],
    ])
  })

  it('drops a slow finding that an earlier re-check no longer finds', async () => {
    const { source } = sourceOf(aged(9_000), aged(7_000))
    const checks = [young('test/fast', 2_000, 'high', 5_000), young('test/slow', 15_000, 'high', 8_000)]
    const { report } = await run(source, checks)
    expect(report.findings.map(({ check, confirmation }) => [check, confirmation])).toEqual([
      ['test/fast', 'confirmed'],
      ['test/slow', 'transient'],
    ])
  })

  it('waits for each finding if all are to be confirmed', async () => {
    const { source } = sourceOf(aged(9_000))
    const checks = [young('test/fast', 2_000, 'high'), young('test/slow', 15_000, 'high')]
    const { report, waits } = await run(source, checks, 'all')
    expect(waits).toEqual([2_000, 13_000])
    expect(report.findings.map(({ confirmation }) => confirmation)).toEqual(['confirmed', 'confirmed'])
  })

  it('takes only one snapshot if confirmation is off', async () => {
    const { source, requests } = sourceOf(aged(9_000))
    const { report } = await run(source, [young('test/young', 6_000, 'high')], 'off')
    expect(requests).toHaveLength(1)
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ confirmation: 'unconfirmed' }] })
  })

  it('confirms that a node does not answer if it has waited long enough for it', async () => {
    const { source, requests } = sourceOf(silentFor(3_000))
    const { report, waits } = await run(source, [alive])
    expect(requests).toHaveLength(1)
    expect(waits).toEqual([])
    expect(report.findings).toMatchObject([{ check: 'test/alive', confirmation: 'confirmed' }])
  })

  it('does not wait twice for a node that does not answer', async () => {
    const { source, requests } = sourceOf(silentFor(3_000))
    await run(source, [{ ...alive, severity: 'medium' }, young('test/slow', 6_000, 'medium', 1)])
    expect(requests.map(({ silent }) => [...(silent ?? [])])).toEqual([[], ['N3'], []])
    await run(source, [young('test/quick', 2_000, 'medium', 1)])
    expect(requests.at(-1)?.silent).toEqual(new Set(['N3']))
  })

  it('gives the same result for its recording', async () => {
    const { source } = sourceOf(aged(9_000), aged(9_000))
    const checks = [young('test/young', 6_000, 'high')]
    const live = await run(source, checks)
    const replay = await run(recordedSource(live.recording), checks)
    const steady = ({ checks: _, ...report }: typeof live.report) => report
    expect(steady(replay.report)).toEqual(steady(live.report))
    expect(replay.waits).toEqual([])
  })

  it.each([
    ['no re-check', 'off', 'unconfirmed'],
    ['one quick re-check', 'findings', 'unconfirmed'],
    ['all re-checks', 'all', 'confirmed'],
  ] as const)('confirms no more than a recording with %s shows', async (_, mode, confirmation) => {
    const checks = [young('test/certain', 0, 'high'), young('test/young', 6_000, 'critical')]
    const live = await run(sourceOf(aged(9_000)).source, checks, mode)
    const saved = parseRecording(JSON.stringify(live.recording), 'saved')
    const rereads = saved.rereads?.map(({ dueAfterMs = 0, ...reread }) => ({
      ...reread,
      takenAt: new Date(Date.parse(saved.endedAt) + dueAfterMs).toISOString(),
    }))
    const ofEarlierRelease = { ...saved, ...(rereads && { rereads }) }
    for (const recording of [saved, ofEarlierRelease]) {
      const { report } = await run(recordedSource(recording), checks, 'all')
      expect(report.findings).toContainEqual(expect.objectContaining({ check: 'test/young', confirmation }))
    }
  })

  it('reports an interrupted run as aborted', async () => {
    const controller = new AbortController()
    controller.abort()
    const { source } = sourceOf(aged(9_000))
    const { report } = await run(
      source,
      [young('test/young', 6_000, 'medium')],
      'findings',
      controller.signal,
    )
    expect(report).toMatchObject({ run: { aborted: true }, verdict: 'inconclusive', gate: { exitCode: 130 } })
  })

  it('loses only the result of a check that never returns', async () => {
    const endless: Check = {
      ...young('test/endless', 0, 'high'),
      run: () => {
        for (;;);
      },
    }
    const { source } = sourceOf(aged(9_000))
    const { report } = await run(source, [endless, young('test/young', 0, 'high')])
    expect(report.checks.map(({ id, outcome }) => [id, outcome])).toEqual([
      ['test/endless', 'error'],
      ['test/young', 'finding'],
    ])
    expect(report.errors).toMatchObject([{ code: 'RP7002', target: 'test/endless' }])
  })
})

describe('a check that compares with an earlier snapshot', () => {
  const compares = defineCheck({
    id: 'test/compares',
    should: 'as before',
    severity: 'high',
    per: 'cluster',
    phase: 'compared',
    facts: { earlier: facts.earlierSnapshot },
    settleMs: 0,
    messages: { changed: { summary: 'was {before}' } },
    run({ facts, lifecycle, report }) {
      const { state } = facts.earlier
      if (state !== lifecycle.state) report('changed', { before: state })
    },
  })

  it('is omitted if there is none', async () => {
    const { report } = await run(sourceOf(clusterBuilder()).source, [alive, compares])
    expect(report.checks.map(({ id }) => id)).toEqual(['test/alive'])
  })

  it('runs if there is one, and again from the recording', async () => {
    const source = comparedWith(sourceOf(clusterBuilder()).source, clusterBuilder().down('N3').build())
    const { report, recording } = await run(source, [compares])
    expect(report.findings).toMatchObject([{ message: 'changed', summary: 'was degraded' }])
    const again = await run(recordedSource(recording), [compares])
    expect(again.report.findings).toEqual(report.findings)
  })
  it('has previous values, which are recorded once, and only if a check needs them', async () => {
    const restarted = defineCheck({
      id: 'test/restarted',
      should: 'no node has restarted',
      severity: 'high',
      facts: { ident: facts.ident, table: facts.partitionTable },
      run({ facts, previous, report }) {
        const before = previous('ident')
        for (const [node, { ageSeconds }] of facts.ident)
          if (ageSeconds < (before?.get(node)?.ageSeconds ?? 0)) report('restarted', { key: node })
      },
    })
    const earlier = { ...aged(9_000).build(), takenAt: '2025-12-31T00:00:00.000Z' }
    const source = comparedWith(sourceOf(aged(5)).source, earlier)
    const { report, recording } = await run(source, [restarted], 'all')
    expect(report.findings).toMatchObject([{ summary: 'restarted', key: 'N1', confirmation: 'confirmed' }])
    expect(Object.keys(recording.previous ?? {})).toEqual([facts.ident.id])
    expect(recording.rereads).toHaveLength(1)
    expect(recording.rereads?.[0]).not.toHaveProperty('previous')
    const saved = parseRecording(JSON.stringify(recording), 'saved.json')
    const again = await run(recordedSource(saved), [restarted], 'all')
    expect(again.report.findings).toEqual(report.findings)
    expect(again.recording).toEqual(saved)
  })
})
