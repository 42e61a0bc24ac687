/**
 * The built-in facts about services, which are read from the Admin API.
 * @packageDocumentation
 */

import type { FactDefinition } from './fact.ts'
import { builtInFact, estimateBytes, type SharedRequest } from './fact-origin.ts'
import type {
  AdminApi,
  CallOutcomes,
  CallsWithoutSlot,
  ChildCalls,
  DeadlockedCalls,
  Deployment,
  FailingCalls,
  FutureCalls,
  InvocationCounts,
  Json,
  RegistryView,
  Service,
  StalledCalls,
  Subscription,
} from '../model/index.ts'

/** The requests that several facts share. All sizes are those for a few services. */
const reads = {
  version: { per: 'run', rpcs: 1, bytes: estimateBytes(600), calls: ['GET /version'] },
  subscriptions: { per: 'run', rpcs: 1, bytes: estimateBytes(20), calls: ['GET /subscriptions'] },
  deployments: { per: 'run', rpcs: 1, bytes: estimateBytes(2_000), calls: ['GET /deployments'] },
  counts: { per: 'run', rpcs: 2, bytes: estimateBytes(5_000), calls: ['POST /query'] },
  /** Only if the counts show calls that may be stuck, or if a sample is read. */
  details: { per: 'run', rpcs: 12, bytes: estimateBytes(1_000), calls: ['POST /query'], isRare: true },
} satisfies Record<string, SharedRequest>

const adminFact = <T>(
  id: string,
  summary: string,
  brief: (value: T) => Json,
  own: readonly SharedRequest[],
  uses: readonly FactDefinition<unknown>[] = [],
): FactDefinition<T, 'cluster'> =>
  builtInFact<T, 'cluster'>({
    id,
    per: 'cluster',
    scope: 'services',
    summary,
    brief,
    reads: [reads.version, ...own],
    uses,
  })

const sizeOf = (all: readonly unknown[]): Json => ({ count: all.length })

const callsIn = (groups: readonly { readonly count: number }[]): Json => ({
  calls: groups.reduce((sum, { count }) => sum + count, 0),
})

const services = adminFact<readonly Service[]>(
  'admin.services',
  'the latest revision of each service, with its handlers and settings (GET /services)',
  sizeOf,
  [{ per: 'run', rpcs: 1, bytes: estimateBytes(5_000), calls: ['GET /services'] }],
)

const invocations = adminFact<InvocationCounts>(
  'admin.invocations',
  'the number and age of open invocations by handler, deployment and status (POST /query)',
  ({ open }) => callsIn(open),
  [reads.deployments, reads.counts],
)

const failingCalls = adminFact<readonly FailingCalls[]>(
  'admin.failing-calls',
  'the invocations that are paused or retried, with their errors (POST /query)',
  callsIn,
  [reads.counts, reads.details],
)

/** The part of `facts` that is about services. */
export const serviceFacts = {
  adminApi: adminFact<AdminApi>(
    'admin.api',
    'the address and version of the Admin API (GET /version)',
    ({ address, version }) => ({ address, version }),
    [],
  ),
  deployments: adminFact<readonly Deployment[]>(
    'admin.deployments',
    'the registered deployments (GET /deployments)',
    sizeOf,
    [reads.deployments],
  ),
  registryViews: adminFact<readonly RegistryView[]>(
    'admin.registry-views',
    'the deployments that new connections see; empty unless the URL of the Admin API is given (POST /query)',
    sizeOf,
    [{ per: 'run', rpcs: 94, bytes: estimateBytes(100), calls: ['POST /query'], isRare: true }],
  ),
  services,
  subscriptions: adminFact<readonly Subscription[]>(
    'admin.subscriptions',
    'the Kafka subscriptions (GET /subscriptions)',
    sizeOf,
    [reads.subscriptions],
  ),
  invocations,
  outcomes: adminFact<CallOutcomes>(
    'admin.outcomes',
    'the calls by handler, deployment, state, age and duration, and who made them (POST /query)',
    ({ handlers }) => ({
      succeeded: handlers.reduce((sum, { recent }) => sum + recent.succeeded, 0),
      failed: handlers.reduce((sum, { recent }) => sum + recent.failed, 0),
    }),
    [reads.counts, reads.details],
    // The outages of handlers follow from all four.
    [services, invocations, failingCalls],
  ),
  failingCalls,
  callsWithoutSlot: adminFact<readonly CallsWithoutSlot[]>(
    'admin.calls-without-slot',
    'the invocations that wait for a free slot of the invoker (POST /query)',
    callsIn,
    [reads.counts, reads.details],
  ),
  stalledCalls: adminFact<readonly StalledCalls[]>(
    'admin.stalled-calls',
    'the running invocations without progress, if others wait for their slots (POST /query)',
    callsIn,
    [reads.counts, reads.details],
  ),
  deadlockedCalls: adminFact<readonly DeadlockedCalls[]>(
    'admin.deadlocked-calls',
    'the invocations that wait for a key that they lock themselves (POST /query)',
    callsIn,
    [reads.counts, reads.details],
  ),
  futureCalls: adminFact<readonly FutureCalls[]>(
    'admin.future-calls',
    'the invocations that Restate holds back, because they were created while a clock was ahead (POST /query)',
    callsIn,
    [reads.counts, reads.details],
  ),
  childCalls: adminFact<ChildCalls>(
    'admin.child-calls',
    'the open calls and delayed sends that a kill of failing or late invocations would end too (POST /query)',
    ({ parents }) => callsIn(parents),
    [reads.counts, reads.details],
  ),
} as const
