import { expect, it } from 'vitest'
import { invocationIdFor } from '../probes/invocation-id.ts'
import { idBytes, type SeedInput, seedsOf } from './seeds.ts'

const call = { id: 'inv_13hT9ZGJgK0f5TFg0ldmoG6msDP2ZIyNSc', created_at: '2026-01-01T00:00:00.123Z' }

// `npm run proof -- replay` compares the computation with real servers.
const [mixed, hashed] = [1958484644790493750n, 16281982081246152679n]

it('decodes the bytes of an ID', () => {
  const unique = Buffer.from('00112233445566778899aabbccddee00', 'hex')
  expect(idBytes(invocationIdFor(0x0102030405060700n, unique)).toString('hex')).toBe(
    `0102030405060700${unique.toString('hex')}`,
  )
})

it.each([
  ['1.7.12', hashed, mixed],
  ['1.8.1', mixed, hashed],
])('prefers the seed that Restate %s gives', (version, likely, unlikely) => {
  expect(seedsOf({ ...call, created_using_restate_version: version }, new Map())).toEqual({
    likely: [likely],
    unlikely: [unlikely],
    isComplete: true,
  })
})

it('adds the seeds that a restarted call can have inherited, as far as they are stored', () => {
  const restarted: SeedInput = { ...call, id: invocationIdFor(1n), restarted_from: call.id }
  expect(seedsOf(restarted, new Map([[call.id, call]]))).toMatchObject({
    likely: [expect.anything(), mixed],
    isComplete: true,
  })
  expect(seedsOf(restarted, new Map())).toMatchObject({ isComplete: false })
})
