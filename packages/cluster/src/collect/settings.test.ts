import { expect, it, vi } from 'vitest'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { readSettings } from './settings.ts'

const answer = (...messages: readonly string[]) => ({
  ok: true,
  value: { rows: [], warnings: messages.map((message) => ({ node: 'N2', message })) },
})

const context = { plan: { furtherSettings: [] } }

/** Reads the settings through an admin node that gives these answers. */
const read = async (...answers: readonly ReturnType<typeof answer>[]) => {
  const query = vi.fn()
  for (const each of answers) query.mockResolvedValueOnce(each)
  const admin = {
    given: true,
    replies: { ident: { ok: true, value: { roles: ['admin'] } } },
    session: { address: { url: 'http://10.0.0.1:5122' }, query },
  } as unknown as Contact
  const collection = {
    context,
    contacts: new Map([['N1', admin]]),
    call: { signal: new AbortController().signal },
  }
  const settings = await readSettings(collection as unknown as Collection)
  return { queries: query.mock.calls.length, reply: settings?.reply }
}

it('asks again if a node dropped the query, as it does after it has hung', async () => {
  const seen = await read(answer('No such scanner. It could have expired'), answer())
  expect(seen).toMatchObject({ queries: 2, reply: { value: { warnings: [] } } })
})

it.each([[[]], [['connect throttled']]])('asks once otherwise: %j', async (messages) => {
  expect(await read(answer(...messages))).toMatchObject({ queries: 1 })
})

it.each([
  ['has no such table', 'RP5099', true],
  ['waits for a node that hangs, as the next one would', 'RP3001', false],
])('decides whether to ask the next admin node if the first one %s', async (_, code, ok) => {
  const admins = [{ ok: false, error: { code } }, answer()].map((reply) => ({
    given: true,
    replies: { ident: { ok: true, value: { roles: ['admin'] } } },
    session: { query: async () => reply },
  }))
  const collection = {
    context,
    contacts: new Map(admins.entries()),
    call: { signal: new AbortController().signal },
    tasks: { settled: async () => {} },
  }
  expect((await readSettings(collection as unknown as Collection))?.reply.ok).toBe(ok)
})
