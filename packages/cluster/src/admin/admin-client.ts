import { PreflightError, type ErrorCode } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import type { AdminEndpoint } from '../options.ts'
import { errorText } from './error-text.ts'
import { openExchange, type AdminReply } from '../http/exchange.ts'

/** Reads from one Admin API. Each request has a deadline, and rejects with a PreflightError that does not contain the token. */
export interface AdminClient extends Disposable {
  readonly url: string
  /** The parsed body of a GET of a path such as `/services`. */
  get(path: string, signal: AbortSignal): Promise<unknown>
  /** The rows of a SQL query. Restate rejects statements that would change data. Columns that are null are missing. */
  query<Row>(sql: string, signal: AbortSignal): Promise<readonly Row[]>
  /** The same on a connection of its own, which a load balancer can send to another server. */
  queryOnNewConnection<Row>(sql: string, signal: AbortSignal): Promise<readonly Row[]>
  /** The number of requests so far, and the size of their responses. */
  cost(): { readonly requests: number; readonly bytes: number }
}

/** Creates a client. The first request opens a connection. */
export const openAdminClient = (endpoint: AdminEndpoint): Promise<AdminClient> =>
  Promise.resolve(clientOf(endpoint))

const clientOf = (endpoint: AdminEndpoint): AdminClient => {
  const exchange = openExchange(endpoint)
  const cost = { requests: 0, bytes: 0 }
  const json = async (
    path: string,
    body: object | undefined,
    signal: AbortSignal,
    over = exchange,
  ): Promise<unknown> => {
    cost.requests += 1
    const reply = await over.send(path, body, signal)
    cost.bytes += Buffer.byteLength(reply.text)
    return jsonOf(reply, `${body === undefined ? 'GET' : 'POST'} ${endpoint.url}${path}`, endpoint)
  }
  return {
    url: endpoint.url,
    get: (path, signal) => json(path, undefined, signal),
    query: async <Row>(query: string, signal: AbortSignal) =>
      rowsIn<Row>(await json('/query', { query }, signal), endpoint.url),
    queryOnNewConnection: async <Row>(query: string, signal: AbortSignal) => {
      using own = openExchange(endpoint)
      return rowsIn<Row>(await json('/query', { query }, signal, own), endpoint.url)
    },
    cost: () => ({ ...cost }),
    [Symbol.dispose]: () => exchange[Symbol.dispose](),
  }
}

const rowsIn = <Row>(body: unknown, target: string): readonly Row[] => {
  const { rows } = Object(body) as Record<string, unknown>
  if (hasWarnings(body))
    throw new PreflightError('RP4021', `POST ${target}/query: ${mayLackRows}`, { target })
  if (Array.isArray(rows)) return rows as readonly Row[]
  throw new PreflightError('RP2422', `POST ${target}/query: the response has no rows`, { target })
}

/** A server can leave out the partitions that are down, and only warn of it (restatedev/restate#4271). */
export const hasWarnings = (body: unknown): boolean =>
  [(Object(body) as Record<string, unknown>)['warnings'] ?? []].flat().length > 0

/** Why a result with warnings is not used. */
export const mayLackRows = 'the result has warnings, so it may be incomplete'

/**
 * The parsed body of a successful response.
 * @throws PreflightError RP2422, RP4020 or RP4021.
 */
export const jsonOf = (
  { status, location, text }: AdminReply,
  what: string,
  { url, basicAuth, token = basicAuth, tokenFix }: AdminEndpoint,
): unknown => {
  // A proxy can repeat the headers of the request in its response.
  const hidden = (shown: string): string => (token === undefined ? shown : shown.replaceAll(token, '***'))
  const failure = (code: ErrorCode, reason: string, fix?: string) =>
    new PreflightError(code, `${what}: ${reason}`, { target: url, ...(fix !== undefined && { fix }) })
  if (status === 401 || status === 403)
    throw failure(
      errorCodes.adminApiDeniedAccess,
      `HTTP ${status}, ${token === undefined ? 'and no token was sent' : 'the credentials were not accepted'}`,
      tokenFix,
    )
  if (status >= 300 && status < 400)
    throw failure(
      errorCodes.notAdminApi,
      `redirects to ${hidden(URL.parse(location ?? '', url)?.origin ?? 'another URL')}`,
    )
  const body = parsed(text)
  if (status >= 200 && status < 300) {
    if (body === undefined) throw failure(errorCodes.notAdminApi, 'the response is not JSON')
    return body
  }
  const message = readErrorBody(text)
  const reason = typeof message === 'string' ? `: ${errorText(hidden(message))}` : ''
  const fix = lacksMemory(reason)
    ? 'The query engine has too little memory. Increase `admin.query-engine.memory-size` on the admin nodes.'
    : undefined
  throw failure(
    status >= 500 || status === 429 ? errorCodes.adminApiError : errorCodes.notAdminApi,
    `HTTP ${status}${reason}`,
    fix,
  )
}

/** Whether an error says that the query engine is out of memory. Sorts have their own wording. */
export const lacksMemory = (message: string): boolean =>
  /resources exhausted|not enough memory/i.test(message)

/** The message in the body of an error of the Admin API. */
export const readErrorBody = (text: string): string | undefined => {
  const { message } = Object(parsed(text)) as { readonly message?: unknown }
  return typeof message === 'string' ? message : undefined
}

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
