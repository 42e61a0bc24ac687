import { globSync, readFileSync } from 'node:fs'
import { defineCheck, definePlugin, type Finding } from '@restate-preflight/core'
import { parseRecording } from '@restate-preflight/core/host'
import type { Waiver } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { judge } from './judge.ts'
import { outages } from './outage-clusters.ts'

const folder = new URL('./recorded/', import.meta.url)
const clusters = [
  ...globSync('*.json', { cwd: folder, exclude: ['*.expected.json'] }).map(
    (name) => [name, parseRecording(readFileSync(new URL(name, folder), 'utf8'), name)] as const,
  ),
  ...Object.entries(outages),
]

const isSevere = ({ severity, confirmation }: Finding) =>
  ['high', 'critical'].includes(severity) && confirmation !== 'transient'

const waiving = (...changes: readonly Partial<Waiver>[]) => ({
  file: 'waivers.yaml',
  waivers: changes.map((change, index): Waiver => ({
    id: `w${index}`,
    check: 'acme/rule',
    message: null,
    key: null,
    targets: null,
    reason: 'known',
    owner: null,
    ticket: null,
    createdAt: null,
    expiresAt: '2999-01-01T00:00:00.000Z',
    maxMagnitude: null,
    severity: 'critical',
    cluster: null,
    ...change,
  })),
})

describe.each(clusters)('%s', (_, recording) => {
  it('an advisory check excuses its own findings, and never those of another check', async () => {
    const plain = await judge(recording)
    const checks = [...new Set(plain.findings.map(({ check }) => check))]
    // A note marks a cause that is only as severe as its consequences.
    const severe = plain.findings.filter(isSevere)
    const certain = severe.filter(({ note }) => note === null)
    await fc.assert(
      fc.property(fc.subarray(checks), async (advisory) => {
        const report = await judge(recording, { advisory, failOnUnknown: 'never' })
        const isLeft = ({ check }: Finding) => !advisory.includes(check)
        if (certain.some(isLeft)) expect(report.gate.exitCode).toBe(1)
        if (!severe.some(isLeft)) expect(report.gate.exitCode).not.toBe(1)
      }),
      { numRuns: 6, examples: [[checks], [checks.slice(0, 1)]] },
    )
  })

  it('a waiver for each cause accepts its outage', async () => {
    const causes = (await judge(recording)).findings.filter(({ causedBy }) => causedBy === null)
    const report = await judge(recording, { waivers: waiving(...causes.map(({ check }) => ({ check }))) })
    expect(report.gate.reasons.filter(({ rule }) => rule === 'fail-on')).toEqual([])
  })
})

describe('the finding of a house rule', async () => {
  const nodes = ['N1', 'N2'].map((id) => ({ kind: 'node', id }) as const)
  const rule = defineCheck({
    id: 'acme/rule',
    should: 'the rule holds',
    severity: 'high',
    facts: {},
    run: ({ report }) => report('The rule is broken', { targets: nodes }),
  })
  const plugins = [
    ...(await Promise.all(Object.values(builtinPlugins).map((load) => load()))),
    definePlugin('acme', [rule]),
  ]
  const healthy = clusterBuilder().build()

  it.each([
    ['waived', { waivers: waiving({}) }],
    ['advisory', { advisory: ['acme'] }],
  ])('does not hide an unexplained outage if it is %s', async (_, excuse) => {
    const options = { plugins, skip: ['health/calls-answered'], ...excuse }
    expect((await judge(healthy, options)).gate.exitCode).toBe(0)
    const { gate } = await judge(outages['all ingresses refuse'] ?? healthy, options)
    expect([gate.exitCode, gate.reasons[0]?.checks]).toEqual([1, ['health/outages-explained']])
  })

  it.each([
    [1, 1],
    [2, 0],
  ])('with a waiver for %i of its two nodes exits with %i', async (count, exitCode) => {
    const waivers = waiving({ targets: nodes.slice(0, count) })
    expect((await judge(healthy, { plugins, waivers })).gate.exitCode).toBe(exitCode)
  })
})
