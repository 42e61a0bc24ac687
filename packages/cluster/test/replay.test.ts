import { createServer } from 'node:http'
import { createServer as createHttp2Server, type Http2ServerResponse } from 'node:http2'
import { json } from 'node:stream/consumers'
import { facts } from '@restate-preflight/core'
import type { Journal, JournalRead } from '@restate-preflight/core/host'
import { serveServices } from '@restate-preflight/local-cluster'
import { clusterBuilder } from '@restate-preflight/testkit'
import * as restate from '@restatedev/restate-sdk'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseDeploymentAddress } from '../src/deployments/candidate.ts'
import { parseJournalRows } from '../src/replay/entries.ts'
import { controlTypes, encodeFrames } from '../src/replay/frames.ts'
import { openReplayer } from '../src/replay/index.ts'
import { serving } from './support/serving.ts'

const id = 'inv_13hT9ZGJgK0f5TFg0ldmoG6msDP2ZIyNSc'
const call = {
  id,
  service: 'Order',
  handler: 'run',
  deployment: 'dp_1',
  protocol: 6,
  created_at: '2026-01-01T00:00:00Z',
  count: 1,
}

/** The run "reserve" has returned 1, and the run "charge" is pending. */
const entries = [
  ['Command: Input', '72030a0131'],
  ['Command: Run', `58016207${Buffer.from('reserve').toString('hex')}`],
  ['Notification: Run', '08012a030a0131'],
  ['Command: Run', `58026206${Buffer.from('charge').toString('hex')}`],
].map(([type = '', raw = ''], index) => ({ id, index, entry_type: type, raw }))

const kept = <T extends AsyncDisposable>(resource: T): T => {
  onTestFinished(async () => resource[Symbol.asyncDispose]())
  return resource
}

interface Cluster {
  readonly version?: string
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
  /** The rows of the queries, by their names. */
  readonly rows?: Readonly<Record<string, readonly object[]>>
}

const open = async (
  url: string,
  { version = '1.8.1', timeoutMs = 20_000, rows = {}, signal = new AbortController().signal }: Cluster = {},
) => {
  const all: NonNullable<Cluster['rows']> = {
    calls: [call],
    sequences: [{ id, entries: 4, bytes: 40, sequence: 'a' }],
    journals: entries,
    ...rows,
  }
  const admin = createServer((request, response) => {
    void json(request).then((body) => {
      const [, name = ''] = /replay-(\w+)/.exec((body as { readonly query: string }).query) ?? []
      response.end(JSON.stringify({ rows: all[name] ?? [] }))
    })
  })
  const address = `http://127.0.0.1:${kept(await serving(admin)).port}`
  const snapshot = clusterBuilder().set(facts.adminApi, { address, version }).build()
  const options = { admin: async () => ({ url: address, token: 'of-the-cluster' }), rpcTimeoutMs: timeoutMs }
  return kept(await openReplayer(snapshot, parseDeploymentAddress(url), options, signal))
}

const read = async (url: string, cluster?: Cluster): Promise<JournalRead | undefined> => {
  const replayer = await open(url, cluster)
  await replayer.discover()
  const { calls } = await replayer.pinnedCalls({ deployment: undefined, services: undefined })
  for await (const batch of replayer.journals(calls)) for (const [, journal] of batch) return journal
  return undefined
}

const journalOn = async (url: string, cluster?: Cluster): Promise<Journal> =>
  ((await read(url, cluster)) as Extract<JournalRead, { readonly kind: 'read' }>).journal

const order = async (run: (ctx: restate.Context) => Promise<unknown>): Promise<string> =>
  kept(await serveServices([restate.service({ name: 'Order', handlers: { run } })])).uri

describe('the SDK', () => {
  it('waits for a pending run, and executes no step', async () => {
    const executed: string[] = []
    const url = await order(async (ctx) => {
      for (const name of ['reserve', 'charge', 'ship']) await ctx.run(name, () => executed.push(name))
    })
    const journal = await journalOn(url)
    expect(journal.steps.map(({ name }) => name)).toEqual([null, 'reserve', 'charge'])
    expect(await journal.replay(3, 0n)).toEqual({ kind: 'waits' })
    expect(await journal.replay(2, 0n)).toMatchObject({
      kind: 'differs',
      index: 2,
      now: { kind: 'run', name: 'charge' },
    })
    expect(executed).toEqual([])
  })

  it.each([
    [
      new restate.TerminalError('card 4242'),
      { kind: 'differs', index: 1, now: { kind: 'output' }, isFailure: true },
    ],
    [new RangeError('card 4242'), { kind: 'throws', errorName: 'RangeError', asksForRetry: false }],
    [new restate.RetryableError('card 4242'), { kind: 'throws', asksForRetry: true }],
  ])('reports %o without its text', async (error, expected) => {
    const answer = await (await journalOn(await order(() => Promise.reject(error)))).replay(1, 0n)
    expect(answer).toMatchObject(expected)
    expect(JSON.stringify(answer)).not.toContain('4242')
  })
})

