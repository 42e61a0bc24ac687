// @module-tag one-node
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findFreePorts, startCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { blockOf } from '../../src/guides.ts'
import { apartFromPace, fixture, type Outcome, preflight, type Report } from '../../src/preflight.ts'

/** Both clusters have a single node. They also have the same name in Restate, as copies of one Helm release have. */
describe('one repository with two clusters', () => {
  const stack = new AsyncDisposableStack()
  const addresses = { production: '', staging: '' }
  let cwd = ''

  const run = (line: string): Promise<Outcome> => preflight(line.split(' '), { cwd })

  /** Whether the gate runs the deployment. */
  const deploys = async (flags: string): Promise<boolean> => {
    const { exitCode, stdout, stderr } = await run(
      `gate pre-deploy ${apartFromPace.join(' ')} ${flags} -- echo Deployed`,
    )
    const hasDeployed = stdout.includes('Deployed')
    expect(exitCode, stdout + stderr).toBe(hasDeployed ? 0 : 1)
    return hasDeployed
  }
  const gateBoth = async (flags: string) => ({
    production: await deploys(`--cluster production ${flags}`),
    staging: await deploys(`--cluster staging ${flags}`),
  })
  const accept = (flags: string): Promise<Outcome> =>
    run(`waiver add health/survives-node-loss --for 1d --reason ordered ${flags}`)

  beforeAll(async () => {
    for (const name of ['production', 'staging'] as const) {
      const cluster = stack.use(await startCluster({ nodes: 1, clusterName: 'staging' }))
      await cluster.provision({ partitions: 1 })
      await cluster.waitUntilServing()
      addresses[name] = cluster.node('n1').address
    }
    cwd = await mkdtemp(fixture('environments-'))
    stack.defer(() => rm(cwd, { recursive: true }))
    // The number of nodes needs no re-check.
    const config = `confirm: off\n${await blockOf('configure', 'health/survives-node-loss: low')}`
    await writeFile(
      join(cwd, 'restate-preflight.config.yaml'),
      config
        .replace('http://10.0.0.1:5122', addresses.production)
        .replace('http://10.1.0.1:5122', addresses.staging),
    )
  })
  afterAll(() => stack.disposeAsync())

  it('gates each with its own severities', async () => {
    expect(await gateBoth('--fail-on high')).toEqual({ production: false, staging: true })
  })

  it('checks each with its own severities under --all', async () => {
    const { stdout } = await run(`check --all ${apartFromPace.join(' ')} -o json`)
    const { reports } = JSON.parse(stdout) as { readonly reports: readonly Report[] }
    const severities = reports.map(
      ({ findings }) => findings.find(({ check }) => check === 'health/survives-node-loss')?.severity,
    )
    expect(severities).toEqual(['high', 'low'])
    expect((await run('status --all')).stdout).toContain('2 clusters, 1 needs attention')
  })

  it('watches each with its own severities', async () => {
    const [port] = await findFreePorts(1)
    const stopping = new AbortController()
    const args = ['serve', '--listen', `127.0.0.1:${port}`, '--history', 'history.db', ...apartFromPace]
    const ended = preflight(args, { cwd, signal: stopping.signal, timeoutMs: 120_000 })
    const readMetrics = async (): Promise<string> => (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    try {
      for (const [cluster, severity] of [
        ['production', 'high'],
        ['staging', 'low'],
      ])
        await expect
          .poll(readMetrics, { timeout: 60_000, interval: 500 })
          .toMatch(
            new RegExp(
              `^(?=.*cluster="${cluster}")(?=.*survives-node-loss)(?=.*severity="${severity}").* 1$`,
              'm',
            ),
          )
    } finally {
      stopping.abort()
      await ended
    }
  })

  it('asks for the cluster of a new waiver', async () => {
    expect(await accept('--waivers none.yaml')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('none is selected'),
    })
  })

  it('does not open production with a waiver for staging', async () => {
    expect((await accept('--cluster staging')).stdout).toContain('only for the cluster staging')
    expect(await readFile(join(cwd, 'waivers.yaml'), 'utf8')).toContain('cluster: staging')
    expect((await run('waiver list')).stdout).toMatch(/cluster +staging/)
    expect(await gateBoth('--fail-on low')).toEqual({ production: false, staging: true })
  })

  it('does not open staging with the waiver of the guide', async () => {
    const line = (await blockOf('configure', 'waiver add')).replace(/^\S+ (.*)".*"\s*$/s, '$1ordered')
    expect((await run(`${line} --waivers guide.yaml`)).exitCode).toBe(0)
    expect(await gateBoth('--fail-on low --waivers guide.yaml')).toEqual({ production: true, staging: false })
  })

  it('names the cluster of a report, and knows it by its address too', async () => {
    await deploys('--cluster production -o json=report.json')
    await accept('--from report.json --waivers reported.yaml')
    expect(await readFile(join(cwd, 'reported.yaml'), 'utf8')).toContain('cluster: production')
    expect(await deploys(`-s ${addresses.production} --waivers reported.yaml`)).toBe(true)
    expect(await deploys(`-s ${addresses.staging} --waivers reported.yaml`)).toBe(false)
  })

  it('limits a waiver to an address if no configured cluster is named', async () => {
    await accept(`-s ${addresses.staging} --waivers address.yaml`)
    expect(await deploys(`-s ${addresses.staging} --waivers address.yaml`)).toBe(true)
    expect(await deploys(`-s ${addresses.production} --waivers address.yaml`)).toBe(false)
  })

  it('applies a stored waiver without a cluster to both', async () => {
    const expires = new Date(Date.now() + 3_600_000).toISOString()
    const waivers = [{ id: 'nodes', check: 'health/survives-node-loss', reason: 'ordered', expires }]
    await writeFile(join(cwd, 'stored.yaml'), JSON.stringify({ waivers }))
    expect(await gateBoth('--fail-on low --waivers stored.yaml')).toEqual({ production: true, staging: true })
  })
})
