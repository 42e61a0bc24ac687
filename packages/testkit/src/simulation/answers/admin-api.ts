import { instantOf } from '@restate-preflight/core/host'
import type {
  CallOutcomes,
  Calls,
  CallsWithoutSlot,
  DeadlockedCalls,
  Deployment,
  FailingCalls,
  InvocationCounts,
  Service,
  StalledCalls,
  Subscription,
} from '@restate-preflight/core/model'
import { openResult, outcomeRows, startColumns, unmovedRows } from './outcome-rows.ts'

/** What the Admin API of a simulated cluster shows, as values of the facts with these names. Default: nothing is registered. */
export interface SimulatedServices {
  readonly deployments?: readonly Deployment[]
  readonly services?: readonly Service[]
  readonly subscriptions?: readonly Subscription[]
  /** Further queries are only sent if calls in here have a status that suggests the problem, as on a real cluster. */
  readonly invocations?: InvocationCounts
  /** Its counts of retried calls come from `failingCalls`, and its groups from its sums. Default: one call for each of `invocations.succeeded`. */
  readonly outcomes?: CallOutcomes
  readonly failingCalls?: readonly FailingCalls[]
  readonly callsWithoutSlot?: readonly CallsWithoutSlot[]
  readonly stalledCalls?: readonly StalledCalls[]
  readonly deadlockedCalls?: readonly DeadlockedCalls[]
}

/** The body for a GET; undefined for an unknown path. */
export const adminBody = (path: string, version: string, shown: SimulatedServices): object | undefined => {
  const { services = [], subscriptions = [] } = shown
  switch (path) {
    case '/version':
      return { version, min_admin_api_version: 2, max_admin_api_version: 3 }
    case '/deployments':
      return { deployments: addRevisions(shown).map(rawDeployment) }
    case '/services':
      return { services: services.map(rawService) }
    case '/subscriptions':
      return {
        subscriptions: subscriptions.map(({ id, source, service, handler, group = id }) => ({
          id,
          source,
          sink: `service://${service}/${handler}`,
          options: { 'group.id': group },
        })),
      }
    default:
      return undefined
  }
}

const rawDeployment = (deployment: Deployment) => ({
  id: deployment.id,
  [deployment.kind === 'http' ? 'uri' : 'arn']: deployment.address,
  created_at: deployment.createdAt,
  min_protocol_version: deployment.minProtocol,
  max_protocol_version: deployment.maxProtocol,
  sdk_version: deployment.sdk,
  services: deployment.services.map((name, index) => ({
    name,
    revision: deployment.revisions?.[index] ?? 1,
  })),
})

/** Each registration gives a service its next revision, and the last one is that of its current deployment. */
const addRevisions = ({ deployments = [], services = [] }: SimulatedServices): readonly Deployment[] => {
  const current = new Map(services.map(({ name, deployment }) => [name, deployment]))
  const all = Map.groupBy(
    deployments.flatMap((one) => one.services),
    String,
  )
  const earlier = new Map<string, number>()
  const takeRevision = (service: string, id: string): number => {
    if (current.get(service) === id) return all.get(service)?.length ?? 1
    const revision = (earlier.get(service) ?? 0) + 1
    earlier.set(service, revision)
    return revision
  }
  return deployments.map((one) => ({
    ...one,
    revisions: one.revisions ?? one.services.map((service) => takeRevision(service, one.id)),
  }))
}

const types = {
  service: 'Service',
  'virtual-object': 'VirtualObject',
  workflow: 'Workflow',
  exclusive: 'Exclusive',
  shared: 'Shared',
} as const

const rawService = (service: Service) => ({
  ...rawSettings(service),
  deployment_id: service.deployment,
  revision: service.revision,
  handlers: service.handlers.map(rawSettings),
  workflow_completion_retention: service.workflowRetention,
})

const rawSettings = ({ retryPolicy, ...own }: Service | Service['handlers'][number]) => ({
  name: own.name,
  ty: types[own.kind],
  public: own.isPublic,
  metadata: own.metadata,
  documentation: own.documentation,
  enable_lazy_state: own.enableLazyState,
  state_preload_policy: own.preloadedKeys && { Partial: own.preloadedKeys },
  idempotency_retention: own.idempotencyRetention,
  journal_retention: own.journalRetention,
  inactivity_timeout: own.inactivityTimeout,
  abort_timeout: own.abortTimeout,
  retry_policy: retryPolicy && {
    initial_interval: retryPolicy.initialInterval,
    exponentiation_factor: retryPolicy.exponentiationFactor,
    max_interval: retryPolicy.maxInterval,
    max_attempts: retryPolicy.maxAttempts,
    on_max_attempts: retryPolicy.onMaxAttempts,
  },
})

