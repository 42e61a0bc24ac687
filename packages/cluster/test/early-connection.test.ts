import { connect, createServer, type Socket } from 'node:net'
import { facts } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { clusterAt } from './support/collecting.ts'
import { serving } from './support/serving.ts'

let simulated: SimulatedCluster
beforeAll(async () => {
  simulated = await simulate({ nodes: 1 })
})
/** A process connects early only once to an address, so the ports stay taken until the end. */
const proxies = new AsyncDisposableStack()
afterAll(() => Promise.all([proxies.disposeAsync(), simulated.stop()]))

const forward = (client: Socket): void => {
  const node = connect(Number(new URL(simulated.addresses[0] ?? '').port), '127.0.0.1')
  node.on('error', () => client.destroy())
  client.on('close', () => node.destroy())
  client.pipe(node).pipe(client)
}

/** A port in front of the node. `onConnection` gets all its connections so far. */
const startProxy = async (onConnection: (sockets: readonly Socket[]) => void) => {
  const sockets: Socket[] = []
  const accept = (socket: Socket): void => {
    sockets.push(socket)
    onConnection(sockets)
  }
  const { port } = proxies.use(await serving(createServer(accept)))
  return { port, sockets }
}

/** The code of the error, or `ok`. */
const contact = async (port: number, connectTimeoutMs = 20_000): Promise<string> => {
  const url = `http://127.0.0.1:${port}`
  await using cluster = clusterAt([url], { connectsEarly: true, singleAddress: true, connectTimeoutMs })
  const fact = factOf(await cluster.collect({ needs: new Set() }), facts.addressContact, url)
  return fact.status === 'collected' ? 'ok' : fact.error.code
}

it('connects for the requests before the diagnosis has an answer, and needs no further connection', async () => {
  const proxy = await startProxy((sockets) => {
    if (sockets.length === 2) for (const socket of sockets) forward(socket)
  })
  expect([await contact(proxy.port), proxy.sockets.length]).toEqual(['ok', 2])
})

it('reads a node behind a proxy that refuses a second connection at the same time', async () => {
  const proxy = await startProxy(([first, second, third]) => {
    if (third !== undefined) return forward(third)
    if (first === undefined || second === undefined) return
    forward(first)
    // The refusal arrives after the diagnosis has passed.
    first.on('close', () => second.resetAndDestroy())
  })
  expect(await contact(proxy.port)).toBe('ok')
})

it('reports the diagnosis, and closes the other connection', async () => {
  const proxy = await startProxy(([first, second]) => {
    if (first === undefined || second === undefined) return
    first.resume().end('HTTP/1.1 400 Bad Request\r\n\r\n')
    first.on('close', () => forward(second))
  })
  expect(await contact(proxy.port)).toBe('RP2301')
  await expect
    .poll(() => proxy.sockets.map(({ closed }) => closed), { timeout: 20_000 })
    .toEqual([true, true])
})

it('leaves at most one connection at a node that hangs, however often it is checked', async () => {
  const proxy = await startProxy((sockets) => sockets.at(-1)?.resume())
  for (const _ of [1, 2, 3]) await contact(proxy.port, 100)
  await expect
    .poll(() => proxy.sockets.filter(({ closed }) => !closed).length, { timeout: 20_000 })
    .toBeLessThan(2)
})
