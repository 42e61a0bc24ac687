import { expect, it } from 'vitest'
import { decoders } from '../../test/digest.ts'
import { type Plain, stored } from '../../test/stored.ts'

const current = { version: 1, replication: '{node: 2}', replica_set: [1, 2], modified_at: 1, context: {} }

const refusedAt = (fields: Readonly<Record<string, Plain>>): string | undefined => {
  const { body } = decoders.epochMetadata(stored({ version: 3, current, ...fields }))
  if (!body.ok) throw new Error(body.failure.reason)
  return body.refusal?.path
}

it.each([
  ['$.current', { current: { ...current, context: null } }],
  ['$.next', { next: { ...current, modified_at: null } }],
  ['$.current.replication', { current: { ...current, replication: { node: 2 } } }],
  ['$.placement_policy', { placement_policy: 'frozen' }],
  ['$.leadership_policy.freeze', { leadership_policy: { freeze: {} } }],
  ['$.leadership_policy.affinity', { leadership_policy: { affinity: { node: 2 } } }],
])('notes that Restate refuses a value at %s', (path, fields) => {
  expect(refusedAt(fields)).toBe(path)
})

it.each([
  ['an unknown field', { current: { ...current, future: 1 } }],
  ['a value of Restate 1.3', { current: null }],
  [
    'policies',
    { leadership_policy: { freeze: { reason: '' }, affinity: { Location: 'eu.a' } }, placement_policy: {} },
  ],
])('accepts %s', (_, fields) => {
  expect(refusedAt(fields)).toBeUndefined()
})
