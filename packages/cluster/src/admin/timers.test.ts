import { setTimeout as delay } from 'node:timers/promises'
import type { CallGroup } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { readTimers } from './timers.ts'

const group: CallGroup = {
  service: 'Jobs',
  handler: 'sleep',
  deployment: 'dp_1',
  state: 'waiting',
  count: 3,
  started: [11.5, 10.1],
  changed: [11.5, 10.1],
  seconds: 10.8,
  example: 'inv_1',
}

/** The first query sees a timer of 12 s that fires in `leftMs`. The second is answered 50 ms later. */
const sleptSeconds = async (leftMs: number, position: object) => {
  const query = async <Row>(sql: string) => {
    const row = sql.includes(': timers')
      ? { fired_ms: 0, longest_ms: 0, pending_ms: 12_000, left_ms: leftMs }
      : await delay(50, position)
    return [{ id: 'inv_1', ...row } as Row]
  }
  return (await readTimers([group], query, '1.8.1')).get(group)
}

const atSignal = { status: 'invoked', in_flight: true, future: '{"Single":{"SignalIndex":17}}' }

it.for([
  ['its end', { status: 'invoked', last_entry: '{"Command":{"Output":{"result":"Success"}}}' }],
  ['a step', { status: 'invoked', in_flight: true, pending: ['{"Command":{"Run":{"name":"send"}}}'] }],
  ['another wait', atSignal],
] as const)('counts the sleep of a call that wakes between the queries, and reaches %s', async ([, row]) => {
  expect(await sleptSeconds(20, row)).toBe(12)
})

it('does not count the timeout of a wait that goes on', async () => {
  expect(await sleptSeconds(11_000, atSignal)).toBeUndefined()
})
