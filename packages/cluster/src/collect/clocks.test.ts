import type { ClusterStateView, NodeView } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import type { ReceivedAnswer } from '../transport/reply.ts'
import { clockIn, readClocks } from './clocks.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'

/** Sent at 12:00:00.200 on this machine. */
const reply = <T>(value: T, date?: string): ReceivedAnswer<T> => ({
  ok: true,
  value,
  askedAt: '2026-01-01T12:00:00.000Z',
  readAt: '2026-01-01T12:00:00.300Z',
  tookMs: 100,
  ...(date !== undefined && { date: `Thu, 01 Jan 2026 ${date} GMT` }),
})

const heard = (id: number, time: string): NodeView => ({
  state: 'alive',
  id,
  nodeId: { id, generation: 1 },
  lastHeartbeatAt: `2026-01-01T${time}Z`,
  uptimeSeconds: 60,
  partitions: [],
})

/** Its clock shows 12:00:30.250. */
const view = (...more: readonly NodeView[]) =>
  reply<ClusterStateView>({
    refreshedAgoMs: 1_000,
    nodes: [heard(1, '12:00:29.250'), heard(2, '12:00:29.100'), ...more],
  })

const dead: NodeView = { state: 'dead', id: 3, lastSeenAliveAt: null }

it.each([
  ['a header', reply(null, '12:00:30'), undefined, [29_697, 30_803]],
  ['a header and a view', reply(null, '12:00:30'), view(), [29_947, 30_053]],
  ['a view that may have waited for a dead node', reply(null, '12:00:30'), view(dead), [29_947, 30_803]],
  ['a view, and the header of a proxy', reply(null, '12:00:00'), view(), [29_947, 30_053]],
  [
    'a header, and a view that was never refreshed',
    reply(null, '12:00:30'),
    reply({ ...view().value, refreshedAgoMs: null }),
    [29_697, 30_803],
  ],
  [
    'a header, and a view without nodes',
    reply(null, '12:00:30'),
    reply({ refreshedAgoMs: 1_000, nodes: [] }),
    [29_697, 30_803],
  ],
  ['nothing', reply(null), undefined, 'RP6004'],
  ['only a lower bound', reply(null), view(dead), 'RP6004'],
])('bounds the clock of a node from %s', (_, ident, state, expected) => {
  const clock = clockIn(ident, state)
  expect(clock.ok ? [clock.value.minAheadMs, clock.value.maxAheadMs] : clock.error.code).toEqual(expected)
})

it('measures clocks that differ again, and leaves out a node that is down', async () => {
  const down = { ok: false, error: { code: 'RP2101' } }
  const contacts = [reply(null, '12:00:00'), reply(null, '12:00:30'), down].map(
    (ident) => ({ replies: { ident }, session: { call: async () => down } }) as unknown as Contact,
  )
  await readClocks({} as Collection, contacts)
  expect(contacts.map(({ replies: { clock } }) => clock?.ok)).toEqual([true, true, false])
})