const [cancel, failure, step] = [
  ['Notification: Signal', '10012200'],
  ['Notification: Run', '08023200'],
  ['Command: Sleep', ''],
] as const

it.each([
  [[], false],
  [[cancel], true],
  [[failure], true],
  [[cancel, failure], true],
  [[failure, step], false],
  [[cancel, step, failure], false],
])('a journal that ends with %j has a new failure: %s', (added, hasFailure) => {
  const rows = added.map(([type, raw], at) => ({ id, index: entries.length + at, entry_type: type, raw }))
  expect(parseJournalRows([...entries, ...rows])).toMatchObject({ hasFailure })
})

const manifest = JSON.stringify({ minProtocolVersion: 5, maxProtocolVersion: 6, services: [] })

const copyThat = async (respond: (response: Http2ServerResponse) => void): Promise<string> => {
  const server = createHttp2Server((request, response) =>
    request.method === 'GET' ? response.end(manifest) : respond(response),
  )
  return `http://127.0.0.1:${kept(await serving(server)).port}`
}

const flood = (response: Http2ServerResponse): void =>
  void response.write(Buffer.alloc(2 ** 20), (error) => error ?? flood(response))

describe('a copy', () => {
  it.each<[string, (response: Http2ServerResponse) => void, string, Cluster?]>([
    ['streams for ever', flood, 'the response is larger than 32 MiB'],
    [
      'never ends its response',
      (response) => response.write('x'),
      'the copy did not finish within 500ms',
      { timeoutMs: 500 },
    ],
    ['refuses the call', (response) => response.writeHead(401).end(), 'the copy responds with HTTP 401'],
    ['sends nothing', (response) => response.end(), 'the response ends without a result'],
  ])('that %s gives no result', async (_, respond, reason, cluster = {}) => {
    expect(await (await journalOn(await copyThat(respond), cluster)).replay(3, 0n)).toEqual({
      kind: 'unusable',
      reason,
    })
  })

  it('is not waited for once the run is interrupted', async () => {
    const run = new AbortController()
    const journal = await journalOn(await copyThat(() => run.abort('SIGINT')), { signal: run.signal })
    expect(await journal.replay(3, 0n)).toEqual({
      kind: 'unusable',
      reason: expect.stringContaining('the connection'),
    })
  })

  it('that proposes the result of a run has left the replay', async () => {
    const url = await copyThat((response) =>
      response.end(encodeFrames([{ type: controlTypes.runResult, body: Buffer.alloc(0) }])),
    )
    expect(await (await journalOn(url)).replay(3, 0n)).toEqual({ kind: 'left-replay' })
  })

  it('with HTTP/1.1 and a path is called there, without the token of the cluster', async () => {
    const seen: unknown[] = []
    const suspension = encodeFrames([{ type: controlTypes.suspension, body: Buffer.alloc(0) }])
    const server = createServer(({ method, url, headers }, response) => {
      seen.push([url, headers.authorization])
      response.end(method === 'GET' ? manifest : suspension)
    })
    const journal = await journalOn(`http://127.0.0.1:${kept(await serving(server)).port}/api/`)
    expect(await journal.replay(3, 0n)).toEqual({ kind: 'waits' })
    expect(seen).toEqual([
      ['/api/discover', undefined],
      ['/api/invoke/Order/run', undefined],
    ])
  })

  it('with identity keys cannot be discovered', async () => {
    const server = createHttp2Server((_, response) => response.writeHead(401).end())
    const replayer = await open(`http://127.0.0.1:${kept(await serving(server)).port}`)
    await expect(replayer.discover()).rejects.toMatchObject({
      code: 'RP4035',
      message: expect.stringContaining('HTTP 401'),
    })
  })
})

describe('a journal is not sent', () => {
  const last = (fields: object) => ({
    rows: { journals: [...entries, { id, index: 4, entry_type: 'Command: Run', raw: '', ...fields }] },
  })

  it.each<[string, Cluster]>([
    ['Restate shows journals only since 1.7', { version: '1.6.2' }],
    ['Restate shows journals only since 1.7', last({ raw: undefined })],
    ['version 8 of the service protocol is not supported', { rows: { calls: [{ ...call, protocol: 8 }] } }],
    ['the journal has more than 20,000 entries', { rows: { sequences: [{ id, entries: 20_001 }] } }],
    ['the journal is larger than 8 MiB', { rows: { sequences: [{ id, bytes: 2 ** 23 + 1 }] } }],
    ['the journal has an entry of the unknown type "Command: Fork"', last({ entry_type: 'Command: Fork' })],
    ['the journal was not read completely', last({ index: 5 })],
    ['the journal has an entry that is not valid protobuf', last({ raw: '62ff' })],
  ])('if %s', async (reason, cluster) => {
    expect(await read(await copyThat(flood), cluster)).toEqual({ kind: 'unreadable', reason })
  })

  it.each([{ rows: { journals: [] } }, last({ entry_type: 'Command: Output' })])(
    'if its call has ended',
    async (cluster) => {
      expect(await read(await copyThat(flood), cluster)).toEqual({ kind: 'ended' })
    },
  )
})
