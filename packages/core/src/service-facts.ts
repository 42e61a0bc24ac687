/**
 * The built-in facts about services, which are read from the Admin API.
 * @packageDocumentation
 */

import { declareFact, type FactDefinition } from './fact.ts'
import type {
  AdminApi,
  CallsWithoutSlot,
  DeadlockedCalls,
  Deployment,
  FailingCalls,
  InvocationCounts,
  Json,
  Service,
  Subscription,
} from './model/index.ts'

const adminFact = <T>(id: string, summary: string, brief: (value: T) => Json): FactDefinition<T, 'cluster'> =>
  declareFact<T, 'cluster'>({ id, per: 'cluster', scope: 'services', summary, brief })

const sizeOf = (all: readonly unknown[]): Json => ({ count: all.length })

const callsIn = (groups: readonly { readonly count: number }[]): Json => ({
  calls: groups.reduce((sum, { count }) => sum + count, 0),
})

/** The part of `facts` that is about services. */
export const serviceFacts = {
  adminApi: adminFact<AdminApi>(
    'admin.api',
    'the address and version of the Admin API (GET /version)',
    ({ address, version }) => ({ address, version }),
  ),
  deployments: adminFact<readonly Deployment[]>(
    'admin.deployments',
    'the registered deployments (GET /deployments)',
    sizeOf,
  ),
  services: adminFact<readonly Service[]>(
    'admin.services',
    'the latest revision of each service, with its handlers and settings (GET /services)',
    sizeOf,
  ),
  subscriptions: adminFact<readonly Subscription[]>(
    'admin.subscriptions',
    'the Kafka subscriptions (GET /subscriptions)',
    sizeOf,
  ),
  invocations: adminFact<InvocationCounts>(
    'admin.invocations',
    'the number and age of open invocations by handler, deployment and status (POST /query)',
    ({ open }) => callsIn(open),
  ),
  failingCalls: adminFact<readonly FailingCalls[]>(
    'admin.failing-calls',
    'the invocations that are paused or retried, with their errors (POST /query)',
    callsIn,
  ),
  callsWithoutSlot: adminFact<readonly CallsWithoutSlot[]>(
    'admin.calls-without-slot',
    'the invocations that wait for a free slot of the invoker (POST /query)',
    callsIn,
  ),
  deadlockedCalls: adminFact<readonly DeadlockedCalls[]>(
    'admin.deadlocked-calls',
    'the invocations that wait for a key that they lock themselves (POST /query)',
    callsIn,
  ),
} as const