/** The rows for a query of restate-preflight, which names itself in its first line; undefined for any other SQL. */
export const adminRows = (
  sql: string,
  shown: SimulatedServices,
  nowMs: number,
): readonly object[] | undefined => {
  const { failingCalls = [], callsWithoutSlot = [], deadlockedCalls = [] } = shown
  const { open = [], delivering = [], newestDeliveries } = shown.invocations ?? {}
  const ago = (seconds: number): string => instantOf(nowMs - seconds * 1_000)
  const now = ago(0)
  const columnsOf = ({ service, handler, deployment, count, example }: Calls) => ({
    service,
    handler,
    deployment: deployment ?? undefined,
    count,
    example,
    now,
  })
  // Each deadlocked call has called its own key.
  const waits = deadlockedCalls.flatMap((calls) =>
    Array.from({ length: calls.count }, (_, index) => {
      const holder = index === 0 ? calls.example : `${calls.example}x${index}`
      const queued = index === 0 ? calls.queued : 0
      return {
        ...columnsOf(calls),
        id: `${holder}c`,
        caller: holder,
        callees: [`${holder}c`],
        holder,
        since: ago(calls.oldestSeconds),
        queued,
      }
    }),
  )
  switch (/^-- restate-preflight: (\w+)/.exec(sql)?.[1] ?? '') {
    case 'partitions':
      return [{ count: 0 }]
    case 'counts':
      return [
        ...open.map((calls) => ({
          ...columnsOf(calls),
          ...startColumns(calls.count, calls.oldestSeconds, calls.minIdleSeconds, now),
          status: calls.status,
          invoked_by: waits.length > 0 ? 'service' : 'ingress',
          result: openResult,
          created: ago(calls.oldestSeconds),
          first_ms: calls.maxIdleSeconds * 1_000,
          last_ms: calls.minIdleSeconds * 1_000,
          last_due: calls.lastDueInSeconds === null ? undefined : ago(-calls.lastDueInSeconds),
        })),
        ...outcomeRows(shown, now),
        ...delivering.map((id) => ({
          ...shown.subscriptions?.find((one) => one.id === id),
          invoked_by: 'subscription',
          caller: id,
          status: 'completed',
          count: 0,
          last_ms: 0,
          created: newestDeliveries?.find(({ subscription }) => subscription === id)?.createdAt ?? now,
          now,
        })),
      ]
    case 'registry':
      return [{ deployments: shown.deployments?.length ?? 0, newest: shown.deployments?.at(-1)?.id }]
    case 'children':
    case 'size':
    case 'timers':
    case 'attempts':
    case 'origins':
    case 'positions':
    case 'protocols':
    case 'unmigrated':
    case 'delayed':
      return []
    case 'open':
      return [
        ...unmovedRows(shown, now),
        ...failingCalls.map((calls) => ({
          ...columnsOf(calls),
          ...startColumns(calls.count, calls.oldestSeconds, Math.min(...calls.newestSeconds), now),
          state: calls.status,
          code: calls.code ?? undefined,
          error_status: calls.isPolling === true ? 425 : 500,
          last_failure: calls.reason ?? undefined,
          newest: calls.newestSeconds.map((seconds) => nowMs - seconds * 1_000),
          partition_keys: calls.partitionKeys ?? [],
          queued: calls.queued,
          ...(calls.failedOn !== undefined && {
            attempted: now,
            attempted_on: calls.failedOn ?? 'dp_removed',
          }),
        })),
      ]
    case 'without':
      return failingCalls.flatMap(({ haveSteps, example }) => (haveSteps === true ? [] : { id: example }))
    case 'ready':
    case 'blocked':
      return callsWithoutSlot.map(({ service, count, oldestSeconds }) => ({
        service,
        count,
        since: ago(oldestSeconds),
        now,
      }))
    case 'stalled':
      return (shown.stalledCalls ?? []).map((calls) => ({
        ...columnsOf(calls),
        since: ago(calls.idleSeconds),
        waits: calls.isWaiting,
      }))
    case 'waits':
    case 'callees':
      return waits
    default:
      return undefined
  }
}
