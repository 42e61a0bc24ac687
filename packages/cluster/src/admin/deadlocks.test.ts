import { handler, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { deadlocksIn, inCycles, type WaitRow } from './deadlocks.ts'

const services = [service({ handlers: [handler(), handler({ name: 'view', kind: 'shared' })] })]

/** `caller` waits for the call `id`, which waits for the key of `holder`. */
const queued = (caller: string, id: string, holder: string, name = 'add'): WaitRow => ({
  caller,
  id,
  holder,
  service: 'Cart',
  handler: name,
  queued: 10,
})

const idleSeconds = new Map(Object.entries({ a: 60, b: 30, c: 600, s: 600 }))

it.each<readonly [string, number, readonly WaitRow[]]>([
  ['a call to the own key', 1, [queued('a', 'x', 'a')]],
  ['a call that comes back through a service', 1, [{ caller: 'a', id: 's' }, queued('s', 'x', 'a')]],
  ['two keys that call each other', 2, [queued('a', 'x', 'b'), queued('b', 'y', 'a')]],
  [
    'a call that only waits for a deadlock',
    1,
    [queued('a', 'x', 'a'), queued('b', 'y', 'a'), queued('c', 'z', 'b')],
  ],
  ['a chain of keys', 0, [queued('a', 'x', 'b'), queued('b', 'y', 'c')]],
  ['a shared handler that calls its key', 0, [queued('a', 'x', 'a', 'view'), queued('a', 'x', 'b')]],
])('counts the deadlocked keys for %s', (_, count, rows) => {
  expect(deadlocksIn(inCycles(rows, services), idleSeconds)).toMatchObject(
    count === 0 ? [] : [{ count, queued: count * 10, oldestSeconds: 60 }],
  )
})
