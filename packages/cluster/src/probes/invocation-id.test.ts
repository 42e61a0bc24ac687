import { expect, it } from 'vitest'
import { invocationIdFor } from './invocation-id.ts'

const one = Uint8Array.from({ length: 16 }, (_, index) => Number(index === 15))

it.each([
  [0n, 'inv_10000000000001SZwviYzes2mjOamuMJWw'],
  [2n ** 62n, 'inv_10000000001201SZwviYzes2mjOamuMJWw'],
  [768614336404564651n, 'inv_1eJMdf1RMyaC01SZwviYzes2mjOamuMJWw'],
])('encodes the partition key %s as Restate does', (key, id) => {
  expect(invocationIdFor(key, one)).toBe(id)
})

it('makes a new ID each time, also for the last key', () => {
  const ids = new Set([invocationIdFor(2n ** 64n - 1n), invocationIdFor(2n ** 64n - 1n)])
  expect([...ids].map(({ length }) => length)).toEqual([38, 38])
})
