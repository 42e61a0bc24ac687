// @module-tag depth
// @module-tag slow
/** Outages that leave little trace in the calls, each next to a healthy cluster that looks much the same. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { defaultVersion, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { setClockAhead, whyNoServerClock } from '@restate-preflight/local-cluster/harness'
import { type Context, object, type ObjectContext, service } from '@restatedev/restate-sdk'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { followAdvice, listSelected } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { preflight, problems, type Report } from '../../src/preflight.ts'
import { retries } from './jobs.ts'

const olderThan = (seconds: number): string => `created_at < now() - INTERVAL '${seconds} seconds'`
const nothing = async (): Promise<void> => undefined

it('names a clock that was ahead, and frees the keys behind its calls', async ({ skip }) => {
  skip(whyNoServerClock() !== null, `The clock of a server cannot be shifted: ${whyNoServerClock()}`)
  const { deploy, developer, until, judged, node, ingressUrl } = await startOwnServer()
  const gate = Promise.withResolvers<void>()
  const hold = async (context: ObjectContext): Promise<void> => {
    await context.run(() => gate.promise)
    if (context.key === 'retried') throw new Error('the bank is busy')
  }
  const options = { retryPolicy: { initialInterval: 3_600_000, maxInterval: 3_600_000 } }
  await deploy(object({ name: 'Cart', handlers: { add: nothing, hold }, options }))
  const add = (key: string) =>
    fetch(`${ingressUrl}/Cart/${key}/add`, { method: 'POST', signal: AbortSignal.timeout(3_000) }).then(
      ({ status }) => status,
      () => 'timeout',
    )
  const addAll = () => Promise.all(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].map(add))
  await developer.send('Cart/later/add', { delay: '2h' })
  setClockAhead(node.pid ?? 0, 3_600)
  const holders = await Promise.all(['a', 'b'].map((key) => developer.send(`Cart/${key}/hold`)))
  await until(2, 'pinned_deployment_id IS NOT NULL')
  expect(problems(await judged())).toEqual([])

  await node.kill()
  gate.resolve()
  await node.start()
  await vi.waitFor(async () => expect(await add('c')).toBe(200), eventually)
  expect(await addAll()).toEqual(['timeout', 'timeout', 200, 200, 200, 200, 200, 200])
  const report = await judged()
  expect(report.gate.exitCode).toBe(1)
  expect(report.findings[0]).toMatchObject({
    message: 'created-in-future',
    summary: expect.stringContaining('clock'),
    impact: expect.stringMatching(/^4 calls wait until .* 2 calls hold their keys/),
  })
  const due = Date.parse(/until (.*? UTC)/.exec(report.findings[0]?.impact ?? '')?.[1] ?? '')
  const [held] = await developer.sql<{ due: string }>(
    "SELECT max(run_at) AS due FROM sys_vqueues WHERE stage = 'inbox' AND has_lock",
  )
  expect(Math.abs(due - Date.parse(held?.due ?? ''))).toBeLessThanOrEqual(1_000)

  // The command runs some time after the report, and must spare a later call that waits for its next attempt.
  await delay(31_000)
  const retried = await developer.send('Cart/retried/hold')
  await until(1, `id = '${retried}' AND pinned_deployment_id IS NOT NULL AND status <> 'running'`)
  const restart = report.findings[0]?.actions.find(({ text }) => text.includes('kill the 2 calls'))
  expect(await listSelected(restart?.command)).toEqual(holders.toSorted())
  await developer.admin('PATCH', `/invocations/${retried}/kill`)

  await followAdvice(report.findings[0] ?? { actions: [] }, {}, { kills: true })
  await until(2, "target_handler_name = 'hold' AND completion_result = 'success'")
  expect(new Set(await addAll())).toEqual(new Set([200]))
  expect(problems(await judged())).toEqual([])
})

describe.each([defaultVersion, '1.7.12'] as const)('without a journal retention on Restate %s', (version) => {
  const options = { journalRetention: 0, retryPolicy: retries.often }

  it('reports a handler whose calls all fail, but no busy handler with a few retries', async () => {
    const { deploy, developer, until, judged, repeat } = await startOwnServer({ version })
    const run = async (_: Context, input?: string): Promise<void> => {
      if (input === 'poison') throw new Error('the bank is closed')
    }
    const [direct, inner, broken] = ['Direct', 'Inner', 'Broken'].map((name) =>
      service({ name, handlers: { run }, options }),
    )
    const forward = async (context: Context, input?: string) =>
      void context.serviceSendClient(inner!).run(input)
    await deploy(direct!, inner!, broken!, service({ name: 'Outer', handlers: { run: forward }, options }))
    for (let round = 0; round < 4; round++)
      for (const name of ['Direct', 'Outer']) {
        await developer.send(`${name}/run`, { input: 'poison' })
        await repeat(60, 'call', `${name}/run`)
      }
    await until(8, `status <> 'completed' AND ${olderThan(12)}`)
    for (const name of ['Direct', 'Outer']) await repeat(30, 'call', `${name}/run`)
    const healthy = await judged()
    expect([healthy.gate.exitCode, healthy.cluster.outages]).toEqual([0, []])

    for (let call = 0; call < 61; call++) await developer.send('Broken/run', { input: 'poison' })
    const report = await judged()
    expect(report.gate.exitCode).toBe(1)
    expect(report.findings[0]).toMatchObject({ summary: 'All calls to Broken/run fail' })
  })

  it('does not call the removal of a handler compatible with callers that it cannot see', async () => {
    const { deploy, developer, ask, running, node } = await startOwnServer({ version })
    const stock = (name: string, names: readonly string[]) =>
      service({
        name,
        handlers: Object.fromEntries(names.map((handler) => [handler, nothing])),
        options: name === 'Stock' ? options : {},
      })
    const run = (context: Context) =>
      context.serviceClient<{ reserve: () => Promise<void> }>({ name: 'Stock' }).reserve()
    await deploy(stock('Stock', ['view', 'reserve']), stock('Kept', ['view', 'reserve']))
    await deploy(service({ name: 'Order', handlers: { run } }))
    await developer.call('Order/run')
    await developer.call('Stock/view')
    const canRegister = async (definition: ReturnType<typeof stock>, ...flags: readonly string[]) =>
      ask('can-i', 'register', running.use(await serveServices([definition], node)).uri, ...flags)

    expect(await canRegister(stock('Stock', ['view']))).toMatchObject({
      exitCode: 3,
      stdout: expect.stringContaining('--accept removed:Stock/reserve'),
    })
    const yes = { exitCode: 0 }
    expect(await canRegister(stock('Stock', ['view']), '--accept', 'removed:Stock/reserve')).toMatchObject(
      yes,
    )
    expect(await canRegister(stock('Stock', ['view', 'reserve', 'count']))).toMatchObject(yes)
    expect(await canRegister(stock('Kept', ['view']))).toMatchObject(yes)
  })
})

it('finds a stale registration however the release is named', async () => {
  const { developer, ask, running, repeat, ingressUrl, node } = await startOwnServer()
  const cart = service({ name: 'Cart', handlers: { add: nothing } })
  const old = await serveServices([cart], node)
  const id = await developer.register(old)
  await repeat(25, 'call', 'Cart/add')
  const names = [['Cart'], [id], [old.uri], []]
  const verifyAll = () => Promise.all(names.map((name) => ask('verify', ...name, '--for', '5s')))
  expect(await verifyAll()).toMatchObject(names.map(() => ({ exitCode: 0 })))

  await old[Symbol.asyncDispose]()
  running.use(await serveServices([cart, object({ name: 'Wishes', handlers: { add: nothing } })], old))
  expect(await fetch(`${ingressUrl}/Wishes/a/add`, { method: 'POST' })).toMatchObject({ status: 404 })
  const stale = { exitCode: 3, stdout: expect.stringContaining(`can-i register ${old.uri}`) }
  expect(await verifyAll()).toMatchObject(names.map(() => stale))
})

/** Sends each connection to the next of these URLs. */
const balance = async (urls: readonly string[]): Promise<string> => {
  let turn = 0
  const server = createServer((client) => {
    const { hostname, port } = new URL(urls[turn++ % urls.length] ?? '')
    pipeline(client, connect(Number(port), hostname), client, () => undefined)
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

it('stops each gate if separate servers answer at one URL', async () => {
  const [first, second] = [await startOwnServer(), await startOwnServer()]
  const cart = service({ name: 'Cart', handlers: { add: nothing } })
  await first.deploy(cart)
  expect(await fetch(`${second.ingressUrl}/Cart/add`, { method: 'POST' })).toMatchObject({ status: 404 })
  const url = await balance([first.node.adminUrl, second.node.adminUrl])
  for (const nodes of [[], [], ['-s', first.node.address]]) {
    const { stdout } = await preflight(['gate', 'pre-deploy', '--admin-url', url, ...nodes, '-o', 'json'])
    const report = JSON.parse(stdout) as Report
    expect([report.gate.exitCode, problems(report)]).toEqual([
      1,
      [expect.stringContaining('services/one-registry')],
    ])
  }
  await using next = await serveServices([cart], first.node)
  expect(await preflight(['can-i', 'register', next.uri, '--admin-url', url])).toMatchObject({ exitCode: 5 })
})

it('passes the nodes of one cluster behind one URL, also while services are registered', async () => {
  await using cluster = await startCluster({ nodes: 2 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const url = await balance(cluster.nodes.map(({ adminUrl }) => adminUrl))
  await using endpoints = new AsyncDisposableStack()
  const done = new AbortController()
  const registering = (async () => {
    for (let index = 0; !done.signal.aborted; index++) {
      const { uri } = endpoints.use(
        await serveServices([service({ name: `S${index}`, handlers: { nothing } })], cluster),
      )
      const headers = { 'content-type': 'application/json' }
      await fetch(`${cluster.node('n1').adminUrl}/deployments`, {
        method: 'POST',
        headers,
        body: JSON.stringify({ uri }),
      })
      await delay(100)
    }
  })()
  const codes: (number | undefined)[] = []
  for (let run = 0; run < 6; run++)
    codes.push((await preflight(['gate', 'pre-deploy', '--admin-url', url])).exitCode)
  done.abort()
  await registering
  expect(codes).toEqual([0, 0, 0, 0, 0, 0])
})
