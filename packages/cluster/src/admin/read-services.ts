import { setTimeout as delay } from 'node:timers/promises'
import { compareText, type facts, PreflightError, type FactValue } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import type { serviceFacts } from '@restate-preflight/core/host'
import type { AdminApi, InvocationStatus } from '@restate-preflight/core/model'
import type { AdminClient } from './admin-client.ts'
import {
  countOf,
  type CountRow,
  handlerKey,
  type HandlerRow,
  lastOf,
  openCallsIn,
  successesBy,
} from './counts.ts'
import { deadlocksIn, inCycles, type WaitRow } from './deadlocks.ts'
import { withEndedWaits } from './ended-waits.ts'
import { failingCallsIn, type FailingRow, isThrown, spanBeforeSuccess } from './failures.ts'
import { countsQuery, freshSeconds, unmovedQuery, windowSeconds } from './outcome-queries.ts'
import { mayOnlyWait, openCallersIn, outcomesIn, type UnmovedRow } from './outcomes.ts'
import { maxRows, maxSuspects, queries, utcMs } from './queries.ts'
import { deploymentsIn, registeredServicesIn, subscriptionsIn } from './registry.ts'
import { readStalled, type SlotRow, withoutSlotIn } from './slots.ts'

/** A function for each fact about services. Requests that several of them need are sent once. */
export type ServiceReads = {
  readonly [Name in keyof typeof serviceFacts]: () => Promise<FactValue<(typeof facts)[Name]>>
}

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
export const serviceReads = (client: AdminClient, api: AdminApi, signal: AbortSignal): ServiceReads => {
  const query = <Row>(sql: string) => rowsOf<Row>(client, sql, signal)
  const deployments = once(async () => deploymentsIn(await client.get('/deployments', signal)))
  const services = once(async () => registeredServicesIn(await client.get('/services', signal)))
  const subscriptions = once(async () => subscriptionsIn(await client.get('/subscriptions', signal)))
  const counts = once(() => query<CountRow>(countsQuery))
  const idle = async (...statuses: readonly InvocationStatus[]) =>
    (await counts()).filter(
      ({ status, first_ms: ms }) =>
        statuses.some((one) => one === status) && (status === 'paused' || ms >= freshSeconds * 1_000),
    )
  const hasScheduler = hasAbility(api.version, 'scheduler')
  /** Ages are compared with that of the last success, so those of later queries are measured from the time of the counts too. */
  const asOfCounts = async <Row extends { readonly now: string }>(sql: string): Promise<readonly Row[]> => {
    const [[first], rows] = await Promise.all([counts(), query<Row>(sql)])
    return rows.map((row) => ({ ...row, now: first?.now ?? row.now }))
  }
  const failing = once(async () =>
    (await idle('paused', 'ready', 'running', 'backing-off')).length === 0
      ? []
      : asOfCounts<FailingRow>(queries.failing),
  )
  const unmoved = async () => {
    const [waiting, rows] = await Promise.all([idle('pending', 'ready', 'running'), counts()])
    const successes = successesBy(rows, handlerKey)
    const isQuiet = (row: HandlerRow) => lastOf(successes.get(handlerKey(row))) >= freshSeconds
    if (!waiting.some(isQuiet)) return []
    const found = (await asOfCounts<UnmovedRow>(unmovedQuery(hasScheduler))).filter(isQuiet)
    const registered = found.some(({ waits }) => waits) ? await services() : []
    const waiters = found.filter((row) => mayOnlyWait(row, registered))
    const hanging = await withEndedWaits(
      waiters.toSorted((a, b) => a.first_ms - b.first_ms),
      query,
    )
    return found.filter((row) => !mayOnlyWait(row, registered) || hanging.has(row))
  }
  /** The handlers whose calls mostly succeed after retries. Only sent if that could explain retries that last. */
  const usuallyRetried = async (rows: readonly FailingRow[]): Promise<ReadonlySet<string>> => {
    const successes = successesBy(await counts(), handlerKey)
    const isMost = (row: HandlerRow, count: number) => 2 * count > countOf(successes.get(handlerKey(row)))
    const isSlow = (row: HandlerRow) =>
      isMost(row, countOf(successes.get(handlerKey(row))?.filter(({ steps }) => steps > 0)))
    if (!rows.some((row) => isThrown(row) && !row.is_requested && isSlow(row))) return new Set()
    const recovered = await query<HandlerRow & { readonly count: number }>(queries.recovered)
    return new Set(recovered.filter((row) => isMost(row, row.count)).map(handlerKey))
  }
  /** The calls that wait for their next attempt after their handler was down. */
  const recovering = async (rows: readonly FailingRow[]): Promise<ReadonlySet<FailingRow>> => {
    const successes = successesBy(await counts(), handlerKey)
    const suspects = rows
      .flatMap((row) => {
        const span = spanBeforeSuccess(row, successes.get(handlerKey(row)) ?? [])
        return span === null ? [] : { row, span }
      })
      .slice(0, maxSuspects)
    if (suspects.length === 0) return new Set()
    const [found] = await query<{ readonly counts: readonly number[] }>(
      queries.meanwhile(suspects.map(({ span }) => span)),
    )
    return new Set(suspects.flatMap(({ row }, index) => (found?.counts[index] === 0 ? row : [])))
  }
  const withoutSlot = once(async () =>
    (await idle('ready', 'pending')).length === 0 ||
    !(await counts()).some(({ status }) => status === 'running')
      ? []
      : (await query<SlotRow>(hasScheduler ? queries.blocked : queries.ready)).map(withoutSlotIn),
  )
  return {
    adminApi: async () => api,
    deployments,
    services,
    subscriptions,
    invocations: async () => {
      const [rows, subscribed] = await Promise.all([counts(), subscriptions()])
      const delivering =
        subscribed.length === 0 ? [] : await query<{ readonly id: string }>(queries.delivering)
      const successes = [...successesBy(rows, ({ service }) => service)].sort(([a], [b]) => compareText(a, b))
      return {
        open: openCallsIn(rows),
        succeeded: successes.map(([service, own]) => ({ service, lastSeconds: lastOf(own) })),
        delivering: delivering.map(({ id }) => id),
        ...(rows[0] && { now: new Date(utcMs(rows[0].now)).toISOString() }),
      }
    },
    outcomes: async () => {
      const [rows, retried, still] = await Promise.all([counts(), failing(), unmoved()])
      const now = rows[0]?.now
      return {
        now: now === undefined ? null : new Date(utcMs(now)).toISOString(),
        windowSeconds,
        handlers: outcomesIn(rows, retried, still),
        ...openCallersIn(rows),
      }
    },
    failingCalls: async () => {
      const rows = await failing()
      return failingCallsIn(rows, {
        deployments: rows.some(({ deployment }) => deployment === undefined) ? await deployments() : [],
        usuallyRetried: rows.some(isThrown) ? await usuallyRetried(rows) : new Set(),
        recovering: await recovering(rows),
        hidesRefusals: !hasAbility(api.version, 'connection-errors'),
      })
    },
    callsWithoutSlot: withoutSlot,
    stalledCalls: async () => ((await withoutSlot()).length === 0 ? [] : readStalled(query, hasScheduler)),
    deadlockedCalls: async () => {
      if (!(await idle('pending')).some((row) => row.invoked_by === 'service')) return []
      const registered = await services()
      const suspects = inCycles(await query<WaitRow>(queries.waits), registered)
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
): Promise<readonly Row[]> => {
  for (let attempt = 0; ; attempt++) {
    try {
      const rows = await client.query<Row>(sql, signal)
      if (rows.length <= maxRows) return rows
      throw new PreflightError('RP4022', `POST ${client.url}/query: more than ${maxRows} rows`, {
        target: client.url,
      })
    } catch (error) {
      const pauseMs = retryPausesMs[attempt]
      if (pauseMs === undefined || !PreflightError.is(error) || error.code !== 'RP4021') throw error
      // After the signal has fired, the next attempt fails with the reason.
      await delay(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }
}

const once = <T>(read: () => Promise<T>): (() => Promise<T>) => {
  let started: Promise<T> | undefined
  return () => (started ??= read())
}
