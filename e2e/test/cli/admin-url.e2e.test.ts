// @module-tag commands
import { spawn } from 'node:child_process'
import { copyFile, readFile, writeFile } from 'node:fs/promises'
import {
  deployment,
  failedInARow,
  failingCalls,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { binary, fixture, preflight, type Report } from '../../src/preflight.ts'

const token = 'key_s3cr3t'
/** The simulated nodes run in this process, which a busy machine can delay. */
const env = {
  RESTATE_AUTH_TOKEN: token,
  RESTATE_PREFLIGHT_CONNECT_TIMEOUT: '60s',
  RESTATE_PREFLIGHT_RPC_TIMEOUT: '60s',
}
const healthy = { deployments: [deployment()], services: [service()] }
const broken = {
  ...healthy,
  invocations: invocations([
    openCalls({ status: 'paused', count: 3 }),
    openCalls({ status: 'pending', count: 200 }),
  ]),
  failingCalls: [failingCalls({ status: 'paused', count: 3, queued: 200, oldestSeconds: 750 })],
}
const words = (text: string): string => text.replaceAll(/\s+/g, ' ')

describe('an Admin API that requires a token', () => {
  let cluster: SimulatedCluster
  let url: string
  beforeAll(async () => {
    cluster = await simulate({ services: healthy, adminToken: token })
    url = cluster.adminUrl ?? ''
  })
  afterAll(() => cluster.stop())

  it('is enough for check, wait and status', async () => {
    const [check, wait, status] = await Promise.all([
      preflight(['check', '--admin-url', url], { env }),
      preflight(['wait', '--for', 'serving', '--admin-url', url], { env }),
      preflight(['status', '-o', 'json'], { env: { ...env, RESTATE_ADMIN_URL: url } }),
    ])
    expect(words(check.stdout)).toContain(
      'The service had no traffic in the last 15 min. – services no calls to check – provisioning, health, consistency: not checked (no fabric address was given)',
    )
    expect(check.stdout).toContain(`✓ Restate at ${url}: nothing is stuck`)
    expect(JSON.parse(status.stdout)).toMatchObject({
      scope: { nodes: { status: 'not-examined' }, services: { status: 'examined' } },
      cluster: { lifecycle: { state: 'not-examined' }, services: { count: 1 } },
    })
    expect([check, wait, status].map(({ exitCode }) => exitCode)).toEqual([0, 0, 0])
  })

  it('lets no gate pass with a wrong token, and does not show the token', async () => {
    const { exitCode, stdout } = await preflight(['check', 'pre-deploy', '--admin-url', url, '-v'], {
      env: { RESTATE_AUTH_TOKEN: 'key_wr0ng' },
    })
    expect(exitCode).toBe(3)
    expect(stdout).toContain('RP4020')
    expect(stdout).not.toContain('wr0ng')
  })

  it('gets no token if it was found from the nodes, or is only named by the variable of Restate', async () => {
    const { stdout, exitCode } = await preflight(['check', '-s', cluster.addresses[0] ?? ''], {
      env: { ...env, RESTATE_ADMIN_URL: url },
    })
    expect(words(stdout)).toMatch(/services: not checked \(port \d+ requires a token\)/)
    expect(exitCode).toBe(0)
  })

  it('is suggested for an admin port in -s, and is not enough for questions about nodes', async () => {
    const [wrongFlag, canI] = await Promise.all([
      preflight(['check', '-s', url]),
      preflight(['can-i', 'stop', 'n1', '--admin-url', url], { env }),
    ])
    expect(words(wrongFlag.stdout)).toContain('pass it with --admin-url')
    expect(canI).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('RP1047') })
  })

  it('runs the rule in the documentation, with the token in a file', async () => {
    await copyFile(
      new URL('../../../docs/examples/private-services.ts', import.meta.url),
      fixture('private-services.ts'),
    )
    await writeFile(fixture('admin.token'), `${token}\n`)
    const config = {
      clusters: { cloud: { adminUrl: url, adminTokenFile: 'admin.token' } },
      plugins: ['./private-services.ts'],
    }
    await writeFile(fixture('admin.config.json'), JSON.stringify(config))
    const { stdout } = await preflight(['check', '--config', fixture('admin.config.json'), '-o', 'json'])
    expect((JSON.parse(stdout) as Report).findings).toMatchObject([
      { check: 'acme/services-private', summary: 'Cart is public' },
    ])
    expect(stdout).not.toContain(token)
  })

  it('shows an outage without counting it before a deployment or before a node stops', async () => {
    cluster.setServices(broken)
    const both = ['-s', cluster.addresses[0] ?? '', '--admin-url', url]
    const [check, preDeploy, canI] = await Promise.all([
      preflight(['check', ...both], { env }),
      preflight(['check', 'pre-deploy', ...both], { env }),
      preflight(['can-i', 'stop', 'n1', ...both], { env }),
    ])
    expect(words(check.stdout)).toContain(
      '✗ simulated: all calls to Cart/add fail 3 nodes · Restate 1.8.1 For 12 min. 203 calls wait. The nodes are healthy.',
    )
    expect(words(check.stdout)).toContain('restate-preflight calls Cart/add')
    expect(words(check.stdout.replaceAll('\\\n', ''))).toContain(
      `RESTATE_ADMIN_URL=${url} xargs -rn1 -P4 restate -y invocations resume`,
    )
    expect(preDeploy.stdout).toContain('ADVISORY  All calls to Cart/add fail')
    expect(words(canI.stdout)).toContain(
      'All calls to Cart/add fail (services/calls-succeed). This does not change the answer.',
    )
    expect([check, preDeploy, canI].map(({ exitCode }) => exitCode)).toEqual([1, 0, 0])
  })

  it('shows no password of an error, and with `callErrors: code` no payload, also from a saved snapshot', async () => {
    const reason = "card 4242 was refused by 'https://ann:hunter2@bank/pay?key=hunter2'"
    cluster.setServices({
      ...broken,
      failingCalls: [failingCalls({ status: 'paused', count: 3, reason })],
      outcomes: outcomes([handlerOutcomes({ failedInARow: failedInARow({ reason: `[402] ${reason}` }) })]),
    })
    await writeFile(fixture('codes.config.json'), JSON.stringify({ callErrors: 'code' }))
    const codes = ['--config', fixture('codes.config.json')]
    const shown = async (name: string, ...args: readonly string[]) => {
      const saving = ['-o', 'json', '--save-snapshot', fixture(name)]
      const { stdout } = await preflight(['check', ...args, ...saving], { env })
      return `${stdout}${await readFile(fixture(name), 'utf8')}`
    }

    const texts = await shown('texts.json', '--admin-url', url)
    expect(texts).toContain("card 4242 was refused by 'https://***@bank/pay?key=***'")
    expect(texts).not.toContain('hunter2')
    for (const text of await Promise.all([
      shown('codes.json', '--admin-url', url, ...codes),
      shown('again.json', '--from', fixture('texts.json'), ...codes),
    ])) {
      expect(text).toContain('Error: RT0007, text hidden.')
      expect(text).toContain('[402] text hidden')
      expect(text).not.toContain('card 4242')
    }
  })

  it('selects its runs in the history, where the variable of Restate hides no others', async () => {
    const history = ['--history', fixture('admin-runs.db'), '-o', 'json']
    const shown = async (args: readonly string[], RESTATE_ADMIN_URL = '') => {
      const { stdout, stderr } = await preflight([...args, ...history], { env: { RESTATE_ADMIN_URL } })
      return stdout === '' ? stderr : (JSON.parse(stdout) as { readonly cluster: string }).cluster
    }
    const other = 'http://127.0.0.1:1'
    await preflight(['check', '--record', '--admin-url', url, ...history], { env })
    expect(await shown(['history'], other)).toBe(url)
    await preflight(['check', '--record', '--admin-url', other, '--settle', '0', ...history])
    expect(
      await Promise.all([
        shown(['history'], url),
        shown(['trend', 'services', '--admin-url', `${url}/`], other),
      ]),
    ).toEqual([url, url])
  })

  it('is enough for the dashboard and the history', async () => {
    const [port] = await findFreePorts(1)
    const history = ['--history', fixture('admin-history.db')]
    const server = spawn(
      binary(),
      ['serve', '--admin-url', url, '--listen', `127.0.0.1:${port}`, ...history],
      {
        env: { ...process.env, ...env },
        stdio: 'ignore',
      },
    )
    onTestFinished(() => void server.kill())
    const page = await vi.waitFor(async () => {
      const text = words(await (await fetch(`http://127.0.0.1:${port}/clusters/default`)).text())
      expect(text).toContain('data-name="Cart"')
      return text
    }, eventually)
    const [, , open] = page.slice(page.indexOf('data-name="Cart"')).matchAll(/<td[^>]*>([^<]*)/gu)
    expect(open?.[1]).toBe('203')
    expect(page).not.toContain(token)
    expect((await preflight(['trend', 'calls-waiting', ...history])).stdout).toContain('203')
    const ofCart = await preflight(['trend', 'service-calls-waiting', '--service', 'Cart', ...history])
    expect(ofCart.stdout).toContain('Cart  now 203')
    const timeline = await fetch(`http://127.0.0.1:${port}/api/clusters/default/timeline`)
    expect(await timeline.json()).toMatchObject({
      trends: expect.arrayContaining([
        expect.objectContaining({
          service: 'Cart',
          title: 'Waiting calls of Cart',
          points: expect.arrayContaining([{ at: expect.any(String), value: 203 }]),
        }),
      ]),
    })
  })
})
