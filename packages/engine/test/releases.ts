import { facts } from '@restate-preflight/core'
import { deploymentCalls, type EndedInPeriod, type InheritedCalls } from '@restate-preflight/core/host'
import type { FailingCalls, HandlerOutcomes, OpenCalls } from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  failingCalls,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { testClock } from './runs.ts'
import { verify, type VerifyInput } from '../src/verify/verify.ts'

/** A time in seconds after the registration of dp_2. */
export const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 2) + seconds * 1_000).toISOString()

type Ended = Partial<EndedInPeriod>
export const old = (succeeded: number, failed = 0, fields: Ended = {}): EndedInPeriod => ({
  service: 'Cart',
  handler: 'add',
  deployment: 'dp_1',
  lastAt: at(-1),
  succeeded,
  failed,
  errors: failed === 0 ? [] : ['[500] item 5 is out of stock'],
  ...fields,
})
export const fresh = (succeeded: number, failed = 0, fields: Ended = {}): EndedInPeriod =>
  old(succeeded, failed, { deployment: 'dp_2', lastAt: at(1), ...fields })
const view = { handler: 'view' }
export const busyView = [old(900, 0, view), fresh(100, 0, view)]

export interface Scene {
  readonly ended?: readonly EndedInPeriod[]
  readonly failing?: readonly Partial<FailingCalls>[]
  readonly open?: readonly Partial<OpenCalls>[]
  readonly stalled?: readonly {
    readonly count: number
    readonly idleSeconds: number
    readonly since?: string
    readonly isWaiting?: true
    readonly hasWaitEnded?: true
  }[]
  readonly outcomes?: readonly Partial<HandlerOutcomes>[]
  readonly inherited?: readonly Pick<InheritedCalls, 'count' | 'hasFailedAgain'>[]
  readonly version?: string
  readonly ageSeconds?: number
  readonly previousRevision?: number
  readonly journalRetention?: string
}

export const first = deployment({ createdAt: at(-86_400) })
export const second = deployment({ id: 'dp_2', address: 'http://cart-v8:9080/', createdAt: at(0) })

/** Revision 8 of Cart on dp_2, after revision 7 on dp_1. */
export const released = (scene: Scene): ClusterBuilder => {
  const { ended = [], ageSeconds = 60, previousRevision = 7, journalRetention = '1d' } = scene
  const failing = (scene.failing ?? []).map((fields) => failingCalls({ deployment: 'dp_2', ...fields }))
  const open = [
    ...(scene.open ?? []),
    ...failing.map(({ count, deployment: id }) => ({
      count,
      deployment: id,
      status: 'backing-off' as const,
    })),
  ].map((fields) => openCalls({ deployment: 'dp_2', minIdleSeconds: 1, maxIdleSeconds: 1, ...fields }))
  return clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: scene.version ?? '1.8.1' })
    .set(facts.deployments, [first, second])
    .set(facts.services, [service({ deployment: 'dp_2', revision: 8, journalRetention })])
    .set(facts.invocations, invocations(open))
    .set(facts.failingCalls, failing)
    .set(facts.outcomes, { ...outcomes((scene.outcomes ?? []).map(handlerOutcomes)), now: at(ageSeconds) })
    .set(deploymentCalls, {
      revisions: [
        { deployment: 'dp_1', service: 'Cart', revision: previousRevision },
        { deployment: 'dp_2', service: 'Cart', revision: 8 },
      ],
      ended,
      inherited: (scene.inherited ?? []).map((fields) => ({ service: 'Cart', handler: 'add', ...fields })),
      stalled: (scene.stalled ?? []).map((fields) => ({
        ...openCalls({ deployment: 'dp_2' }),
        since: at(ageSeconds - fields.idleSeconds),
        isWaiting: false,
        ...fields,
      })),
    })
}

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
    withCalls: async (snapshot) => snapshot,
    deployment: null,
    forMs: 5_000,
    minCalls: 20,
    signal: new AbortController().signal,
    clock: testClock().clock,
    ...input,
  })
}
