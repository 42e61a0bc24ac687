/** A load balancer can send each connection to another server. The servers of one cluster all have the same deployments. */
import type { RegistryView } from '@restate-preflight/core/model'
import type { AdminClient } from './admin-client.ts'

/** The numbers of new connections. Of three separate servers, often two have no deployment, so an empty registry is read more often. */
const [firstRound, secondRound] = [4, 10]

/**
 * What new connections see. It has several entries only if two rounds have both seen two of them, so a registration leaves one entry.
 * @throws PreflightError if no connection gets an answer.
 */
export const readRegistryViews = async (
  client: AdminClient,
  signal: AbortSignal,
): Promise<readonly RegistryView[]> => {
  const look = (connections: number) => readViews(client, connections, signal)
  let earlier = await look(firstRound)
  if (earlier.length === 1 && earlier[0]?.deployments !== 0) return earlier
  if (earlier.length === 1) earlier = await look(secondRound)
  if (earlier.length === 1) return earlier
  const later = await look(secondRound)
  const lasting = later.filter((view) => earlier.some((one) => keyOf(one) === keyOf(view)))
  return lasting.length > 1 ? later : later.slice(0, 1)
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
