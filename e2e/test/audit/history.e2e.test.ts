// @module-tag depth
import { readdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type LocalCluster,
  startCluster,
  startPostgres,
  whyNoPostgres,
} from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { check, findingOf, fixture, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** The fields of `history -o json` that are asserted. */
interface Listed {
  readonly events: readonly { readonly kind: string; readonly value: string; readonly run: string | null }[]
  readonly runs: readonly object[]
}

/** The steps build on each other. */
describe('a cluster whose runs are recorded', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''
  const file = fixture('history.db')
  const history = async (...args: readonly string[]) => {
    const { exitCode, stdout, stderr } = await preflight(['history', ...args, '--history', file])
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
    return stdout
  }
  const record = () => check(address, { args: ['--record', '--history', file] })

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3 })
    address = cluster.addresses[0] ?? ''
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  it('has no history at first', async () => {
    const { exitCode, stderr } = await preflight(['history', '--history', file])
    expect(exitCode).toBe(2)
    expect(stderr).toContain('RP1224 not in the history')
  })

  it('has findings that show since when they exist', async () => {
    expect((await record()).verdict).not.toBe('failing')
    await cluster.node('n2').kill()
    const first = findingOf(await record(), 'health/node-alive')
    const second = findingOf(await record(), 'health/node-alive')
    expect(first.history?.timesInWeek).toBe(1)
    expect(second.history).toEqual(first.history)
  })

  it('has a history with the outage and the restart', async () => {
    await cluster.node('n2').start()
    await cluster.waitUntilServing({ settled: false })
    await record()
    const id = (await cluster.nodeIds()).get('n2') ?? ''
    const text = await history('-s', address)
    expect(text).toMatch(new RegExp(`n2 \\(${id}\\) was unreachable for `, 'u'))
    expect(text).toContain(`n2 (${id}) restarted\n`)
    expect(text).toMatch(new RegExp(`Restarts since .*: 1 on n2 \\(${id}\\)\n`, 'u'))
  })

  it('has the sizes of the databases on the disk, which are written when a node starts', async () => {
    const { dataDir } = cluster.node('n2')
    await preflight(['check', 'audit', '-s', address, '--record', '--history', file])
    for (const [metric, database] of [
      ['log-store-size', 'log-store'],
      ['metadata-store-size', 'replicated-metadata-server'],
    ] as const) {
      const { stdout } = await preflight([
        ...['trend', metric, '--node', 'n2', '-s', address, '--history', file, '-o', 'json'],
      ])
      const { series } = JSON.parse(stdout) as { readonly series: readonly { readonly latest: number }[] }
      const files = (await readdir(join(dataDir, database))).filter((name) => name.endsWith('.sst'))
      const sizes = await Promise.all(
        files.map(async (name) => (await stat(join(dataDir, database, name))).size),
      )
      expect(series.map(({ latest }) => latest)).toEqual([sizes.reduce((sum, size) => sum + size, 0)])
      expect(series[0]?.latest).toBeGreaterThan(0)
    }
  })

  it('has runs that can be shown, compared and exported', async () => {
    const { runs } = JSON.parse(await history('-o', 'json')) as {
      readonly runs: readonly { readonly id: string }[]
    }
    const [before = '', , after = ''] = runs.map(({ id }) => id.slice(0, 8))
    expect(await history('show', after)).toMatch(/health\/node-alive\n +for \d+ (?:s|min)\n/u)
    expect(await history('diff', before, after)).toContain('state serving → unreachable')
    await history('show', after, '-o', 'json')
    await history('diff', before, after, '-o', 'json')
    const lines = (await history('export')).split('\n')
    expect(lines.map((line) => (JSON.parse(line) as { readonly id: string }).id)).toEqual(
      runs.map(({ id }) => id),
    )
  })

  it('has events whose run can be shown, and lists with pages', async () => {
    const page = async (...args: readonly string[]) =>
      JSON.parse(await history(...args, '-o', 'json')) as Listed
    const all = await page()
    const outage = all.events.find(({ value }) => value === 'unreachable')
    expect(await history('show', outage?.run ?? '')).toContain('health/node-alive')

    const before = /earlier runs: use --before (\S+)/u.exec(await history('--limit', '2'))?.[1] ?? ''
    expect((await page('--before', before)).runs).toEqual(all.runs.slice(0, -2))
  })

  // Skipped only if PostgreSQL is not installed, which the output shows, and never with CI=true.
  it.skipIf(whyNoPostgres())(
    'has a history that moves to PostgreSQL, and never shows its password',
    async () => {
      await using postgres = await startPostgres()
      const url = await postgres.createDatabase()
      const run = async (exitCode: number, ...args: readonly string[]) => {
        const { stdout, stderr, ...outcome } = await preflight(args, {
          env: { RESTATE_PREFLIGHT_HISTORY: url },
        })
        expect(stdout + stderr).not.toContain(postgres.password)
        expect(outcome.exitCode, stderr).toBe(exitCode)
        return stdout + stderr
      }
      expect(await run(2, 'history')).toContain('There is no history at postgres://***@127.0.0.1:')
      expect(await run(0, 'history', 'copy', file, url)).toContain(': 5 runs copied')
      expect(await run(0, 'history')).toBe(await history())
      await run(0, 'gate', '-s', address, '--record', '--', 'true')
      expect((await run(0, 'history', 'export')).split('\n')).toHaveLength(6)
      await run(0, 'trend', 'leaders')
      await run(0, 'forecast')
      await run(0, 'config', 'print')
      await run(2, 'history', 'copy', file, file, url)
      await run(2, 'history', url)
      await run(2, 'check', `--histroy=${url}`)

      await postgres.crash()
      expect(await run(0, 'check', '-s', address, '--record')).toContain(
        'The run was not recorded:\n✗ RP1242',
      )
    },
  )

  it('is checked even if the history is damaged', async () => {
    await writeFile(fixture('damaged.db'), 'not a database'.repeat(1_000))
    const { exitCode, stdout, stderr } = await preflight([
      ...['check', '-s', address, '--record', '--history', fixture('damaged.db')],
    ])
    expect(exitCode).toBe(0)
    expect(stdout).toContain('All 4 partitions answer')
    expect(stderr).toContain('The run was not recorded:\n✗ RP1222 damaged history')
  })
})

describe('the only node of a cluster', () => {
  it('has a finding and an event if it restarts under a new name and provisions an empty cluster', async () => {
    await using cluster = await startCluster({ nodes: 1 })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const address = cluster.addresses[0] ?? ''
    const flags = ['--history', fixture('new-name.db')]
    const record = () => check(address, { args: ['--record', ...flags] })
    const { fingerprint } = (await record()).cluster

    await cluster.node('n1').kill()
    // The name is part of the path of the data.
    await cluster.node('n1').start({ env: { RESTATE_NODE_NAME: 'renamed', RESTATE_AUTO_PROVISION: 'true' } })
    await preflight(['wait', '--for', 'serving', '-s', address])

    for (const report of [await record(), await record()]) {
      expect(report.verdict).toBe('failing')
      expect(findingOf(report, 'consistency/lifecycle-goes-forward')).toMatchObject({
        message: 'other-cluster',
        severity: 'critical',
        details: expect.stringContaining(`it was ${fingerprint}`),
      })
    }
    const { stdout } = await preflight(['history', ...flags])
    expect(stdout).toContain('a different cluster answered, without the state of the earlier one')
  })
})
