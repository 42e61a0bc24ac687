import { deployment } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import type { CountRow } from './counts.ts'
import { failingCallsIn, type FailingRow } from './failures.ts'

const now = '2026-01-01T12:00:00.000Z'
const ago = (seconds: number): string => new Date(Date.parse(now) - seconds * 1_000).toISOString()
const row = (fields: Partial<FailingRow>): FailingRow => ({
  service: 'Cart',
  handler: 'add',
  count: 1,
  example: 'inv_1',
  state: 'retrying',
  code: 'RT0010',
  escaped_message: 'Connection refused',
  first_since: Date.parse(ago(100)),
  newest: [],
  partition_keys: [],
  ...fields,
})
const deployments = [
  deployment({ id: 'dp_0', address: 'http://cart-v0:9080/', createdAt: ago(1_000) }),
  deployment({ createdAt: ago(30) }),
  deployment({ id: 'dp_mail', createdAt: ago(20), services: ['Mail'] }),
]
const read = (rows: readonly FailingRow[], hidesRefusals = false, counts: readonly CountRow[] = []) =>
  failingCallsIn(rows, { deployments, counts, nowMs: Date.parse(now), hidesRefusals })

describe('the kind of a failure', () => {
  const calling = "error when calling 'http://dns-tls:9080/': "
  const closed = row({ escaped_message: 'unexpected closed request stream while trying to write a message' })

  it.each([
    ['RT0010', `${calling}h2 pool connection error: Connection refused (os error 111)`, 'unreachable'],
    ['RT0010', `${calling}h2 pool connection error: connect timeout`, 'unreachable'],
    ['RT0010', `${calling}unable to reach the remote endpoint.`, 'unreachable'],
    ['RT0010', `${calling}h2 pool connection error: stream error received: refused stream`, 'broken'],
    ['RT0010', `${calling}h2 pool connection error: connection is closed`, 'broken'],
    ['RT0010', 'unexpected error while reading the response body: timed out', 'broken'],
    ['RT0010', "service is temporary unavailable '502 Bad Gateway'", 'unavailable'],
    ['RT0012', 'unexpected http status code: 401 Unauthorized', 'denied'],
    ['RT0012', 'unexpected http status code: 404 Not Found', undefined],
    ['RT0007', 'Connection refused', undefined],
  ])('%s, %s: %s', (code, text, kind) => {
    expect(read([row({ code, escaped_message: text })])[0]?.kind).toBe(kind)
  })

  it('takes a closed connection for what other calls show', () => {
    const [shared, refused] = ['connection is closed', 'Connection refused (os error 111)'].map((text) =>
      row({ escaped_message: `${calling}h2 pool connection error: ${text}` }),
    ) as [FailingRow, FailingRow]
    expect(read([shared, { ...refused, handler: 'view' }]).map(({ kind }) => kind)).toEqual([
      'unreachable',
      'unreachable',
    ])
  })

  it('takes a closed request stream for what other calls show, or for what it usually means', () => {
    const denied = row({ code: 'RT0012', escaped_message: 'unexpected http status code: 403 Forbidden' })
    const kinds = [read([closed, denied], true), read([closed], true), read([closed])].map(
      ([one]) => one?.kind,
    )
    expect(kinds).toEqual(['denied', 'unreachable', 'broken'])
  })
})

describe('the deployment that caused an error', () => {
  it.each<[string, Partial<FailingRow>, string | null | undefined]>([
    ['an attempt before the registration', { attempted: ago(31) }, 'dp_0'],
    ['an attempt after it', { attempted: ago(29) }, undefined],
    ['an attempt that names its deployment', { attempted: ago(29), attempted_on: 'dp_0' }, 'dp_0'],
    [
      'a connection that timed out after it',
      { attempted: ago(25), escaped_message: "error when calling 'http://a:b@cart-v0:9080/?c': timed out" },
      'dp_0',
    ],
    ['a deployment that was removed', { attempted: ago(31), attempted_on: 'dp_gone' }, null],
    ['a pinned call', { attempted: ago(31), deployment: 'dp_0' }, undefined],
  ])('%s', (_, fields, failedOn) => {
    expect(read([row(fields)])[0]?.failedOn).toBe(failedOn)
  })
})

describe('calls that wait for their next attempt', () => {
  const failed = row({ deployment: 'dp_1', attempted: ago(40) })
  const successes = (first: number, last: number, on = 'dp_1') =>
    [
      {
        service: 'Cart',
        handler: 'add',
        result: 0,
        deployment: on,
        first_ms: first * 1_000,
        last_ms: last * 1_000,
        now,
      },
    ] as unknown as readonly CountRow[]

  it('are recovering if a success has followed their failures', () => {
    expect(read([failed], false, successes(500, 5))).toMatchObject([{ isRecovering: true }])
  })

  it.each([
    ['no success since', successes(500, 101)],
    ['a success in between', successes(60, 5)],
    ['a success on another deployment', successes(500, 5, 'dp_0')],
  ])('are not recovering with %s', (_, counts) => {
    expect(read([failed], false, counts)[0]).not.toHaveProperty('isRecovering')
  })
})
