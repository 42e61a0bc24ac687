import { setTimeout as delay } from 'node:timers/promises'
import { compareText, type facts, PreflightError, type FactValue } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { countOf, errorCodes, instantOf, type serviceFacts } from '@restate-preflight/core/host'
import type { AdminApi, InvocationStatus } from '@restate-preflight/core/model'
import type { CollectOptions } from '../options.ts'
import { type AdminClient, lacksMemory } from './admin-client.ts'
import { readChildCalls } from './child-calls.ts'
import { findDeliveries, lastOf, openCallsIn, successesBy } from './counts.ts'
import { readDeadlocks } from './deadlocks.ts'
import { readFailedSteps } from './failed-steps.ts'
import { withKnownSteps } from './call-lookups.ts'
import { failingCallsIn } from './failures.ts'
import { readFutureCalls } from './future-calls.ts'
import { readStoppedLoops } from './loops.ts'
import { once } from './once.ts'
import { type CallScope, windowSeconds } from './outcome-queries.ts'
import { openCallersIn, outcomesIn } from './outcomes.ts'
import { withPositions } from './positions.ts'
import { maxRows, adminQueries } from './queries.ts'
import { owedMs } from './query-budget.ts'
import { type CallRead, idleIn, readCalls, readGroups, sampleCalls } from './read-calls.ts'
import { deploymentsIn, registeredServicesIn, subscriptionsIn } from './registry.ts'
import { readRegistryViews } from './registry-views.ts'
import { amountOfCalls, maxScanned, retainedIn, type CallSample } from './sample.ts'
import { readStalled, type SlotRow, withoutSlotIn } from './slots.ts'

/** A function for each fact about services. Requests that several of them need are sent once. */
export type ServiceReads = {
  readonly [Name in keyof typeof serviceFacts]: () => Promise<FactValue<(typeof facts)[Name]>>
}

/** The number of registrations at which the groups of calls are split exactly. */
const maxSplits = 5

/** Queries fail for a moment while a partition gets a new leader. */
const retryPausesMs = [200, 500, 1_000]

/**
 * Reads the address and version of an Admin API.
 * @throws PreflightError RP2422 if it is another server, and the errors of the client.
 */
export const readAdminApi = async (client: AdminClient, signal: AbortSignal): Promise<AdminApi> => {
  const { version, max_admin_api_version: api } = Object(await client.get('/version', signal)) as Record<
    string,
    unknown
  >
  if (typeof version === 'string' && typeof api === 'number') return { address: client.url, version }
  throw new PreflightError('RP2422', `GET ${client.url}/version: the response is not from Restate`, {
    target: client.url,
  })
}

/** In an outage, the counts have already waited for their whole timeout. */
const simpleQueryMs = 5_000

/** Adds whether the partitions answer, after the counts have failed. Those can be too much for a healthy cluster. */
export const withPartitionsAnswer = (
  client: AdminClient,
  api: AdminApi,
  signal: AbortSignal,
): Promise<AdminApi> =>
  client.query(adminQueries.partitions, AbortSignal.any([signal, AbortSignal.timeout(simpleQueryMs)])).then(
    () => ({ ...api, partitionsAnswer: true }),
    () => api,
  )

