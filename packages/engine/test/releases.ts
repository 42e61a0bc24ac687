import { facts } from '@restate-preflight/core'
import type { OutageLimit } from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { testClock } from './runs.ts'
import { type Call, calls, groupsAt } from './traffic.ts'
import { verify, type VerifyInput } from '../src/verify/verify.ts'

/** A time in seconds after the registration of dp_2. */
export const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 2) + seconds * 1_000).toISOString()

type How = Parameters<typeof calls>[2]

/** Calls of the ten minutes before the registration, and of the minute after it. */
export const old = (count: number, how?: How) => calls(count, [-600, 0], how)
export const fresh = (count: number, how?: How) => calls(count, [0, 60], how)
export const busyView = [...old(900, { handler: 'view' }), ...calls(100, [0, 0.5], { handler: 'view' })]

export interface Scene {
  readonly calls?: readonly (readonly Call[])[] | undefined
  readonly ageSeconds?: number
  readonly journalRetention?: string
  readonly limits?: readonly OutageLimit[]
}

export const first = deployment({ createdAt: at(-86_400), revisions: [7] })
export const second = deployment({
  id: 'dp_2',
  address: 'http://cart-v8:9080/',
  createdAt: at(0),
  revisions: [8],
})

/** Revision 8 of Cart on dp_2, after revision 7 on dp_1. A call of another service is running. */
export const released = ({
  calls: all = [],
  ageSeconds = 60,
  journalRetention = '1d',
  limits = [],
}: Scene): ClusterBuilder =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(facts.deployments, [first, second])
    .set(facts.services, [service({ deployment: 'dp_2', revision: 8, journalRetention })])
    .set(
      facts.invocations,
      invocations([openCalls({ service: 'Mail', status: 'running' })], {
        succeeded: [{ service: 'Cart', lastSeconds: 0 }],
      }),
    )
    .set(facts.outageLimits, limits)
    .set(facts.outcomes, { ...outcomes(), groups: groupsAt(all.flat(), ageSeconds), now: at(ageSeconds) })

/** The first cluster is read twice, and the last one until the end. */
export const verified = (clusters: readonly ClusterBuilder[], input: Partial<VerifyInput> = {}) => {
  const snapshots = clusters.map((cluster) => cluster.build())
  let reads = -2
  return verify({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: {
      live: true,
      collect: async () =>
        snapshots[Math.max(Math.min(++reads, snapshots.length - 1), 0)] ?? clusterBuilder().build(),
    },
    deployment: null,
    forMs: 5_000,
    minCalls: 20,
    signal: new AbortController().signal,
    clock: testClock().clock,
    ...input,
  })
}
