import { facts } from '@restate-preflight/core'
import {
  type CallChange,
  type CallQuery,
  type CallSelection,
  changeCalls,
} from '@restate-preflight/core/helpers'
import { commandText } from '@restate-preflight/core/host'
import type {
  Ages,
  CallGroup,
  FailingCalls,
  FutureCalls,
  HandlerOutcomes,
  InvocationCounts,
} from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  handler,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'

/** `Cart` on `dp_1`, with the exclusive handler `add` and the shared handler `view`. `dp_0` is its previous deployment. */
export const withCart = (): ClusterBuilder =>
  clusterBuilder()
    .set(facts.deployments, [deployment({ id: 'dp_0', address: 'http://cart-v0:9080/' }), deployment()])
    .set(facts.services, [service({ handlers: [handler(), handler({ name: 'view', kind: 'shared' })] })])

/** The same with failing calls. By default, another call has just succeeded. */
export const withFailing = (
  failing: readonly FailingCalls[],
  counts: InvocationCounts = succeededAgo(1),
): ClusterBuilder => withCart().set(facts.failingCalls, failing).set(facts.invocations, counts)

export const succeededAgo = (lastSeconds: number): InvocationCounts =>
  invocations([], { succeeded: [{ service: 'Cart', lastSeconds }] })

/** The same with these outcomes of `Cart/add`. */
export const withOutcomes = (...handlers: readonly Partial<HandlerOutcomes>[]): ClusterBuilder =>
  withCart().set(facts.outcomes, outcomes(handlers.map((fields) => handlerOutcomes(fields))))

/** The same with these groups of calls, by default of `Cart/add`. Open calls have made no progress since they began. */
export const withGroups = (
  ...all: readonly (readonly [number, CallGroup['state'], Ages, Partial<CallGroup>?])[]
): ClusterBuilder =>
  withCart().set(facts.outcomes, {
    ...outcomes(),
    groups: all.map(([count, state, ages, fields]) => ({
      service: 'Cart',
      handler: 'add',
      deployment: 'dp_1',
      example: 'inv_1',
      state,
      count,
      started: ages,
      changed: ages,
      seconds: state === 'succeeded' || state === 'failed' ? 0 : ages[1],
      ...(state === 'failed' && { error: { status: 500, reason: '[500] no price', kind: 0 } }),
      ...fields,
    })),
  })

/** The time of the server. `dp_1` was registered 20 s before it in `afterFix`. */
export const now = '2026-01-01T00:00:20.000Z'

/** Failing calls, a moment after `dp_1` was registered. */
export const afterFix = (...failing: readonly FailingCalls[]): ClusterBuilder =>
  withFailing(failing, { ...succeededAgo(1), now })

export const changing = (change: CallChange, calls: CallSelection): string =>
  commandText(changeCalls(change, calls))

/** The commands that pause the calls, list them again with these flags, move them, and resume them. */
export const moving = (calls: CallQuery, flags: string): readonly string[] => [
  changing('pause', calls),
  `restate-preflight calls Cart/add --deployment dp_0 ${flags} --ids | grep -Fx -e none -f calls.txt | ${each} resume --deployment latest`,
  `${each} resume < calls.txt`,
]

const each = 'xargs -rn1 -P4 restate -y invocations'

export const toLatest = { resumeOn: 'latest' } as const

/** Twelve calls that have had no answer for minutes, of a service with these timeouts. */
export const firstBatchWith = (
  timeouts: Record<'inactivityTimeout' | 'abortTimeout', string>,
): ClusterBuilder =>
  withGroups([12, 'running', [300, 200], { deployment: null }]).change(facts.services, (all) =>
    all.map((one) => ({ ...one, ...timeouts })),
  )

/** A fifth of the calls waited before the release, and all do since. */
export const withMoreWaits = (): ClusterBuilder =>
  withGroups(
    [80, 'succeeded', [600, 30], { deployment: 'dp_0' }],
    [20, 'waiting', [600, 30], { deployment: 'dp_0' }],
    [30, 'waiting', [19, 3]],
  ).change(facts.outcomes, (all) => ({ ...all, now }))

/** The last call of a loop has failed. */
export const withStoppedLoop = (): ClusterBuilder =>
  withGroups([26, 'succeeded', [50_100, 50_001]], [1, 'failed', [50_000, 50_000]]).change(
    facts.outcomes,
    (all) => ({
      ...all,
      stoppedLoops: [
        {
          service: 'Cart',
          handler: 'add',
          count: 1,
          status: 500,
          example: 'inv_1',
          reason: '[500] no price',
          seconds: 50_000,
        },
      ],
    }),
  )

/** Two calls hold their keys, and wait for an hour that a wrong clock has put into their creation time. */
export const withFutureCalls = (fields: Partial<FutureCalls> = {}): ClusterBuilder =>
  withCart().set(facts.futureCalls, [
    {
      ...openCalls({ count: 2 }),
      dueAt: '2026-01-01T01:00:20.000Z',
      dueInSeconds: 3_600,
      haveStarted: true,
      queued: 10,
      ...fields,
    },
  ])