/** The reads of one snapshot. The counts show which of the other queries can find something. */
export const serviceReads = (
  client: AdminClient,
  api: AdminApi,
  { calls, release, services: wanted }: CollectOptions,
  signal: AbortSignal,
): ServiceReads => {
  const query = <Row>(sql: string) => rowsOf<Row>(client, sql, signal)
  const deployments = once(async () => deploymentsIn(await client.get('/deployments', signal)))
  const services = once(async () => registeredServicesIn(await client.get('/services', signal)))
  const subscriptions = once(async () => subscriptionsIn(await client.get('/subscriptions', signal)))
  const hasScheduler = hasAbility(api.version, 'scheduler')
  const read = once(async (): Promise<CallRead> => {
    if (calls === 'if-few' && owedMs(client.url) > 1_000)
      throw new PreflightError('RP4023', 'the last queries were slow')
    const hasCounters = hasAbility(api.version, 'queue-counters')
    const [registered, amount] = await Promise.all([
      deployments(),
      (hasCounters || calls === 'if-few') && amountOfCalls(query, calls === 'if-few' ? 'calls' : 'queues'),
    ])
    const isLarge = amount === 'many'
    if (isLarge && calls === 'if-few')
      throw new PreflightError('RP4023', `Restate stores more than ${maxScanned} calls`)
    const times = [
      ...registered.slice(-maxSplits).map(({ createdAt }) => createdAt),
      release?.since ?? [],
      release?.splits ?? [],
    ].flat()
    const scopeOf = (sample: CallSample | undefined): CallScope => ({
      hasScheduler,
      splits: [...new Set(times.map(Date.parse))],
      sample,
      services: wanted,
      listsIds: hasCounters && (!isLarge || sample !== undefined),
      listsSuccesses: release !== undefined,
    })
    const source = {
      query,
      version: api.version,
      deployments: registered,
      release,
      services: wanted,
      scopeOf,
    }
    // Even without calls, the counts cost the servers as much as the rest of a check.
    if (amount === 'none')
      return { source, sample: undefined, counts: [], nowMs: 0, open: async () => undefined }
    return isLarge && calls !== 'all' ? sampleCalls(source) : readCalls(source)
  })
  const counts = async () => (await read()).counts
  const idle = async (...statuses: readonly InvocationStatus[]) => idleIn(await counts(), ...statuses)
  const withoutSlot = once(async () =>
    (await idle('ready', 'pending')).length === 0 ||
    !(await counts()).some(({ status }) => status === 'running')
      ? []
      : (
          await query<SlotRow>(
            hasScheduler ? adminQueries.blocked((await read()).sample) : adminQueries.ready,
          )
        ).map(withoutSlotIn),
  )
  return {
    adminApi: async () => api,
    deployments,
    services,
    subscriptions,
    invocations: async () => {
      const { counts: rows, nowMs, sample } = await read()
      const successes = [...successesBy(rows, ({ service }) => service)].sort(([a], [b]) => compareText(a, b))
      return {
        open: openCallsIn(rows),
        succeeded: successes.map(([service, own]) => ({ service, lastSeconds: lastOf(own) })),
        ...findDeliveries(rows),
        ...(sample && { isSample: true }),
        ...(rows.length > 0 && { now: instantOf(nowMs) }),
      }
    },
    outcomes: async () => {
      const { sample, counts: rows, nowMs, open } = await read()
      const groups = await readGroups(await read())
      const stoppedLoops = await readStoppedLoops(await read())
      const ended = countOf(rows.filter(({ status }) => status === 'completed'))
      const estimated = rows.map((row) => ({ ...row, count: row.estimate ?? row.count }))
      const tested = rows.filter(({ service }) => release?.services.includes(service))
      return {
        now: rows.length === 0 ? null : instantOf(nowMs),
        windowSeconds,
        groups: await withPositions(groups, (sql) => client.query(sql, signal), api.version),
        ...(sample && { sample: { calls: ended, retained: retainedIn(sample, wanted) } }),
        handlers: outcomesIn(estimated, (await open()) ?? [], nowMs),
        ...(release && { failedSteps: await readFailedSteps(tested, Date.parse(release.since), query) }),
        ...(stoppedLoops.length > 0 && { stoppedLoops }),
        ...openCallersIn(rows),
      }
    },
    failingCalls: async () => {
      const { counts, nowMs, open } = await read()
      const rows = (await open()) ?? []
      const failing = failingCallsIn(rows, {
        deployments: await deployments(),
        counts,
        nowMs,
        hidesRefusals: !hasAbility(api.version, 'connection-errors'),
      })
      return withKnownSteps(failing, rows, (sql) => client.query(sql, signal))
    },
    registryViews: () => readRegistryViews(client, signal),
    childCalls: async () => readChildCalls(await read(), (await withoutSlot()).length > 0),
    futureCalls: async () => readFutureCalls(await read()),
    callsWithoutSlot: withoutSlot,
    stalledCalls: async () =>
      (await withoutSlot()).length === 0 ? [] : readStalled(query, hasScheduler, (await read()).sample),
    deadlockedCalls: async () =>
      (await idle('pending')).some((row) => row.invoked_by === 'service')
        ? readDeadlocks(query, await services(), { sample: (await read()).sample })
        : [],
  }
}

/**
 * The rows of a query, which is repeated after errors of the server.
 * @throws PreflightError RP4022, and the errors of the client.
 */
export const rowsOf = async <Row>(
  client: AdminClient,
  sql: string,
  signal: AbortSignal,
  limit = maxRows,
): Promise<readonly Row[]> => {
  for (let attempt = 0; ; attempt++) {
    try {
      const rows = await client.query<Row>(sql, signal)
      if (rows.length <= limit) return rows
      throw new PreflightError('RP4022', `POST ${client.url}/query: more than ${limit} rows`, {
        target: client.url,
      })
    } catch (error) {
      const pauseMs = retryPausesMs[attempt]
      if (pauseMs === undefined || !PreflightError.is(error) || error.code !== errorCodes.adminApiError)
        throw error
      // A query that lacks memory would only load the server again.
      if (lacksMemory(error.message)) throw error
      // After the signal has fired, the next attempt fails with the reason.
      await delay(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }
}
