// @module-tag clusters
// @module-tag slow
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, inject, it, vi } from 'vitest'
import { readAction, runAction } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, check, preflight, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Diff {
  readonly sameCluster: boolean | null
  readonly differences: readonly {
    readonly area: string
    readonly id: string
    readonly what: string
    readonly after: string | null
  }[]
  readonly notCompared: readonly string[]
}

interface Waived {
  readonly waivers: { readonly entries: readonly { readonly id: string; readonly state: string }[] } | null
}

/** What pipelines do with a cluster while one of its nodes stops and comes back. The steps build on each other. */
describe('a real cluster in a pipeline', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''
  let folder = ''
  const file = (name: string) => join(folder, name)
  const before = () => file('before.json.gz')
  const deploy = ['--', 'sh', '-c', 'echo deployed; exit 7']
  const gate = (...args: readonly string[]) =>
    preflight(['gate', '-s', cluster.addresses.join(','), ...args, ...deploy])
  const json = async <T>(args: readonly string[]): Promise<T> =>
    JSON.parse((await preflight([...args, '-o', 'json'])).stdout) as T

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'preflight-pipeline-'))
    cluster = await startCluster({ nodes: 3 })
    address = cluster.addresses[0] ?? ''
    await cluster.provision({ partitions: 4 })
  })
  afterAll(async () => {
    await cluster.stop()
    await rm(folder, { recursive: true, force: true })
  })

  it('passes the gate once it has settled, which runs the command and exits with its exit code', async () => {
    const { exitCode, stdout, stderr } = await gate('--wait', '2m')
    expect({ exitCode, stdout }).toEqual({ exitCode: 7, stdout: 'deployed' })
    expect(stderr).toMatch(/^✓ \S+ works[^]*^Passed: grade \w .*running sh$/m)
  })

  it('is captured without its names, and the capture gives the same result', async () => {
    const { live, captured } = await cluster.whileNothingMoves(
      async () => ({
        live: await check(address),
        captured: await preflight(['capture', '-s', address, '-o', before()]),
      }),
      { settled: false },
    )
    const { exitCode, stderr } = captured
    expect(stderr).toMatch(/^wrote .*before\.json\.gz: \d+ bytes, \d+ facts from 3 nodes; .* by tokens$/m)
    expect(exitCode).toBe(0)
    const replayed = await json<Report>(['check', '--from', before(), ...apartFromPace])
    expect(replayed).toMatchObject({ verdict: live.verdict, grade: live.grade, coverage: live.coverage })
    expect(replayed.checks.map(({ id, outcome }) => [id, outcome])).toEqual(
      live.checks.map(({ id, outcome }) => [id, outcome]),
    )
    const names = [live.cluster.name ?? '', ...live.cluster.nodes.flatMap(({ name }) => name ?? [])]
    const text = JSON.stringify(replayed)
    expect(names.filter((name) => new RegExp(`(?<![\\w-])${name}(?![\\w-])`).test(text))).toEqual([])
    expect(text).not.toContain(new URL(cluster.node('n1').address).hostname)
  })

  it('is captured with facts that no check needs, within the given size', async () => {
    const small = file('small.json')
    await preflight(['capture', '-s', address, '-o', small, '--max-bytes', '15kB'])
    const text = await readFile(small, 'utf8')
    expect(text.length).toBeLessThanOrEqual(15_000)
    const { capture } = JSON.parse(text) as { readonly capture: { readonly leftOut: readonly string[] } }
    expect(['node.metrics', 'node.settings']).toContain(capture.leftOut[0])
    const whole = JSON.parse(
      (await preflight(['capture', '-s', address, '-o', '-', '--redact', 'off'])).stdout,
    ) as { readonly facts: object; readonly addresses: readonly string[] }
    expect(whole.addresses).toEqual([address])
    expect(Object.keys(whole.facts)).toContain('node.metrics')
  })

  it('differs from its earlier capture once a node is gone', async () => {
    expect(await json<Diff>(['diff', before(), `@${address}`])).toMatchObject({
      sameCluster: true,
      notCompared: ['names and addresses, because they were replaced differently in the captures'],
    })
    await cluster.node('n3').kill()
    const { differences } = await json<Diff>(['diff', before(), `@${address}`, '--exit-code'])
    expect(differences).toContainEqual(
      expect.objectContaining({ area: 'node', what: 'state', after: 'unreachable' }),
    )
    expect(differences.filter(({ area }) => area === 'finding').map(({ id }) => id)).toContainEqual(
      expect.stringMatching(/^health\/node-alive:/),
    )
  })

  it('fails the action while a node is down', async () => {
    const installation = inject('installation')
    const installed = new Map([['install', new Map([['folder', installation]])]])
    const { exitCode, outputs, summary } = await runAction(
      await readAction(),
      { addresses: address },
      installation,
      { done: installed },
    )
    expect({ exitCode, verdict: outputs['verdict'] }).toEqual({ exitCode: 1, verdict: 'failing' })
    expect(summary).toContain('health/node-alive')
  })

  it('fails the gate while a node is down, shows the cause and the fix, and runs the --on-fail command', async () => {
    const { exitCode, stdout, stderr } = await gate(
      '-o',
      `json=${file('down.json')}`,
      '--on-fail',
      'echo told $RESTATE_PREFLIGHT_VERDICT',
    )
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: 'told failing' })
    expect(stderr).toMatch(/^✗ [^]*✗ health +[DF] [^]*(?:HIGH|CRITICAL) [^]*→ Start restate-server/)
    expect(stderr).toMatch(/^Failed: grade [DF] · \d+ (?:high|critical) findings?\b.* · sh was not run/m)
  })

  it('passes the gate with a waiver, which also covers the checks that could not run because of the finding', async () => {
    const waivers = ['--waivers', file('waivers.yaml')]
    const expires = new Date(Date.now() + 30 * 86_400_000).toISOString()
    const added = await preflight([
      ...['waiver', 'add', 'health/node-alive', '--from', file('down.json')],
      ...['--reason', 'in repair', '--until', expires, ...waivers],
    ])
    expect(added).toMatchObject({ exitCode: 0 })
    const accepted = await gate('--settle', '0', '--wait', '2m', ...waivers)
    expect(accepted).toMatchObject({ exitCode: 7, stdout: 'deployed' })
    expect(accepted.stderr).toMatch(/WAIVED [^]*health\/node-alive\s+waived until [-\d]+ [:\d]+ UTC by/)
  })

  it('reports the waiver as unused once the node is back, so that it can be removed', async () => {
    await cluster.node('n3').start()
    const id = await vi.waitFor(async () => {
      const { exitCode } = await gate(
        ...['--wait', '2m', '--fail-on', 'high'],
        ...['--waivers', file('waivers.yaml'), '-o', `json=${file('back.json')}`],
      )
      expect(exitCode).toBe(7)
      const { waivers } = JSON.parse(await readFile(file('back.json'), 'utf8')) as Waived
      expect(waivers?.entries).toMatchObject([{ state: 'unused' }])
      return waivers?.entries[0]?.id ?? ''
    }, eventually)
    const removed = await preflight(['waiver', 'remove', id, '--waivers', file('waivers.yaml')])
    expect(removed).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(`removed ${id}`) })
  })
})
