import { facts } from '@restate-preflight/core'
import type { Handler } from '@restate-preflight/core/model'
import { testClock } from '@restate-preflight/engine/test/runs'
import { calls } from '@restate-preflight/engine/test/traffic'
import { type ClusterBuilder, clusterBuilder, handler } from '@restate-preflight/testkit'
import { at, type Call, released } from '@restate-preflight/testkit/traffic'
import { verify, type VerifyInput } from '../src/verify/verify.ts'

export { at, first, readAt, released, type Scene, second } from '@restate-preflight/testkit/traffic'

type How = Parameters<typeof calls>[2]

/** Calls of the ten minutes before the registration, and of the minute after it. */
export const old = (count: number, how?: How) => calls(count, [-600, 0], how)
export const fresh = (count: number, how?: How) => calls(count, [0, 60], how)
export const busyView = [...old(900, { handler: 'view' }), ...calls(100, [0, 0.5], { handler: 'view' })]

/** Changes the kind of Cart/add, which is exclusive by default. */
export const ofKind = (kind: Handler['kind']) => (cluster: ClusterBuilder) =>
  cluster.change(facts.services, (all) => all.map((one) => ({ ...one, handlers: [handler({ kind })] })))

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

/** `verify --for 2m` while the calls go on. It begins `from` seconds after the registration. */
export const watched = async (
  all: readonly (readonly Call[])[],
  {
    from = 1,
    change = (cluster) => cluster,
    ...input
  }: Partial<VerifyInput> & {
    from?: number
    change?: (cluster: ClusterBuilder, now: number) => ClusterBuilder
  } = {},
) => {
  let now = from
  const report = await verified([], {
    source: {
      live: true,
      collect: async () => change(released({ calls: all, ageSeconds: now }), now).build(),
    },
    clock: { random: () => 0, now: () => Date.parse(at(now)), sleep: async () => void (now += 2) },
    forMs: 120_000,
    ...input,
  })
  return { ...report, seconds: now }
}
