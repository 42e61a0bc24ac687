// @module-tag one-node
import { readFile, writeFile } from 'node:fs/promises'
import { findFreePorts, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { apartFromPace, check, fixture, preflight } from '../../src/preflight.ts'

describe('a check of a real cluster', () => {
  let cluster: LocalCluster
  let address = ''

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 1 })
    address = cluster.addresses[0] ?? ''
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  it('reports that a plaintext port was addressed with TLS', async () => {
    const report = await check(address.replace('http:', 'https:'))
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
    expect(report.errors.map(({ code }) => code)).toEqual(['RP2201'])
  })

  it('reports that the admin port is not the fabric port', async () => {
    const report = await check(cluster.nodes[0]?.adminUrl ?? '')
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
    expect(report.errors[0]?.code).toMatch(/^RP(230[13]|3002)$/)
  })

  it('judges the nodes that answer even if another address does not', async () => {
    const [port] = await findFreePorts(1)
    const report = await check(`${address},127.0.0.1:${port}`)
    expect(report.cluster.lifecycle.state).toBe('serving')
    expect(report.findings.map(({ check: id }) => id)).toEqual([
      'provisioning/addresses-answer',
      // This cluster has a single node.
      'health/survives-node-loss',
    ])
    expect(report.errors.map(({ code }) => code)).toEqual(['RP2101'])
  })

  it('runs a local plugin written in TypeScript, without a build', async () => {
    const report = await check(address, { args: ['--config', fixture('with-local-plugin.config.yaml')] })
    expect(report.findings.filter(({ severity }) => severity !== 'info')).toMatchObject([
      {
        check: 'acme/node-names',
        severity: 'low',
        summary: 'Node n1 does not follow our naming convention',
      },
    ])
    expect(report).toMatchObject({ verdict: 'degraded', grade: { letter: 'B' }, gate: { exitCode: 0 } })
  })

  it('fails for low findings if configured', async () => {
    const report = await check(address, {
      args: ['--config', fixture('with-local-plugin.config.yaml'), '--fail-on', 'low'],
    })
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
  })

  const brokenPlugins: readonly (readonly [string, string, string])[] = [
    ['throws', `run() { throw new Error('boom') }`, 'RP7001'],
    ['never returns', `run() { for (;;); }`, 'RP7002'],
    ['returns an invalid result', `run() { return [{ severity: 'critical' }] }`, 'RP7003'],
  ]
  it.each(brokenPlugins)('loses only the result of a check that %s', async (name, run, code) => {
    const file = fixture(`broken-${name.replaceAll(' ', '-')}.mjs`)
    await writeFile(
      file,
      `import { defineCheck, definePlugin } from 'restate-preflight'
      const check = { id: 'broken/check', should: 'it works', facts: {}, ${run} }
      export default definePlugin('broken', [defineCheck(check)])`,
    )
    const config = fixture('broken.config.json')
    await writeFile(config, JSON.stringify({ plugins: [file] }))
    const report = await check(address, { args: ['--config', config] })
    expect(report.errors).toMatchObject([{ code, target: 'broken/check' }])
    expect(report.checks.filter(({ outcome }) => outcome === 'error').map(({ id }) => id)).toEqual([
      'broken/check',
    ])
    expect(report.checks.filter(({ outcome }) => outcome === 'pass').length).toBeGreaterThan(20)
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
  })

  it('gives the same result for its saved snapshot', async () => {
    const live = await check(address, { scenario: 'single-node' })
    const replay = await preflight([
      ...['check', '--from', fixture('single-node.json'), '-o', 'json'],
      ...apartFromPace,
    ])
    const { verdict, grade, coverage, findings } = JSON.parse(replay.stdout) as typeof live
    expect({ verdict, grade, coverage, findings }).toEqual({
      verdict: live.verdict,
      grade: live.grade,
      coverage: live.coverage,
      findings: live.findings,
    })
    expect(replay.exitCode).toBe(live.gate.exitCode)
  })

  it('refuses a truncated snapshot and one with a newer schema', async () => {
    const text = await readFile(fixture('single-node.json'), 'utf8').catch(async () => {
      await check(address, { scenario: 'single-node' })
      return readFile(fixture('single-node.json'), 'utf8')
    })
    const truncated = fixture('truncated.json')
    await writeFile(truncated, text.slice(0, text.length / 2))
    const newer = fixture('newer.json')
    await writeFile(newer, JSON.stringify({ ...JSON.parse(text), schemaVersion: 999 }))
    for (const [file, code] of [
      [truncated, 'RP1202'],
      [newer, 'RP1203'],
      [fixture('nowhere.json'), 'RP1201'],
    ] as const) {
      const { exitCode, stderr, stdout } = await preflight(['check', '--from', file])
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
      expect(stderr).toContain(code)
    }
  })
})
