import { readFileSync } from 'node:fs'
import { createServer, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { rpcs, type QueryName } from '@restate-preflight/wire'
import { describe, expect, it } from 'vitest'
import { parseAddress } from '../src/address.ts'
import { createLimiter } from '../src/transport/limiter.ts'
import { createMeter } from '../src/transport/meter.ts'
import { openSession } from '../src/transport/session.ts'

/** Recorded answers of servers, as messages on the wire. */
const recorded = (version: string, name: QueryName): readonly Buffer[] => {
  const file = new URL(`../../wire/test/recorded/queries-${version}.json`, import.meta.url)
  const answers = JSON.parse(readFileSync(file, 'utf8')) as Record<QueryName, readonly string[]>
  return answers[name].map((base64) => Buffer.from(base64, 'base64'))
}

const framed = (message: Uint8Array): Buffer => {
  const frame = Buffer.alloc(5 + message.length)
  frame.writeUInt32BE(message.length, 1)
  frame.set(message, 5)
  return frame
}

/** The result and the cost of a query to a server with this behaviour. */
const ask = async (
  answer: (stream: ServerHttp2Stream) => void,
  options: {
    readonly name?: QueryName
    readonly rpcTimeoutMs?: number
    readonly signal?: AbortSignal
  } = {},
) => {
  const { name = 'nodes', rpcTimeoutMs = 2_000, signal = new AbortController().signal } = options
  const asked: string[] = []
  const closed: Promise<void>[] = []
  const server = createServer()
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    asked.push(`${headers[':method']} ${headers[':path']}`)
    stream.on('error', () => undefined)
    closed.push(new Promise((resolve) => stream.on('close', resolve)))
    answer(stream)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = parseAddress(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const session = openSession(address, {
    tls: async () => ({}),
    connectTimeoutMs: 1_000,
    rpcTimeoutMs,
    global: createLimiter(4),
    now: () => new Date(),
  })
  const meter = createMeter()
  try {
    const reply = await session.query(name, { signal, meter })
    await Promise.all(closed)
    return { reply, asked, cost: meter.cost(0), url: address.url }
  } finally {
    session.close()
    server.close()
  }
}

const begin = (stream: ServerHttp2Stream): void => {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
}

/** Each message in pieces, as a network may deliver them. */
const respond = (messages: readonly Uint8Array[]) => (stream: ServerHttp2Stream) => {
  begin(stream)
  for (const message of messages) {
    const frame = framed(message)
    stream.write(frame.subarray(0, 3))
    stream.write(frame.subarray(3))
  }
  stream.end()
}

const refuse = (status: number, details: string) => (stream: ServerHttp2Stream) =>
  stream.respond(
    {
      ':status': 200,
      'content-type': 'application/grpc',
      'grpc-status': String(status),
      'grpc-message': encodeURIComponent(details),
    },
    { endStream: true },
  )

describe('a query', () => {
  it('is one request, and reads all messages of the response', async () => {
    const messages = recorded('1.7.12', 'config')
    const { reply, asked, cost } = await ask(respond(messages), { name: 'config' })
    expect(reply).toMatchObject({ ok: true, value: { warnings: [] } })
    expect(reply.ok ? reply.value.rows : []).toContainEqual(['N1', 'gossip-tick-interval', '100ms'])
    expect(asked).toEqual(['POST /restate.cluster_ctrl.ClusterCtrlSvc/Query'])
    const bytes = messages.reduce((sum, message) => sum + message.length, 0)
    expect(cost).toMatchObject({ rpcs: 1, bytesReceived: bytes, effects: ['local-read'] })
  })

  it('names the nodes that the server could not read', async () => {
    const warning = { nodeId: 'N2', message: 'connect throttled' }
    const last = rpcs.query.serializeResponse({ encoded: new Uint8Array(), warnings: [warning] })
    const { reply } = await ask(respond([...recorded('1.7.12', 'nodes'), last]))
    expect(reply).toMatchObject({
      ok: true,
      value: { rows: [['N1', 'alive']], warnings: [{ node: 'N2', message: 'connect throttled' }] },
    })
  })

  const empty = rpcs.query.serializeResponse({ encoded: new Uint8Array(), warnings: [] })
  const large = rpcs.query.serializeResponse({ encoded: new Uint8Array(1 << 20), warnings: [] })

  it.each<readonly [string, (stream: ServerHttp2Stream) => void, string]>([
    ['no message', respond([]), 'RP5002'],
    ['a message that is not a table', respond([large]), 'RP5002'],
    ['bytes that are not a message', respond([Uint8Array.of(0xff)]), 'RP5002'],
    [
      'half a message',
      (stream) => {
        begin(stream)
        stream.end(framed(large).subarray(0, 1_000))
      },
      'RP5002',
    ],
    ['more than 4096 messages', respond(Array.from({ length: 4_097 }, () => empty)), 'RP3003'],
    ['more than 4 MiB', respond([large, large, large, large, large]), 'RP3003'],
    [
      'a missing table',
      refuse(13, "Error during planning: table 'restate.public.config' not found"),
      'RP3002',
    ],
    ['a role that has not started', refuse(14, 'svc is not ready yet'), 'RP4004'],
    [
      'a server that stops in the middle',
      (stream) => {
        begin(stream)
        for (const message of recorded('1.7.12', 'nodes')) stream.write(framed(message))
      },
      'RP3001',
    ],
    [
      'a server that hangs up in the middle',
      (stream) => {
        begin(stream)
        stream.write(framed(large).subarray(0, 1_000), () => stream.session?.destroy())
      },
      'RP2104',
    ],
  ])('has a specific error for %s', async (_, answer, code) => {
    const rpcTimeoutMs = code === 'RP3001' ? 1_000 : 5_000
    const { reply, url } = await ask(answer, { rpcTimeoutMs })
    expect(reply).toMatchObject({ ok: false, error: { code, target: url } })
  })

  it('is cancelled as soon as the response exceeds its limit', async () => {
    let sent = 0
    const { reply } = await ask((stream) => {
      begin(stream)
      const more = () => {
        while (!stream.destroyed && stream.write(framed(large))) sent += 1
        if (!stream.destroyed) stream.once('drain', more)
      }
      more()
    })
    expect(reply).toMatchObject({ ok: false, error: { code: 'RP3003' } })
    // As much as fits into the windows of the connection may already have been sent.
    expect(sent).toBeLessThan(32)
  })

  it('ends with the run', async () => {
    const ending = new AbortController()
    const { reply } = await ask(() => ending.abort(), { signal: ending.signal })
    expect(reply).toMatchObject({ ok: false, error: { code: 'RP6002' } })
  })
})
