import { createServer, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { rpcs } from '@restate-preflight/wire'
import { expect, it } from 'vitest'
import { parseAddress } from '../src/address.ts'
import type { Route } from '../src/collect/contact.ts'
import { readThroughAny } from '../src/collect/read-through-any.ts'
import { createLimiter } from '../src/transport/limiter.ts'
import { createMeter } from '../src/transport/meter.ts'
import { openSession } from '../src/transport/session.ts'

const patienceMs = 3_000

/** A node that answers as given and receives one request at a time. */
const asking = async (answer: (stream: ServerHttp2Stream) => void, rpcTimeoutMs = patienceMs) => {
  const server = createServer()
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined)
    answer(stream)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = parseAddress(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const session = openSession(address, {
    ...{ tls: async () => ({}), connectTimeoutMs: 1_000, rpcTimeoutMs },
    ...{ global: createLimiter(1), now: () => new Date() },
  })
  const signal = new AbortController().signal
  return {
    ask: (isNeeded = () => true) =>
      session.call(rpcs.getIdent, {}, { signal, meter: createMeter(), isNeeded }),
    query: () => session.query('config', { signal, meter: createMeter() }),
    [Symbol.dispose]: () => {
      session.close()
      server.close()
    },
  }
}

/** An empty message. */
const empty = Buffer.alloc(5)

const respond = (stream: ServerHttp2Stream) => {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
}

it('a request that waits for its turn does not time out', async () => {
  using node = await asking((stream) => {
    respond(stream)
    void delay(patienceMs / 5).then(() => stream.end(empty))
  })
  const replies = await Promise.all(Array.from({ length: 6 }, () => node.ask()))
  expect(replies.map(({ ok }) => ok)).toEqual(replies.map(() => true))
})

it('a request is not sent if another route has answered while it waited for its turn', async () => {
  let requests = 0
  const allRead = Promise.withResolvers<void>()
  using slow = await asking((stream) => {
    requests += 1
    respond(stream)
    void allRead.promise.then(() => stream.end(empty))
  }, 60_000)
  using quick = await asking((stream) => {
    respond(stream)
    stream.end(empty)
  }, 60_000)
  const routes = [{ kind: 'direct' }, { kind: 'proxy' }] as Route[]
  const read = () =>
    readThroughAny(
      async (tried) => routes[tried.size] ?? null,
      (route, isNeeded) => (route.kind === 'direct' ? slow : quick).ask(isNeeded),
      { now: () => new Date(), signal: new AbortController().signal },
    )
  const busy = slow.ask()
  await expect.poll(() => requests, { timeout: 20_000 }).toBe(1)
  const reads = await Promise.all(Array.from({ length: 5 }, read))
  allRead.resolve()
  await Promise.all([busy, slow.ask()])
  expect(reads.map(({ via }) => via?.kind)).toEqual(Array(5).fill('proxy'))
  expect(requests).toBe(2)
})

it('a response that has begun gets the same time again', async () => {
  using node = await asking((stream) => {
    const send = async () => {
      await delay((patienceMs * 2) / 3)
      respond(stream)
      stream.write(empty.subarray(0, 2))
      await delay((patienceMs * 2) / 3)
      stream.end(empty.subarray(2))
    }
    void send()
  })
  expect((await node.ask()).ok).toBe(true)
})

it('a response that stops in the middle times out', async () => {
  using node = await asking((stream) => {
    respond(stream)
    stream.write(Buffer.alloc(2))
  })
  expect(await node.ask()).toMatchObject({ ok: false, error: { code: 'RP3001' } })
})

it('a request without an answer makes way for others', async () => {
  let asked = 0
  using node = await asking((stream) => {
    asked += 1
    if (asked === 1) return
    respond(stream)
    stream.end(empty)
  }, 60_000)
  void node.ask()
  expect(await node.ask()).toMatchObject({ ok: true })
})

it.each([
  ['ask', '1 message'],
  ['query', '4096 messages'],
] as const)('an endless stream of empty messages ends at the limit (%s)', async (call, limit) => {
  using node = await asking((stream) => {
    respond(stream)
    const flood = (): void => void stream.write(Buffer.alloc(50_000), (error) => error ?? flood())
    flood()
  }, 60_000)
  expect(await node[call]()).toMatchObject({
    ok: false,
    error: { code: 'RP3003', message: expect.stringContaining(`exceeds the limit of ${limit}`) },
  })
})

it('a stream that keeps sending slowly times out', async () => {
  using node = await asking((stream) => {
    respond(stream)
    const timer = setInterval(() => stream.write(Buffer.from([0, 0, 0, 0, 2, 10, 0])), 100)
    stream.on('close', () => clearInterval(timer))
  }, 1_000)
  expect(await node.query()).toMatchObject({ ok: false, error: { code: 'RP3001' } })
})

it('a message that is too large names the limit', async () => {
  using node = await asking((stream) => {
    respond(stream)
    stream.write(Buffer.from([0, 0x7f, 0, 0, 0]))
  })
  expect(await node.ask()).toMatchObject({
    ok: false,
    error: { code: 'RP3003', message: expect.stringContaining('exceeds the limit of 32 MiB') },
  })
})
