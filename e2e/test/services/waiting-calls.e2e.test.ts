// @module-tag depth
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { serveEndpoint, serveServices } from '@restate-preflight/local-cluster'
import { type Context, createEndpointHandler, object, service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'
import { fixture, problems } from '../../src/preflight.ts'

const works = async (): Promise<void> => undefined
const logger = () => undefined

const waitsLong = "status <> 'completed' AND modified_at < now() - INTERVAL '11 seconds'"

it('names the key through which a release sends more calls than it serves', async () => {
  const { deploy, repeat, keepCalling, ask, until, judged } = await startOwnServer()
  await deploy(service({ name: 'Cart', handlers: { add: works } }))
  await repeat(40, 'call', 'Cart/add')
  const add = (context: Context) =>
    context.objectClient<{ take: typeof works }>({ name: 'Stock' }, 'all').take()
  await deploy(
    service({ name: 'Cart', handlers: { add } }),
    object({ name: 'Stock', handlers: { take: () => delay(1_000) } }),
  )
  keepCalling('Cart/add', 250)
  expect(await ask('verify')).toMatchObject({ exitCode: 1 })
  await until(3, waitsLong)
  const report = await judged()
  expect(report.gate.exitCode).toBe(1)
  expect(report.findings.find(({ key }) => key === 'Cart')?.details).toContain(
    'Calls wait for calls to Stock/take, which wait for the key "all" of Stock (',
  )
})

it('says what calls wait for if hanging calls hold all slots, and none has ever ended', async () => {
  const { deploy, repeat, until, judged } = await startOwnServer({
    env: {
      RESTATE_WORKER__INVOKER__CONCURRENT_INVOCATIONS_LIMIT: '5',
    },
  })
  await deploy(service({ name: 'Mail', handlers: { send: () => new Promise<void>(logger) } }))
  await repeat(25, 'send', 'Mail/send')
  await until(25, waitsLong)
  expect((await judged()).findings).toMatchObject([
    {
      details: 'Calls wait for the limit invoker-concurrency.',
      impact: expect.stringMatching(/^20 calls wait/),
    },
  ])
})

it('has one finding for an endpoint that answers no call, and a restart heals it', async () => {
  const { running, developer, repeat, until, judged, node } = await startOwnServer()
  const services = ['Cart', 'Mail'].map((name) => service({ name, handlers: { run: works } }))
  let serve = createEndpointHandler({ services, logger })
  const endpoint = await serveEndpoint((request, response) => serve(request, response), node)
  await developer.register(endpoint)
  for (const { name } of services) await repeat(30, 'call', `${name}/run`)
  serve = logger
  for (const { name } of services) await repeat(10, 'send', `${name}/run`)
  await until(20, waitsLong)
  const report = await judged()
  await endpoint[Symbol.asyncDispose]()
  expect(problems(report)).toEqual(['services/deployments-answer no-answer cluster'])
  expect(report.cluster.impact.effect).toContain(`at ${endpoint.uri}/ answers no call`)

  running.use(await serveServices(services, endpoint))
  await until(80, "completion_result = 'success'")
  expect(await judged()).toMatchObject({ verdict: 'ok' })
})

it('leads with the paused calls that calls of another service wait for', async () => {
  const { deploy, repeat, until, judged } = await startOwnServer()
  const charge = vi.fn(works)
  const order = (context: Context) =>
    context.serviceClient<{ charge: typeof works }>({ name: 'Bank' }).charge()
  const options = { retryPolicy: { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' } } as const
  await deploy(
    service({ name: 'App', handlers: { order } }),
    service({ name: 'Bank', handlers: { charge }, options }),
  )
  await repeat(30, 'call', 'App/order')
  charge.mockRejectedValue(new Error('the bank is closed'))
  await repeat(10, 'send', 'App/order')
  await until(20, waitsLong)
  const report = await judged()
  expect(report.cluster.impact.problem).toBe('all calls to Bank/charge fail')
  expect(report.findings).toMatchObject([
    { key: 'Bank' },
    { details: expect.stringContaining('Calls wait for calls to Bank/charge, which are paused.') },
  ])
})

it('passes the same code again, although half of its calls poll by throwing and others wait for a person', async () => {
  const { deploy, keepCalling, ask, until, judged } = await startOwnServer()
  const poll = async (context: Context, number: number) => {
    if (number % 2 === 0 && Date.now() - (await context.date.now()) < 12_000) throw new Error('not ready')
  }
  const approve = (context: Context) => context.run(works).then(() => context.awakeable().promise)
  const options = { retryPolicy: { initialInterval: 2_000, maxInterval: 2_000 } }
  const code = service({ name: 'Job', handlers: { poll, approve }, options })
  await deploy(code)
  for (const handler of ['poll', 'approve']) keepCalling(`Job/${handler}`, 500)
  await until(40, "completion_result = 'success'")
  await deploy(code)
  const verified = await ask('verify')
  expect(verified.stdout).toMatch(/^✓ Job, revision 2, fails no more[^]*✓ Job\/approve[^]*✓ Job\/poll/)
  expect(await judged()).toMatchObject({ verdict: 'ok' })
})

it('lets a call poll for its duration, with a queue behind it and across a release', async () => {
  const { deploy, repeat, until, judged } = await startOwnServer()
  let isReady = false
  const provision = async (context: Context) => {
    await context.run(works)
    if (!isReady) throw new Error('not ready')
  }
  const options = { retryPolicy: { initialInterval: 2_000, maxInterval: 2_000 } }
  const code = object({ name: 'Machine', handlers: { provision }, options })
  const config = fixture('duration.yaml')
  await writeFile(config, 'outages: { Machine: { duration: 20m } }')
  await deploy(code)
  await repeat(6, 'send', 'Machine/one/provision')
  await until(6, waitsLong)
  expect((await judged()).gate.exitCode).toBe(1)
  const before = problems(await judged('--config', config))
  await deploy(code)
  expect([before, problems(await judged('--config', config))]).toEqual([[], []])
  isReady = true
  await until(6, "completion_result = 'success'")
})
