/** A load balancer can send each connection to another server. The servers of one cluster all have the same deployments. */
import { setTimeout as delay } from 'node:timers/promises'
import type { RegistryView } from '@restate-preflight/core/model'
import type { AdminClient } from './admin-client.ts'

/** Of three separate servers, often two have no deployment, so an empty registry is read more often. */
const connectionCounts = { first: 4, ifEmpty: 10, recheck: 20 } as const

/** A node usually learns of a change within a second. At the latest, it asks the metadata store, by default every 10 s. */
const recheckPausesMs = [250, 1_000, 3_000, 7_000]

/**
 * What new connections see. It has several entries only if one of them has stood next to others for longer than a cluster needs to
 * spread a registration.
 * @throws PreflightError if no connection gets an answer.
 */
export const readRegistryViews = async (
  client: AdminClient,
  signal: AbortSignal,
  // After the signal has fired, the next read fails with the reason.
  pause = (ms: number): Promise<void> => delay(ms, undefined, { signal }).catch(() => undefined),
): Promise<readonly RegistryView[]> => {
  let views = await readViews(client, connectionCounts.first, signal)
  if (views.length === 1 && views[0]?.deployments === 0)
    views = await readViews(client, connectionCounts.ifEmpty, signal)
  if (views.length === 1) return views
  let lasting = new Set(views.map(keyOf))
  for (const pauseMs of recheckPausesMs) {
    await pause(pauseMs)
    views = await readViews(client, connectionCounts.recheck, signal)
    lasting = lasting.intersection(new Set(views.map(keyOf)))
    if (views.length === 1 || lasting.size === 0) return views.slice(0, 1)
  }
  return views
}

/** The most frequent view comes first. */
const readViews = async (
  client: AdminClient,
  connections: number,
  signal: AbortSignal,
): Promise<readonly RegistryView[]> => {
  const answers = await Promise.allSettled(
    Array.from({ length: connections }, () =>
      client.queryOnNewConnection<Partial<ViewRow>>(viewQuery, signal),
    ),
  )
  const rows = answers.flatMap((answer) => (answer.status === 'fulfilled' ? (answer.value[0] ?? {}) : []))
  const [first] = answers
  if (rows.length === 0 && first?.status === 'rejected') throw first.reason
  return [...Map.groupBy(rows, keyOf).values()]
    .flatMap((own) =>
      own
        .slice(0, 1)
        .map(({ deployments = 0, newest = null }) => ({ deployments, newest, connections: own.length })),
    )
    .sort((a, b) => b.connections - a.connections)
}

type ViewRow = Omit<RegistryView, 'connections'>

const keyOf = ({ deployments, newest }: Partial<ViewRow>): string => `${deployments} ${newest}`

export const viewQuery = `-- restate-preflight: registry
  SELECT count(*) AS deployments, last_value(id ORDER BY created_at, id) AS newest FROM sys_deployment`
