import { type ErrorCode, errorRecord } from '@restate-preflight/core'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Reply } from '../transport/reply.ts'
import type { Route } from './contact.ts'
import { mostTelling, readThroughAny } from './read-through-any.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const at = '2026-01-01T12:00:00.000Z'
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

/** When a route becomes known, how long it takes, and whether it has the value. */
type Planned = readonly [knownAfterMs: number, takesMs: number, works: boolean]

it.each<[string, readonly Planned[]]>([
  [
    'a slow route, although the last one has failed',
    [
      [0, 1_000, true],
      [0, 10, false],
    ],
  ],
  [
    'a route that becomes known after the first one has failed',
    [
      [0, 500, false],
      [1_000, 10, true],
    ],
  ],
])('waits for %s, and asks each route once', async (_, planned) => {
  const routes = new Map(planned.map((plan) => [{ proven: false } as Route, plan]))
  const asked: Route[] = []
  const reading = readThroughAny(
    async (tried) => {
      const [route, plan] = [...routes].find(([one]) => !tried.has(one)) ?? []
      await sleep(plan?.[0] ?? 0)
      return route ?? null
    },
    async (route): Promise<Reply<string>> => {
      const [, takesMs, works] = routes.get(route) ?? expect.unreachable()
      asked.push(route)
      await sleep(takesMs)
      return works
        ? { ok: true, value: 'stored', askedAt: at, readAt: at, tookMs: takesMs }
        : { ok: false, error: errorRecord('RP2101'), askedAt: at, gaveUpAt: at }
    },
    { now: () => new Date(at), signal: new AbortController().signal },
  )
  await vi.runAllTimersAsync()
  expect((await reading).reply).toMatchObject({ ok: true, value: 'stored' })
  expect(asked).toHaveLength(planned.length)
})

it.each<[ErrorCode, ErrorCode]>([
  ['RP6001', 'RP4099'],
  ['RP6002', 'RP4099'],
  ['RP3001', 'RP4002'],
  ['RP3001', 'RP4007'],
])('reports %s instead of %s', (telling, other) => {
  expect(mostTelling([other, telling], (code) => errorRecord(code))).toBe(telling)
})
