import type {
  Calls,
  Deployment,
  FailingCalls,
  Handler,
  InvocationCounts,
  OpenCalls,
  Service,
  Subscription,
} from '@restate-preflight/core/model'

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
