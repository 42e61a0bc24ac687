import { errorRecord } from '@restate-preflight/core'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { expect, it, vi } from 'vitest'
import type { Collection } from './collection.ts'
import { planFor } from './plan.ts'
import { contactPeer, contactRegistered, isDiscovered } from './rounds.ts'

const collect = (contacts: readonly object[], session = vi.fn()): Collection =>
  ({
    contacts: new Map(contacts.entries()),
    context: {
      signal: new AbortController().signal,
      plan: planFor(undefined),
      skipped: () => undefined,
      session,
    },
  }) as unknown as Collection

const failed = { ok: false }
const ended = { given: true, replies: { ident: failed, cachedNodes: failed, linearizableRead: failed } }

it('waits for all given addresses, because each can name further nodes', () => {
  expect(isDiscovered(collect([ended, { given: true, replies: {} }]))).toBe(false)
  expect(isDiscovered(collect([ended, { given: false, replies: {} }]))).toBe(true)
})

it('waits for no further nodes if only one address is read', () => {
  const collection = collect([{ given: true, replies: {} }])
  expect(isDiscovered({ ...collection, context: { ...collection.context, singleAddress: true } })).toBe(true)
})

it('does not contact a node at a relative path of a Unix socket', async () => {
  const session = vi.fn()
  const nodes = [{ id: 1, address: 'unix:restate-data/fabric.sock', roles: [] }]
  await contactRegistered(collect([], session), { nodes } as unknown as NodesConfiguration)
  expect(session).not.toHaveBeenCalled()
})

it.each([
  ['it names none', {}, 1],
  ['the limit of addresses is reached', { peer: 'http://n2:5122' }, 256],
])('does not contact the metadata server of an error if %s', async (_, details, count) => {
  const session = vi.fn()
  await contactPeer(
    collect(
      Array.from({ length: count }, () => ended),
      session,
    ),
    errorRecord('RP4001', details),
  )
  expect(session).not.toHaveBeenCalled()
})

it('does not contact a metadata server that one of the nodes advertises among its addresses', async () => {
  const session = vi.fn()
  const advertisedAddresses = ['http://n2:8080', 'http://n2:5122']
  const n2 = { replies: { ident: { ok: true, value: { advertisedAddresses } } } }
  await contactPeer(collect([ended, n2], session), errorRecord('RP4001', { peer: 'http://n2:5122' }))
  expect(session).not.toHaveBeenCalled()
})
