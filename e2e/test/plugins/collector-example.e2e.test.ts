// @module-tag commands
import { cp, readFile, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { createServer as createSecureServer, type Server as SecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { check, findingOf, fixture, preflight, type Report } from '../../src/preflight.ts'

let cluster: SimulatedCluster
let loadBalancer: Server
let url = ''

const config = () => fixture('load-balancer.config.json')

const listen = async (server: Server | SecureServer): Promise<number> => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

beforeAll(async () => {
  cluster = await simulate({ nodes: 1 })
  loadBalancer = createServer((_, response) => response.end())
  url = `http://127.0.0.1:${await listen(loadBalancer)}`
  await cp(join(repository, 'docs/examples/load-balancer.ts'), fixture('load-balancer.ts'))
  await writeFile(
    config(),
    JSON.stringify({
      plugins: ['./load-balancer.ts'],
      clusters: { shop: { addresses: cluster.addresses } },
      collectors: { 'acme.load-balancer': { options: { url } } },
    }),
  )
})

afterAll(() => cluster.stop())

const judged = () =>
  check(cluster.addresses[0] ?? '', { args: ['acme', '--config', config(), '--confirm', 'off'] })

const outcomeOf = ({ checks }: Report) => checks.find(({ id }) => id === 'acme/load-balancer-answers')

/** docs/how-to/collect-your-own-facts.md, with a simulated cluster. */
describe('the example for a load balancer', () => {
  it('passes while it answers', async () => {
    const report = await judged()
    expect(outcomeOf(report)).toMatchObject({ outcome: 'pass' })
    expect(report.run.effects).toContain('http-read')
  })

  it('finds that it does not answer, also in the saved snapshot', async () => {
    await new Promise((resolve) => loadBalancer.close(resolve))
    const report = await judged()
    const finding = {
      severity: 'high',
      summary: `The load balancer does not answer at ${url}`,
      actions: [{ text: 'Check its target group.' }],
    }
    expect(findingOf(report, 'acme/load-balancer-answers')).toMatchObject(finding)
    const { stdout, exitCode } = await preflight([
      ...['check', 'acme', '--from', report.snapshotFile, '--config', config(), '-o', 'json'],
    ])
    expect(exitCode).toBe(1)
    expect(findingOf(JSON.parse(stdout) as Report, 'acme/load-balancer-answers')).toMatchObject(finding)
  })

  it.each([['--cluster', 'shop'], ['--all']])('fails in status %s too', async (...flags) => {
    const { stdout } = await preflight(['status', ...flags, '--config', config()])
    expect(stdout).toContain('The load balancer does not answer')
    expect(stdout).not.toMatch(/^✓/u)
  })

  it('is unknown if the snapshot was saved without the plugin', async () => {
    const plain = fixture('without-load-balancer.json')
    await preflight(['check', '-s', cluster.addresses[0] ?? '', '--save-snapshot', plain])
    const { stdout } = await preflight([
      ...['check', 'acme', '--from', plain, '--config', config(), '-o', 'json'],
    ])
    expect(outcomeOf(JSON.parse(stdout) as Report)).toMatchObject({
      outcome: 'unknown',
      reason: expect.stringContaining('RP6003'),
    })
  })
})

describe('the example for Kubernetes', () => {
  const pem = fixture('tls/server.pem')
  const token = 'hunter2-of-the-service-account'
  let api: SecureServer
  let ready = 1

  beforeAll(async () => {
    api = createSecureServer(
      { cert: await readFile(pem), key: await readFile(fixture('tls/server.key')) },
      ({ url = '', headers }, response) => {
        if (headers.authorization !== `Bearer ${token}`) return void response.writeHead(403).end()
        const set = { spec: { template: { metadata: {} } }, status: { readyReplicas: ready } }
        response.end(
          JSON.stringify(url.includes('/statefulsets/') ? set : { items: [{ spec: { selector: {} } }] }),
        )
      },
    )
    await cp(join(repository, 'docs/examples/kubernetes-pods.ts'), fixture('kubernetes-pods.ts'))
    await writeFile(fixture('token'), token)
    const options = { api: `https://localhost:${await listen(api)}`, tokenFile: fixture('token') }
    const settings = { plugins: ['./kubernetes-pods.ts'] }
    const trusting = { 'acme.pods': { options, tls: { ca: 'tls/server.pem' } } }
    await writeFile(fixture('pods.config.json'), JSON.stringify({ ...settings, collectors: trusting }))
    const plain = { 'acme.pods': { options } }
    await writeFile(fixture('distrust.config.json'), JSON.stringify({ ...settings, collectors: plain }))
  })

  afterAll(() => {
    api.close()
  })

  const pods = (config: string) =>
    check(cluster.addresses[0] ?? '', {
      args: ['acme', '--config', fixture(config), '--confirm', 'off'],
    })

  const outcomesOf = ({ checks }: Report) =>
    checks.filter(({ id }) => id.startsWith('acme/')).map(({ outcome }) => outcome)

  it('trusts the authority from the configuration, and does not store the token', async () => {
    const report = await pods('pods.config.json')
    expect(outcomesOf(report)).toEqual(['pass', 'pass'])
    ready = 0
    const worse = await pods('pods.config.json')
    expect(findingOf(worse, 'acme/pods-ready')).toMatchObject({
      summary: 'Only 0 of 1 registered nodes have a ready pod',
    })
    expect(JSON.stringify([report, worse])).not.toContain('hunter2')
    expect(await readFile(worse.snapshotFile, 'utf8')).not.toContain('hunter2')
  })

  it('is unknown without that authority', async () => {
    const report = await pods('distrust.config.json')
    expect(outcomesOf(report)).toEqual(['unknown', 'unknown'])
    expect(report.checks.find(({ id }) => id === 'acme/pods-ready')?.reason).toContain('RP5009')
  })
})
