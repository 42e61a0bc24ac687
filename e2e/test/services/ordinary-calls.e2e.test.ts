// @module-tag one-node
// @module-tag slow
import { setTimeout as delay } from 'node:timers/promises'
import { serveEndpoint } from '@restate-preflight/local-cluster'
import {
  type Context,
  createEndpointHandler,
  object,
  type ObjectContext,
  service,
} from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { startOwnServer } from '../../src/own-server.ts'
import type { Report } from '../../src/preflight.ts'

const never = new Promise<void>(() => undefined)
const olderThan = (seconds: number) => `created_at < now() - INTERVAL '${seconds} seconds'`
const problemsIn = ({ cluster }: Report) => cluster.outages.map(({ problem }) => problem).sort()

it('reports calls that hang at every read, and no work that moves or sleeps', async () => {
  const { deploy, developer, repeat, keepCalling, until, judged } = await startOwnServer()
  let isBusy = false
  let turn = Promise.resolve()
  const later = (work: (context: Context) => Promise<unknown>) => async (context: Context) =>
    void (await (isBusy ? work(context) : delay(300)))
  const handlers = {
    hang: later(() => never),
    awaitWithTimeout: later((context) => context.awakeable().promise.orTimeout({ hours: 1 })),
    sleep: later((context) => context.sleep({ seconds: 12 })),
    sleepLong: later((context) => context.sleep({ hours: 1 })),
    takeTurns: later((context) => context.run('job', () => (turn = turn.then(() => delay(500))))),
  }
  await deploy(service({ name: 'Jobs', handlers }))
  for (const name of Object.keys(handlers)) await repeat(25, 'send', `Jobs/${name}`)
  await until(125, "status = 'completed'")
  isBusy = true
  await Promise.all(Array.from({ length: 150 }, () => developer.send('Jobs/takeTurns')))
  keepCalling('Jobs/hang', 150)
  for (const name of ['awaitWithTimeout', 'sleep', 'sleepLong']) keepCalling(`Jobs/${name}`, 700)
  await until(5, `target_handler_name = 'awaitWithTimeout' AND status <> 'completed' AND ${olderThan(11)}`)
  for (let read = 0; read < 3; read++)
    expect(problemsIn(await judged())).toEqual([
      'all calls to Jobs/awaitWithTimeout are stuck',
      'all calls to Jobs/hang are stuck',
    ])
})

it('keeps an outage through a registration and a move, and never blames the fix', async () => {
  const { deploy, developer, repeat, until, judged, ask } = await startOwnServer()
  let attempt: () => Promise<unknown> = async () => undefined
  const add = async (context: Context | ObjectContext) => {
    await context.run('begin', () => 1)
    await attempt()
  }
  const code = [
    service({
      name: 'Cart',
      handlers: { add },
      options: { retryPolicy: { initialInterval: 300, maxInterval: 500, maxAttempts: 10_000 } },
    }),
    object({
      name: 'Stock',
      handlers: { add },
      options: { retryPolicy: { maxAttempts: 1, onMaxAttempts: 'pause' } },
    }),
  ]
  await deploy(...code)
  for (const target of ['Cart/add', 'Stock/main/add']) await repeat(20, 'call', target)
  attempt = () => Promise.reject(new Error('no price'))
  const ids = await Promise.all([1, 2, 3, 4].map(() => developer.send('Cart/add')))
  await repeat(6, 'send', 'Stock/main/add')
  await until(10, `status <> 'completed' AND ${olderThan(12)}`)
  const handlersIn = async () => (await judged()).cluster.outages.map(({ service }) => service).sort()
  expect(await handlersIn()).toEqual(['Cart', 'Stock'])

  await deploy(...code)
  expect(await handlersIn()).toEqual(['Cart', 'Stock'])
  for (const id of ids) await developer.admin('PATCH', `/invocations/${id}/pause`)
  await until(5, "status = 'paused'")
  expect(await handlersIn()).toEqual(['Cart', 'Stock'])

  const result = Promise.withResolvers<void>()
  attempt = () => result.promise
  for (const id of ids) await developer.admin('PATCH', `/invocations/${id}/resume?deployment=latest`)
  const moved = await ask('check')
  expect(moved).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('Cart/add') })
  expect(moved.stdout).not.toMatch(/began with revision|roll back/)
  expect(await ask('verify', '--for', '1s')).toMatchObject({ exitCode: 3 })

  result.reject(new Error('still no price'))
  await until(4, "last_failure LIKE '%still no price%'")
  expect(await ask('verify', '--for', '1s')).toMatchObject({
    exitCode: 3,
    stdout: expect.stringMatching(/have\s+failed\s+again/),
  })
  expect(await ask('check')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/still\s+no\s+price/),
  })

  attempt = async () => undefined
  await until(24, "target_service_name = 'Cart' AND status = 'completed'")
  expect(await handlersIn()).toEqual(['Stock'])
})

it('reports a first deployment behind a proxy that buffers requests until they break', async () => {
  const { running, developer, repeat, until, judged, node } = await startOwnServer()
  const services = [service({ name: 'Cart', handlers: { add: async () => undefined } })]
  const sdk = createEndpointHandler({ services, logger: () => undefined })
  let requests = 0
  const proxy = await serveEndpoint((request, response) => {
    if (!request.url.startsWith('/invoke')) return sdk(request, response)
    // The proxy's timeout has passed once for each call.
    if (++requests <= 4) setTimeout(() => request.stream.close(8), 3_000)
  }, node)
  await developer.register(running.use(proxy))
  await repeat(4, 'send', 'Cart/add')
  await until(4, olderThan(6))
  expect(problemsIn(await judged())).toEqual(['all calls to Cart/add fail'])
})
