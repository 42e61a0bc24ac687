import type {
  CallOutcomes,
  Calls,
  Deployment,
  FailingCalls,
  FailedInARow,
  Handler,
  HandlerOutcomes,
  InvocationCounts,
  OpenCalls,
  Service,
  Subscription,
  UnmovedCalls,
} from '@restate-preflight/core/model'
import { durationSteps } from '@restate-preflight/core/model'

/** A deployment for `facts.deployments`. By default, `dp_1` with the service `Cart` and a current SDK. */
export const deployment = (fields: Partial<Deployment> = {}): Deployment => ({
  id: 'dp_1',
  kind: 'http',
  address: 'http://cart:9080/',
  createdAt: '2026-01-01T00:00:00.000Z',
  minProtocol: 5,
  maxProtocol: 7,
  sdk: 'restate-sdk-typescript/1.17.2',
  services: ['Cart'],
  ...fields,
})

/** A service for `facts.services`. By default, the public virtual object `Cart` on `dp_1`, with the handler `add`. */
export const service = (fields: Partial<Service> = {}): Service => ({
  name: 'Cart',
  kind: 'virtual-object',
  deployment: 'dp_1',
  revision: 1,
  isPublic: true,
  handlers: [handler()],
  idempotencyRetention: '1d',
  journalRetention: '1d',
  workflowRetention: null,
  inactivityTimeout: '1m',
  abortTimeout: '10m',
  ...fields,
})

/** A handler of a service. By default, the public and exclusive handler `add`. */
export const handler = (fields: Partial<Handler> = {}): Handler => ({
  name: 'add',
  kind: 'exclusive',
  isPublic: true,
  ...fields,
})

/** A subscription for `facts.subscriptions`. By default, `sub_1`, which calls `Cart/add`. */
export const subscription = (fields: Partial<Subscription> = {}): Subscription => ({
  id: 'sub_1',
  source: 'kafka://main/orders',
  service: 'Cart',
  handler: 'add',
  ...fields,
})

/** The value of `facts.invocations` with these open calls. By default, no call has succeeded, and no subscription has delivered one. */
export const invocations = (
  open: readonly OpenCalls[] = [],
  fields: Partial<InvocationCounts> = {},
): InvocationCounts => ({ open, succeeded: [], delivering: [], ...fields })

const oneCall: Calls = { service: 'Cart', handler: 'add', deployment: 'dp_1', count: 1, example: 'inv_1' }

/** Calls for `invocations`. By default, one call of `Cart/add` that has been suspended on `dp_1` for ten minutes. */
export const openCalls = (fields: Partial<OpenCalls> = {}): OpenCalls => ({
  ...oneCall,
  status: 'suspended',
  oldestSeconds: 600,
  maxIdleSeconds: 600,
  minIdleSeconds: 600,
  lastDueInSeconds: null,
  ...fields,
})

/** Calls for `facts.failingCalls`. By default, one call of `Cart/add` on `dp_1` whose handler has been throwing for ten minutes. */
export const failingCalls = (fields: Partial<FailingCalls> = {}): FailingCalls => ({
  ...oneCall,
  status: 'retrying',
  code: 'RT0007',
  reason: 'out of stock',
  oldestSeconds: 600,
  newestSeconds: Array.from({ length: Math.min(fields.count ?? 1, 20) }, () => fields.oldestSeconds ?? 600),
  queued: 0,
  ...fields,
})

/** The value of `facts.outcomes` with these handlers, for a window of 15 minutes. By default, no call was seen. */
export const outcomes = (handlers: readonly HandlerOutcomes[] = []): CallOutcomes => ({
  now: null,
  windowSeconds: 900,
  handlers,
})

/**
 * An entry for `outcomes`. By default, 1,000 calls of `Cart/add` through the ingress have succeeded quickly on `dp_1`, the last one a second
 * ago. `recent` and `callers` follow from `retained`.
 */
export const handlerOutcomes = (fields: Partial<HandlerOutcomes> = {}): HandlerOutcomes => {
  const { retained = { succeeded: 1_000, failed: fields.failedInARow?.count ?? 0, cancelled: 0 } } = fields
  const { lastSuccessSeconds = retained.succeeded === 0 ? null : 1, failedInARow = null } = fields
  const count = retained.succeeded + retained.failed + retained.cancelled
  const lastSeconds = failedInARow?.lastSeconds ?? lastSuccessSeconds ?? 0
  return {
    service: 'Cart',
    handler: 'add',
    deployment: 'dp_1',
    recent: retained,
    retained,
    lastSuccessSeconds,
    failedInARow,
    slowSuccesses: durationSteps.map(() => 0),
    retried: 0,
    lately: { succeeded: 0, retried: 0 },
    unmoved: [],
    callers: count === 0 ? [] : [{ kind: 'ingress', name: null, count, lastSeconds }],
    ...fields,
  }
}

/** Calls for `failedInARow` of `handlerOutcomes`. By default, 20 calls have ended with an error in the last minute. */
export const failedInARow = (fields: Partial<FailedInARow> = {}): FailedInARow => ({
  count: 20,
  firstSeconds: 60,
  lastSeconds: 1,
  reason: '[500] out of stock',
  example: 'inv_1',
  ...fields,
})

/** Calls for `unmoved` of `handlerOutcomes`. By default, five calls have been running for a minute without progress. */
export const unmovedCalls = (fields: Partial<UnmovedCalls> = {}): UnmovedCalls => ({
  state: 'running',
  count: 5,
  minIdleSeconds: fields.maxIdleSeconds ?? 60,
  maxIdleSeconds: 60,
  example: 'inv_1',
  ...fields,
})
