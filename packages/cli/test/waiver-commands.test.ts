import type { Finding } from '@restate-preflight/core'
import type { Report, Waiver, WaiverReport } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { waiverExpiryOf } from '../src/commands/waivers/expiry.ts'
import { buildWaiverFields, findingOf, noteWaiverEffects } from '../src/commands/waivers/finding-of.ts'
import { listedWaivers } from '../src/commands/waivers/listed-waivers.ts'
import { nameReportedCluster } from '../src/commands/waivers/waiver-cluster.ts'

const { waiversPretty } = await import('@restate-preflight/reporters')

const now = '2026-11-24T12:00:00.000Z'

const finding = (id: string, fingerprint: string): Finding =>
  ({
    id,
    fingerprint,
    check: fingerprint.split(':')[0],
    severity: 'high',
    magnitude: 2,
    note: null,
  }) as Finding

const report = (details: Partial<Report>) =>
  ({ cluster: { fingerprint: '42' }, findings: [], waivers: null, ...details }) as Report

const findings = [
  finding('f-1', 'health/node-alive:no-answer:node=N3'),
  finding('f-2', 'health/log-writable:slow:log=1'),
  finding('f-3', 'health/log-writable:stopped:log=2'),
]

describe('the finding for a waiver', () => {
  it.each([
    ['its id', 'f-2', 'f-2'],
    ['its fingerprint', 'health/log-writable:stopped:log=2', 'f-3'],
    ['its check, if it has only one finding', 'health/node-alive', 'f-1'],
  ])('is selected by %s', (_, word, id) => {
    expect(findingOf(report({ findings }), word).id).toBe(id)
  })

  it.each([
    ['several', 'health/log-writable', 'The report has 2 findings of health/log-writable.'],
    ['none', 'health/nothing', 'The report has no finding "health/nothing".'],
  ])('is refused if there are %s', (_, word, message) => {
    expect(() => findingOf(report({ findings }), word)).toThrow(message)
  })

  it('is accepted with its current severity', () => {
    expect(buildWaiverFields(findingOf(report({ findings }), 'f-1'))).toEqual({
      fingerprint: 'health/node-alive:no-answer:node=N3',
      severity: 'high',
      maxMagnitude: 2,
    })
  })
})

describe('the cluster of a waiver from a report', () => {
  const about = (cluster: string | null) =>
    report({ run: { cluster, addresses: ['http://n1:5122'] } as never })

  it.each([
    ['staging', undefined, 'staging'],
    [null, 'staging', 'staging'],
    [null, undefined, 'http://n1:5122'],
  ])('is named for a run of %s with --cluster %s as %s', (configured, flag, cluster) => {
    expect(nameReportedCluster(about(configured), flag)).toEqual({ cluster, clusterFingerprint: '42' })
  })

  it('cannot be another one', () => {
    expect(() => nameReportedCluster(about('staging'), 'production')).toThrow('about the cluster staging')
  })
})

it('does not accept an outage that a finding causes', () => {
  const [cause] = findings
  const hung = { ...cause, severity: 'critical', note: 'critical because of …' } as Finding
  expect(buildWaiverFields(hung)).not.toHaveProperty('severity')
})

it('does not accept the severity of an informational finding, which a waiver cannot have', () => {
  expect(buildWaiverFields({ ...findings[0], severity: 'info' } as Finding)).not.toHaveProperty('severity')
})

it('warns that the outage that a finding causes still counts, unless its severity is accepted', () => {
  const hung = { ...findings[0], severity: 'critical', note: 'critical because of …' } as Finding
  expect(noteWaiverEffects(hung, undefined)).toEqual([
    expect.stringContaining('add it with --severity critical'),
  ])
  expect(noteWaiverEffects(hung, 'critical')).toEqual([])
})

it('warns that the waiver of a text without a key also covers other texts', () => {
  const text = { ...finding('f-4', 'acme/up:reported:cluster=cluster'), message: 'reported', key: null }
  expect(noteWaiverEffects(text, 'high')).toEqual([
    expect.stringContaining('The finding of acme/up has no key'),
  ])
  expect(noteWaiverEffects({ ...text, key: 'biller' }, undefined)).toEqual([])
  expect(noteWaiverEffects({ ...text, message: 'down' }, undefined)).toEqual([])
})

describe('the expiry of a new waiver', () => {
  const nowMs = Date.parse(now)

  it('is a date, or a time from now', () => {
    expect(waiverExpiryOf({ until: '2026-11-24' }, nowMs)).toBe('2026-11-24')
    expect(waiverExpiryOf({ for: '7d' }, nowMs)).toBe('2026-12-01T12:00:00Z')
  })

  it.each(['2026-11-23', '2026-11-24T11:59Z'])('cannot be in the past: %s', (until) => {
    expect(() => waiverExpiryOf({ until }, nowMs)).toThrow(`The date of --until is in the past: "${until}".`)
  })
})

const waiver = (id: string, expiresAt: string): Waiver => ({
  id,
  check: 'health/node-alive',
  message: null,
  key: null,
  targets: null,
  reason: 'a disk is ordered',
  owner: null,
  ticket: null,
  createdAt: null,
  expiresAt,
  maxMagnitude: null,
  severity: null,
  cluster: null,
})

const reported = (id: string, state: WaiverReport['state']) =>
  ({ id, state, because: `was ${state}`, findings: [] }) as unknown as WaiverReport

describe('the list of waivers', () => {
  const set = {
    file: 'waivers.yaml',
    waivers: [
      waiver('past', '2026-11-24T12:00:00.000Z'),
      waiver('soon', '2026-11-26T12:00:00.000Z'),
      waiver('later', '2026-12-24T12:00:00.000Z'),
      waiver('unknown', '2026-12-24T12:00:00.000Z'),
    ],
  }
  const states = (given: Report | null) =>
    listedWaivers(set, given, now).entries.map(({ id, state }) => `${id} ${state}`)

  it('uses the clock if there is no report', () => {
    expect(states(null)).toEqual(['past expired', 'soon expiring', 'later active', 'unknown active'])
  })

  it('uses the report, unless the clock shows that a waiver has expired since', () => {
    const entries = [reported('past', 'active'), reported('soon', 'active'), reported('later', 'unused')]
    const waivers = { file: 'waivers.yaml', entries }
    expect(states(report({ waivers }))).toEqual([
      'past expired',
      'soon expiring',
      'later unused',
      'unknown not-judged',
    ])
  })

  it('shows a waiver as expired that the report had no use for', () => {
    const waivers = { file: 'waivers.yaml', entries: [reported('past', 'unused')] }
    expect(states(report({ waivers }))[0]).toBe('past expired')
  })

  it('shows the state of each', () => {
    const text = waiversPretty(listedWaivers(set, null, now))
    expect(text).toContain('✗ EXPIRED   past · expired at 2026-11-24 12:00 UTC')
    expect(text).toContain('▲ EXPIRING  soon · expires at 2026-11-26 12:00 UTC, in 2 days')
  })
})
