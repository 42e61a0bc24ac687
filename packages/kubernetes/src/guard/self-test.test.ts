import { describe, expect, it } from 'vitest'
import { settings } from '../../test/guard-objects.ts'
import type { ApiRequest } from '../api-request.ts'
import type { Guard } from './guard.ts'
import { guardMetrics } from './metrics.ts'
import { keepTesting } from './self-test.ts'

type Outcome = 'reached' | 'not called' | Error

/** Runs a self-test for each outcome. */
const signsAfter = async (...outcomes: Outcome[]) => {
  const ending = new AbortController()
  const events: unknown[] = []
  const request = async ({ resource, body, onWarning }: ApiRequest) => {
    if (resource === 'events') return void events.push(body)
    const outcome = outcomes.shift()
    if (outcome === undefined) ending.abort()
    if (outcome instanceof Error) throw outcome
    if (outcome === 'reached') onWarning?.('299 - "restate-preflight was reached"')
  }
  const clock = { now: () => 0, sleep: async () => {} }
  const metrics = guardMetrics()
  const guard = { settings, clock, api: { request } } as unknown as Guard
  await keepTesting(guard, { metrics, log: () => {}, onError: () => {} }, ending.signal)
  return { events, reachable: (await metrics.reachable.get()).values[0]?.value }
}

const event = (text: string) => ({ reason: 'GuardUnreachable', message: expect.stringContaining(text) })

describe('the self-test', () => {
  const timeout = new Error('context deadline exceeded')

  it('ignores single failures', async () => {
    expect(await signsAfter(timeout, timeout, 'reached', timeout)).toEqual({ events: [], reachable: 1 })
  })

  it('reports a lasting failure once, with its cause', async () => {
    expect(await signsAfter('reached', timeout, timeout, timeout, timeout)).toMatchObject({
      events: [event('context deadline exceeded')],
      reachable: 0,
    })
  })

  it('reports a webhook that is gone, and recovers', async () => {
    expect(await signsAfter('not called', 'not called', 'not called', 'reached')).toMatchObject({
      events: [event('was deleted or changed')],
      reachable: 1,
    })
  })
})
