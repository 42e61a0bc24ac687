// @module-tag depth
// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveEndpoint,
  serveServices,
  type ServiceEndpoint,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import * as oldSdk from 'restate-sdk-1-4'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, fixture, preflight, problems, type Report } from '../../src/preflight.ts'
import { billing, cart, type Switches } from './shop.ts'
import { type Fault, solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const maxSeconds = 3
const patient = ['deployments-answer', 'calls-succeed', 'calls-start', 'no-deadlocks']

/** The steps build on each other. */
describe('services on a real server', () => {
  stopAfterFailure()
  const switches: Switches = { isBroken: false }
  const running = new AsyncDisposableStack()
  let cluster: LocalCluster
  let developer: Developer
  let billingEndpoint: ServiceEndpoint
  let latestCart: string

  beforeAll(async () => {
    const env = {
      RESTATE_WORKER__INVOKER__CONCURRENT_INVOCATIONS_LIMIT: '5',
      // Nothing listens on this port.
      RESTATE_INGRESS__KAFKA_CLUSTERS: '[{name="main",brokers=["PLAINTEXT://127.0.0.1:1"]}]',
    }
    cluster = running.use(await startCluster({ nodes: 1, env }))
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    developer = developerAt(cluster.node('n1'))
    const checks = Object.fromEntries(
      patient.map((name) => [`services/${name}`, { options: { maxSeconds } }]),
    )
    await writeFile(fixture('services.config.json'), JSON.stringify({ checks }))
  })
  afterAll(() => running.disposeAsync())

  const adminUrl = () => cluster.node('n1').adminUrl
  const configured = () => ['--config', fixture('services.config.json')]
  const alone = (...args: readonly string[]) =>
    preflight([...args, '--admin-url', adminUrl(), ...configured()])
  const judged = async (): Promise<Report> =>
    JSON.parse((await alone('check', '-o', 'json')).stdout) as Report
  const solved = (...faults: readonly Fault[]) =>
    solve(cluster, { args: ['services', ...configured()], faults })
  const deploy = async (definition: Parameters<typeof serveServices>[0][number]) =>
    developer.register(running.use(await serveServices([definition], cluster)))
  const send = (count: number, target: (index: number) => string, input?: unknown) =>
    Promise.all(Array.from({ length: count }, (_, index) => developer.send(target(index), { input })))
  const untilCount = (condition: string, count: number) =>
    vi.waitFor(
      async () =>
        expect(await developer.sql(`SELECT count(*) AS n FROM sys_invocation WHERE ${condition}`)).toEqual([
          { n: count },
        ]),
      { ...eventually, interval: 500 },
    )
  const untilFound = (...expected: readonly string[]) =>
    vi.waitFor(async () => {
      const report = await judged()
      expect(problems(report).toSorted()).toEqual(expected.map((one) => `services/${one} cluster`))
      return report
    }, eventually)

  it('finds a deployment whose SDK is too old, and refuses upgrades that would reject it', async () => {
    const hello = { name: 'Old', handlers: { hello: async () => 'hello' } } as const
    const old = running.use(
      await serveEndpoint(oldSdk.endpoint().bind(oldSdk.service(hello)).http2Handler(), cluster),
    )
    await expect(developer.register(old)).rejects.toThrow('META0012')
    // Only a server before 1.6 registers it, so the registry gets what such a server has stored for SDK 1.4.0.
    await deploy(service(hello))
    const stored = { supported_protocol_versions: { start: 1, end: 2 }, 'ty/Http/address': `${old.uri}/` }
    const patch = Object.entries(stored).map(([path, value]) => ({
      op: 'replace',
      path: `/deployments_v2/0/${path}`,
      value,
    }))
    await cluster.patchMetadata('schema_registry', JSON.stringify(patch))
    // A call that the ingress still accepts would end with an error, which the later steps would count.
    await expect
      .poll(async () => JSON.stringify(await developer.admin('GET', '/deployments')), eventually)
      .toContain('"max_protocol_version":2')
    await expect(developer.call('Old/hello')).rejects.toThrow(/ 400 .*deprecated/)

    const plan = await preflight(['plan', 'upgrade', '--to', '1.9.0', '-s', cluster.node('n1').address])
    expect(plan.stdout.replaceAll(/\s+/g, ' ')).toContain('Restate 1.9.0 rejects all calls to Old')
    expect(plan.exitCode).toBe(5)

    await solved({
      fault: 'A deployment of SDK 1.4.0 was registered before the upgrade to Restate 1.6',
      finds: ['services/protocol-supported deprecated'],
      choices: { URL: running.use(await serveServices([service(hello)], cluster)).uri },
    })
    expect(await developer.call('Old/hello')).toBe('hello')
  })

  it('finds nothing in a busy service with retries, long sleeps and calls that queue behind them', async () => {
    latestCart = await deploy(cart(switches))
    billingEndpoint = await serveServices([billing(switches)], cluster)
    running.defer(() => billingEndpoint[Symbol.asyncDispose]())
    await developer.register(billingEndpoint, { additional_headers: { 'x-key': 's3cr3t' } })
    await send(3, (index) => `Cart/patient${index}/remind`)
    await developer.send('Cart/later/add', { delay: '1h' })
    const stop = new AbortController()
    const load = Array.from({ length: 4 }, async () => {
      while (!stop.signal.aborted) await developer.call('Billing/flaky')
    })
    await untilCount(`status = 'suspended' AND modified_at < now() - INTERVAL '${maxSeconds} seconds'`, 3)
    const [report, screen] = await Promise.all([judged(), alone('check')])
    stop.abort()
    await Promise.all(load)

    expect(report).toMatchObject({ verdict: 'ok', findings: [] })
    expect(screen.stdout).toMatch(/: the services work[^]*\d+ calls succeeded in the last 15 min\./)
    const command = `RESTATE_ADMIN_URL=${adminUrl()} restate invocations kill Cart`
    await followAdvice({ actions: [{ text: '', command }] }, {}, { kills: true })
    await untilCount("status <> 'completed'", 0)
  })

  it('finds keys that hang behind a paused call and behind a call to the own key', async () => {
    switches.isBroken = true
    await developer.send('Cart/paused/charge')
    await developer.send('Cart/self/callSelf')
    await send(200, (index) => `Cart/${index % 2 === 0 ? 'paused' : 'self'}/add`)
    const report = await untilFound('calls-succeed paused', 'no-deadlocks deadlock')
    expect(report.cluster.impact.problem).toBe('all calls to Cart/add are stuck')
    expect(findingOf(report, 'services/calls-succeed')).toMatchObject({
      severity: 'high',
      summary: '1 call is paused in Cart',
      details: `Error: RT0007, the bank is closed. Handler: charge. Deployment: ${latestCart}.`,
      impact: expect.stringMatching(/^101 calls wait, the oldest for \d+ (?:s|min)\.$/),
    })
    expect(findingOf(report, 'services/no-deadlocks')).toMatchObject({ severity: 'high', magnitude: 102 })

    switches.isBroken = false
    await solved(
      { fault: 'A call is paused, and 100 calls wait for its key', finds: ['services/calls-succeed paused'] },
      { fault: 'A handler calls its own key', finds: ['services/no-deadlocks deadlock'] },
    )
    await untilCount("status <> 'completed'", 0)
  })

  it('finds a delayed call and a subscription whose handler was removed', async () => {
    const source = 'kafka://main/orders'
    await developer.admin('POST', '/subscriptions', { source, sink: 'service://Cart/expire' })
    expect((await judged()).findings).toMatchObject([{ message: 'idle', severity: 'info' }])

    await developer.send('Cart/soon/expire', { delay: '1h' })
    await deploy(cart(switches, { hasExpire: false }))
    await solved(
      { fault: 'A handler with a delayed call is removed', finds: ['services/handlers-exist scheduled'] },
      {
        fault: 'The handler of a subscription is removed',
        finds: ['services/subscriptions-deliver sink-missing'],
      },
    )

    await deploy(cart(switches))
    await developer.send('Cart/due/expire', { delay: '5s' })
    await deploy(cart(switches, { hasExpire: false }))
    await untilCount("status = 'paused'", 1)
    await solved({
      fault: 'A delayed call comes due after its handler was removed',
      finds: ['services/handlers-exist missing'],
      byHand: { before: async () => (latestCart = await deploy(cart(switches))) },
    })
    await untilCount("status <> 'completed'", 0)
  })

  it('finds calls whose deployment was removed by force while they slept', async () => {
    await send(24, (index) => `Cart/sleeper${index}/sleep`, 3_600_000)
    await untilCount("status = 'suspended'", 24)
    const removed = latestCart
    latestCart = await deploy(cart(switches))
    await developer.remove(removed)
    const finding = findingOf(
      await untilFound('deployments-registered removed'),
      'services/deployments-registered',
    )
    expect(finding).toMatchObject({ key: removed, severity: 'medium', magnitude: 24 })

    await solved({
      fault: 'A deployment is removed while calls sleep on it',
      finds: ['services/deployments-registered removed'],
    })

    await untilCount("status = 'suspended'", 24)
    await developer.remove(latestCart)
    const { deployments } = (await developer.admin('GET', '/deployments')) as {
      readonly deployments: readonly {
        readonly id: string
        readonly services: readonly { readonly name: string }[]
      }[]
    }
    for (const { id, services } of deployments) if (services[0]?.name === 'Cart') await developer.remove(id)
    await solved({
      fault: 'The last deployment of a service is removed while calls sleep on it',
      finds: ['services/deployments-registered service-removed'],
      kills: true,
    })
  })

  it('finds a service whose calls all fail, in every command, and lets the cure be deployed', async () => {
    switches.isBroken = true
    await send(3, () => 'Billing/charge')
    const report = await untilFound('calls-succeed all-fail')
    expect(report.gate.exitCode).toBe(1)

    const address = cluster.node('n1').address
    const [withNodes, status, gate, waited] = await Promise.all([
      preflight(['check', '-s', address, '--settle', '0', ...configured()]),
      alone('status'),
      preflight(['gate', 'pre-deploy', '--admin-url', adminUrl(), ...configured(), '--', 'echo', 'deployed']),
      alone('wait', '--for', 'services/calls-succeed', '--timeout', '3s'),
      alone('capture', '-o', fixture('services.capture.json')),
    ])
    expect(withNodes.stdout).toMatch(
      /^✗ \S+: all calls to Billing\/charge fail[^]*3 calls wait, the oldest for/,
    )
    expect(status.stdout).toContain('All calls to Billing/charge fail.')
    expect(gate).toMatchObject({
      exitCode: 0,
      stdout: 'deployed',
      stderr: expect.stringContaining('All calls to Billing/charge fail'),
    })
    expect(waited.exitCode).toBe(4)
    expect(await readFile(fixture('services.capture.json'), 'utf8')).not.toMatch(
      new RegExp(`s3cr3t|Billing|bank|${RegExp.escape(cluster.hostAddress)}`),
    )
    const replayed = await preflight([
      'check',
      '--from',
      fixture('services.capture.json'),
      ...configured(),
      '-o',
      'json',
    ])
    expect(problems(JSON.parse(replayed.stdout) as Report)).toEqual(problems(report))

    const repair = { before: async () => (switches.isBroken = false) }
    await solved({
      fault: 'A handler throws in every call',
      finds: ['services/calls-succeed all-fail'],
      byHand: repair,
    })
    // The first success ends the outage. The other calls must end before the handler breaks again.
    await untilCount("target_service_name = 'Billing' AND status <> 'completed'", 0)
    switches.isBroken = true
    await developer.send('Billing/charge')
    await solved({
      fault: 'A handler throws in one call',
      finds: ['services/calls-succeed retried'],
      kills: true,
    })
    switches.isBroken = false
  })

  it('finds a service that was stopped, also with the configuration of the former plugin', async () => {
    await billingEndpoint[Symbol.asyncDispose]()
    await developer.send('Billing/charge')
    const config = {
      plugins: ['@restate-preflight/plugin-services'],
      collectors: { 'services.deployments': { options: { adminUrl: adminUrl() } } },
      checks: { 'services/deployments-answer': { options: { maxSeconds } } },
    }
    await writeFile(fixture('former.config.json'), JSON.stringify(config))
    const args = ['services', '--config', fixture('former.config.json'), '--settle', '0']
    const finding = await vi.waitFor(
      async () => findingOf(await check(cluster.node('n1').address, { args }), 'services/deployments-answer'),
      eventually,
    )
    expect(finding).toMatchObject({
      severity: 'high',
      summary: `Restate cannot reach Billing at ${billingEndpoint.uri}/`,
    })

    const restart = async () => (billingEndpoint = await serveServices([billing(switches)], billingEndpoint))
    await solved({
      fault: 'A service is down while a call waits for it',
      finds: ['services/deployments-answer silent'],
      byHand: { before: restart },
    })
  })

  it('finds calls that hang in all slots of the invoker', async () => {
    await send(8, () => 'Billing/hang')
    await untilCount("status = 'running'", 5)
    const hello = developer.call('Old/hello')
    const report = await untilFound('calls-start none-start')
    expect(findingOf(report, 'services/calls-start')).toMatchObject({ severity: 'high', magnitude: 4 })

    await solved({
      fault: 'Calls hang in all slots of the invoker',
      finds: ['services/calls-start none-start'],
      repeat: true,
    })
    expect(await hello).toBe('hello')
  })
})
