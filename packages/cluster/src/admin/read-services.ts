import { setTimeout as delay } from 'node:timers/promises'
import { type facts, PreflightError, type FactValue } from '@restate-preflight/core'
import type { serviceFacts } from '@restate-preflight/core/host'
import type { AdminApi, InvocationStatus } from '@restate-preflight/core/model'
import type { AdminClient } from './admin-client.ts'
import { deadlocksIn, inCycles, type WaitRow } from './deadlocks.ts'
import {
  countsIn,
  failingIn,
  withoutSlotIn,
  type CountRow,
  type FailingRow,
  type SlotRow,
} from './invocations.ts'
import { maxRows, maxSuspects, queries, secondsSince } from './queries.ts'
import { deploymentsIn, servicesIn, subscriptionsIn } from './registry.ts'

/** A function for each fact about services. Requests that several of them need are sent once. */
export type ServiceReads = {
  readonly [Name in keyof typeof serviceFacts]: () => Promise<FactValue<(typeof facts)[Name]>>
}

/** Calls that made progress within this time are not stuck, so no further query is sent for them. */
const freshSeconds = 2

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
  const services = once(async () => servicesIn(await client.get('/services', signal)))
  const subscriptions = once(async () => subscriptionsIn(await client.get('/subscriptions', signal)))
  const counts = once(() => query<CountRow>(queries.counts))
  const idle = async (...statuses: readonly InvocationStatus[]) =>
    (await counts()).filter(
      ({ status, first_change: since, now }) =>
        statuses.some((one) => one === status) &&
        (status === 'paused' || secondsSince(since, now) >= freshSeconds),
    )
  return {
    adminApi: async () => api,
    deployments: async () => deploymentsIn(await client.get('/deployments', signal)),
    services,
    subscriptions,
    invocations: async () => {
      const [rows, subscribed] = await Promise.all([counts(), subscriptions()])
      const delivering =
        subscribed.length === 0 ? [] : await query<{ readonly id: string }>(queries.delivering)
      return countsIn(
        rows,
        delivering.map(({ id }) => id),
      )
    },
    failingCalls: async () =>
      (await idle('paused', 'ready', 'running', 'backing-off')).length === 0
        ? []
        : (await query<FailingRow>(queries.failing)).map(failingIn),
    callsWithoutSlot: async () =>
      (await idle('ready', 'pending')).length === 0 ||
      !(await counts()).some(({ status }) => status === 'running')
        ? []
        : (await query<SlotRow>(api.version.startsWith('1.6.') ? queries.ready : queries.blocked)).map(
            withoutSlotIn,
          ),
    deadlockedCalls: async () => {
      if (!(await idle('pending')).some((row) => row.from_services > 0)) return []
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
