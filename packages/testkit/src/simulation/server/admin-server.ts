import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { adminBody, adminRows, type SimulatedServices } from '../answers/admin-api.ts'

/** The Admin API of a simulated cluster, on 127.0.0.1. All its admin nodes share this port. */
export interface AdminServer extends AsyncDisposable {
  readonly port: number
}

/** What the Admin API shows at the time of a request. */
export interface AdminView {
  readonly services: SimulatedServices
  /** The version of a running admin node; null if there is none. */
  readonly version: string | null
  /** Whether that node reaches all partitions. The registry is answered from its cache in any case. */
  readonly canQuery: boolean
  /** Whether that node has 1.8.2, and the leader of a partition has an older version. */
  readonly hasOlderLeader: boolean
}

/** The status in the view, and the new columns. Source: "During the rolling upgrade" in `release-notes/v1.8.2.md`, which has no error text. */
const needsNewLeaders =
  /^(?=.*\bsys_invocation\b).*(?:\bstatus\b|SELECT \*)|\b(?:effective_status|transitioned_at|completion_failure_code)\b/is

/** With a token, other requests get HTTP 401, as from a proxy. */
export const openAdminServer = async (view: () => AdminView, token?: string): Promise<AdminServer> => {
  const answer = async (
    request: IncomingMessage,
    { services, canQuery, hasOlderLeader }: AdminView,
    version: string,
  ) => {
    if (token !== undefined && request.headers.authorization !== `Bearer ${token}`)
      return { status: 401, body: { message: 'unauthorized' } }
    if (request.method === 'POST' && request.url === '/query') {
      const { query } = (await json(request)) as { readonly query: string }
      if (!canQuery)
        return { status: 500, body: { message: 'Datafusion error: External error: connect throttled' } }
      if (hasOlderLeader && needsNewLeaders.test(query))
        return { status: 500, body: { message: 'Datafusion error: No field named effective_status' } }
      const rows = adminRows(query, services, Date.now())
      return rows === undefined
        ? {
            status: 400,
            body: { message: 'a simulated cluster only answers the queries of restate-preflight' },
          }
        : { status: 200, body: { rows } }
    }
    const body = request.method === 'GET' ? adminBody(request.url ?? '', version, services) : undefined
    return body === undefined ? { status: 404, body: { message: 'not found' } } : { status: 200, body }
  }
  const server = createServer((request, response) => {
    const shown = view()
    if (shown.version === null) return void response.destroy()
    answer(request, shown, shown.version).then(
      ({ status, body }) =>
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
      () => response.destroy(),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      const closed = once(server.close(), 'close')
      server.closeAllConnections()
      await closed
    },
  }
}
