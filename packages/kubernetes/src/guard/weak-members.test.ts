import { facts } from '@restate-preflight/core'
import type { RecentWrites } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { guardApi } from '../../test/guard-api.ts'
import { pod, statefulSet } from '../../test/guard-objects.ts'
import { cluster, guardIn, verdictIn } from '../../test/guard-scenes.ts'
import { admitter } from './admit.ts'
import { guardMetrics } from './metrics.ts'

const metrics = guardMetrics()
const slow = { medianMs: 700, longestMs: 710 }
const writing = (recentWrites?: RecentWrites) =>
  cluster().change(
    facts.metrics,
    ({ recentWrites: _, ...own }) => ({ ...own, ...(recentWrites && { recentWrites }) }),
    'N3',
  )

it('remembers a slow disk in all replicas, until it is measured as quick', async () => {
  const { api, state } = guardApi()
  const askNewReplica = async (writes?: RecentWrites) => {
    await using replica = admitter(
      { ...guardIn({ restate: writing(writes) }), api },
      { metrics, log: () => {}, onError: ({ message }) => expect.unreachable(message) },
    )
    const request = {
      uid: '1',
      operation: 'DELETE',
      resource: { resource: 'pods' },
      namespace: 'shop',
      userInfo: { username: 'dev' },
      oldObject: { ...pod(0).object },
    } as const
    return await replica.admit(request, 28_000, '/validate')
  }
  const denial = { isAllowed: false, message: expect.stringContaining('the disk of restate-2') as unknown }
  expect([await askNewReplica(slow), await askNewReplica()]).toEqual([denial, denial])
  expect(await askNewReplica({ medianMs: 3, longestMs: 9 })).toMatchObject({ isAllowed: true })
  expect(state().weakMembers).toBeUndefined()
})

it('allows a stop on an idle cluster, and names the disk that it has not measured', async () => {
  const { outcome, message } = await verdictIn({ restate: writing() })
  expect(outcome).toBe('safe')
  expect(message).toContain('restate-2 (N3), which was not measured')
})

it('keeps the override', async () => {
  const annotations = { 'restate-preflight/accept': 'weak-members' }
  expect(
    await verdictIn({ restate: writing(slow), statefulSet: statefulSet(3, { annotations }) }),
  ).toMatchObject({ outcome: 'safe' })
})
