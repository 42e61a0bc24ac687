import { setTimeout as delay } from 'node:timers/promises'
import { compareText, type facts, PreflightError, type FactValue } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { countOf, freshSeconds, instantOf, type serviceFacts } from '@restate-preflight/core/host'
import type { AdminApi, InvocationStatus } from '@restate-preflight/core/model'
import type { CollectOptions } from '../options.ts'
import type { AdminClient } from './admin-client.ts'
import { callGroupsIn, type OpenRow } from './call-groups.ts'
import { type CountRow, lastOf, openCallsIn, successesBy } from './counts.ts'
import { deadlocksIn, inCycles, type WaitRow } from './deadlocks.ts'
import { falseWaitsIn } from './ended-waits.ts'
import { failingCallsIn } from './failures.ts'
import { type CallScope, countsQuery, openQuery, windowSeconds } from './outcome-queries.ts'
import { openCallersIn, outcomesIn } from './outcomes.ts'
import { withPositions } from './positions.ts'
import { maxRows, maxSuspects, queries, utcMs } from './queries.ts'
import { restMs } from './query-budget.ts'
import { deploymentsIn, registeredServicesIn, subscriptionsIn } from './registry.ts'
import { chooseSample, hasManyCalls, maxScanned } from './sample.ts'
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

/** The reads of one snapshot. The counts show which of the other queries can find something. */
export const serviceReads = (
  client: AdminClient,
  api: AdminApi,
  { calls, release }: CollectOptions,
  signal: AbortSignal,
): ServiceReads => {
  const query = <Row>(sql: string) => rowsOf<Row>(client, sql, signal)
  const deployments = once(async () => deploymentsIn(await client.get('/deployments', signal)))
  const services = once(async () => registeredServicesIn(await client.get('/services', signal)))
  const subscriptions = once(async () => subscriptionsIn(await client.get('/subscriptions', signal)))
  const hasScheduler = hasAbility(api.version, 'scheduler')
  const scope = once(async (): Promise<CallScope> => {
    if (calls === 'if-few' && restMs(client.url) > 1_000)
      throw new PreflightError('RP4023', 'the last queries were slow')
    const hasCounters = hasAbility(api.version, 'queue-counters')
    const [registered, isLarge] = await Promise.all([
      deployments(),
      (hasCounters || calls === 'if-few') && hasManyCalls(query, calls === 'if-few' ? 'calls' : 'queues'),
    ])
    if (isLarge && calls === 'if-few')
      throw new PreflightError('RP4023', `Restate stores more than ${maxScanned} calls`)
    const times = [
      ...registered.slice(-maxSplits).map(({ createdAt }) => createdAt),
      release?.since ?? [],
      release?.splits ?? [],
    ].flat()
    const sample = isLarge && calls !== 'all' ? await chooseSample(query, release?.services) : undefined
    return {
      hasScheduler,
      splits: [...new Set(times.map(Date.parse))],
      sample,
      listsIds: hasCounters && (!isLarge || sample !== undefined),
    }
  })
  const counts = once(async () => query<CountRow>(countsQuery(await scope())))
  /** The time of the counts, from which the ages of later queries are measured too. It is 0 without any calls. */
  const timeOf = ([first]: readonly CountRow[]): number => (first === undefined ? 0 : utcMs(first.now))
  const idle = async (...statuses: readonly InvocationStatus[]) =>
    (await counts()).filter(
      ({ status, first_ms: ms }) =>
        statuses.some((one) => one === status) && (status === 'paused' || ms >= freshSeconds * 1_000),
    )
  const open = once(async (): Promise<readonly OpenRow[] | undefined> => {
    if ((await idle('pending', 'paused', 'ready', 'running', 'backing-off')).length === 0) return undefined
    const rows = await query<OpenRow>(openQuery(await scope()))
    const idleSinceMs = timeOf(await counts()) - freshSeconds * 1_000
    const waiting = new Set(rows.filter((row) => row.waits === true && row.first_since <= idleSinceMs))
    const states = await falseWaitsIn(
      [...waiting].sort((a, b) => a.first_since - b.first_since),
      query,
    )
    return rows.map((row) => (waiting.has(row) ? { ...row, state: states.get(row) ?? 'waiting' } : row))
  })
  const withoutSlot = once(async () =>
    (await idle('ready', 'pending')).length === 0 ||
    !(await counts()).some(({ status }) => status === 'running')
      ? []
      : (await query<SlotRow>(hasScheduler ? queries.blocked((await scope()).sample) : queries.ready)).map(
          withoutSlotIn,
        ),
  )
  return {
    adminApi: async () => api,
    deployments,
    services,
    subscriptions,
    invocations: async () => {
      const rows = await counts()
      const delivering = rows.flatMap((row) => (row.invoked_by === 'subscription' ? (row.caller ?? []) : []))
      const successes = [...successesBy(rows, ({ service }) => service)].sort(([a], [b]) => compareText(a, b))
      return {
        open: openCallsIn(rows),
        succeeded: successes.map(([service, own]) => ({ service, lastSeconds: lastOf(own) })),
        delivering: [...new Set(delivering)].sort(compareText),
        ...(rows.length > 0 && { now: instantOf(timeOf(rows)) }),
      }
    },
    outcomes: async () => {
      const [{ sample }, rows, details] = await Promise.all([scope(), counts(), open()])
      const ended = countOf(rows.filter(({ status }) => status === 'completed'))
      return {
        now: rows.length === 0 ? null : instantOf(timeOf(rows)),
        windowSeconds,
        groups: await withPositions(
          callGroupsIn(rows, details, await deployments(), timeOf(rows)),
          (sql) => client.query(sql, signal),
          api.version,
        ),
        ...(sample && { sample: { calls: ended, retained: sample.retained } }),
        handlers: outcomesIn(rows, details ?? [], timeOf(rows)),
        ...openCallersIn(rows),
      }
    },
    failingCalls: async () =>
      failingCallsIn((await open()) ?? [], {
        deployments: await deployments(),
        counts: await counts(),
        nowMs: timeOf(await counts()),
        hidesRefusals: !hasAbility(api.version, 'connection-errors'),
      }),
    callsWithoutSlot: withoutSlot,
    stalledCalls: async () =>
      (await withoutSlot()).length === 0 ? [] : readStalled(query, hasScheduler, (await scope()).sample),
    deadlockedCalls: async () => {
      if (!(await idle('pending')).some((row) => row.invoked_by === 'service')) return []
      const registered = await services()
      const suspects = inCycles(await query<WaitRow>(queries.waits((await scope()).sample)), registered)
      const callers = [...new Set(suspects.map(({ caller }) => caller))].slice(0, maxSuspects)
      if (callers.length === 0) return []
      const callees = new Set(
        (await query<{ readonly id: string }>(queries.callees(callers))).map(({ id }) => id),
      )
      return deadlocksIn(
        inCycles(
          suspects.filter(({ id }) => callees.has(id)),
          registered,
        ),
      )
    },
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
      if (pauseMs === undefined || !PreflightError.is(error) || error.code !== 'RP4021') throw error
      // A query that lacks memory would only load the server again.
      if (/resources exhausted/i.test(error.message)) throw error
      // After the signal has fired, the next attempt fails with the reason.
      await delay(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }
}

const once = <T>(read: () => Promise<T>): (() => Promise<T>) => {
  let started: Promise<T> | undefined
  return () => (started ??= read())
}
