import type { IncomingMessage } from 'node:http'
import { urlToHttpOptions } from 'node:url'
import { PreflightError } from '@restate-preflight/core'
import { codeOf, formatDuration, type Passage } from '@restate-preflight/core/host'
import { classifyConnection, diagnosisOf } from '../errors/connection.ts'
import { readBody } from '../http/body.ts'
import { openAgent, request } from '../http/request.ts'
import { jsonFitsInMemory, tooLargeForMemory } from '../memory.ts'
import { tlsOptions, type TlsMaterial } from '../tls.ts'
import { notePause, sitOutPause } from './pauses.ts'

/** Where an Admin API is, and how to connect to it. */
export interface AdminEndpoint {
  /** As `parseAdminUrl` returns it. */
  readonly url: string
  /** A Unix socket to connect to instead of the host in the URL. */
  readonly socketPath?: string | undefined
  /** Where to connect instead of the host in the URL. */
  readonly passage?: Passage<AbortSignal> | undefined
  /** Sent as a bearer token, only to `url`. */
  readonly token?: string | undefined
  /** User name and password in Base64. Sent if there is no token. */
  readonly basicAuth?: string | undefined
  readonly tls?: TlsMaterial | undefined
  /** Default: 3000. */
  readonly connectTimeoutMs?: number | undefined
  /** Timeout for each request, including the connection. Default: 13000. */
  readonly timeoutMs?: number | undefined
}

/** A response with any status. */
export interface AdminReply {
  readonly status: number
  readonly location: string | undefined
  readonly text: string
}

/** HTTP requests to one Admin API. Not exported from the package, because it can send any POST. */
export interface Exchange extends Disposable {
  /**
   * A GET, or a POST if there is a body. Redirects are not followed. `Retry-After` is, if it leaves time for another attempt.
   * @throws PreflightError RP2420 to RP2423, RP4021, RP4022, or RP6001 and RP6002 if the signal fires.
   */
  send(path: string, body: object | undefined, signal: AbortSignal): Promise<AdminReply>
}

const maxConnections = 4
const maxMiB = 64

/** Opens connections on demand, and keeps them for further requests. */
export const openExchange = (endpoint: AdminEndpoint): Exchange => {
  const {
    url,
    socketPath,
    passage,
    token,
    basicAuth,
    tls = {},
    connectTimeoutMs = 3_000,
    timeoutMs = 13_000,
  } = endpoint
  // The timeout closes idle connections before a proxy does.
  const agent = openAgent(url.startsWith('https:'), {
    maxSockets: maxConnections,
    timeout: 4_000,
    ...tlsOptions(tls),
  })
  // Without `accept`, queries are answered in a binary format.
  const headers = {
    accept: 'application/json',
    'content-type': 'application/json',
    ...(basicAuth === undefined ? {} : { authorization: `Basic ${basicAuth}` }),
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  }
  const entrance = passage === undefined ? { socketPath } : { hostname: passage.host, port: passage.port }
  const attempt = async (path: string, body: object | undefined, signal: AbortSignal, endsAt: number) => {
    const method = methodOf(body)
    const what = `${method} ${url}${path}`
    const result = await request(
      {
        ...urlToHttpOptions(new URL(url + path)),
        ...entrance,
        method,
        headers,
        agent,
        body: JSON.stringify(body),
      },
      {
        timeoutMs: endsAt - performance.now(),
        connect: { timeoutMs: connectTimeoutMs, includesTls: false },
        signal,
      },
      async (response) => ({
        status: response.statusCode ?? 0,
        location: response.headers.location,
        retryAfter: response.headers['retry-after'],
        text: await textOf(response, what, url),
      }),
    )
    if (result.ok) return result.value
    if (PreflightError.is(result.error)) throw result.error
    if (signal.aborted) throw endedEarly(signal, what, url)
    if (result.exceeded === 'connect') throw notConnected(url, connectTimeoutMs)
    if (result.exceeded === 'request') throw notAnswered(what, url, timeoutMs)
    throw result.phase === 'reading' ? brokeOff(what, url) : connectionFailure(url, result.error)
  }
  return {
    send: async (path, body, signal) => {
      const endsAt = performance.now() + timeoutMs
      for (;;) {
        const leftMs = await sitOutPause(socketPath ?? url, endsAt, signal)
        if (leftMs > 0) throw paused(`${methodOf(body)} ${url}${path}`, url, leftMs)
        const { retryAfter, ...reply } = await attempt(path, body, signal, endsAt)
        if (!notePause(socketPath ?? url, reply.status, retryAfter)) return reply
      }
    },
    [Symbol.dispose]: () => agent.destroy(),
  }
}

const methodOf = (body: object | undefined): string => (body === undefined ? 'GET' : 'POST')

const paused = (what: string, target: string, leftMs: number): PreflightError => {
  const left = formatDuration(Math.ceil(leftMs / 1_000) * 1_000)
  return new PreflightError('RP4021', `${what}: the server asks to wait for ${left} (Retry-After)`, {
    target,
  })
}

const notAnswered = (what: string, target: string, ms: number): PreflightError =>
  new PreflightError('RP2423', `${what}: no response within ${formatDuration(ms)}`, { target })

const notConnected = (url: string, ms: number): PreflightError =>
  new PreflightError('RP2420', `${url}: no connection within ${formatDuration(ms)}`, { target: url })

/** The server sends its status before the rows, so a query can fail after HTTP 200. */
const brokeOff = (what: string, target: string): PreflightError =>
  new PreflightError('RP4021', `${what}: the response is incomplete`, { target })

const endedEarly = ({ reason }: AbortSignal, what: string, target: string): PreflightError =>
  reason === 'deadline'
    ? new PreflightError('RP6001', `${what}: the run timed out`, { target })
    : new PreflightError('RP6002', `${what}: the run was interrupted`, { target })

const textOf = async (response: IncomingMessage, what: string, target: string): Promise<string> => {
  const refused = (reason: string) => new PreflightError('RP4022', `${what}: ${reason}`, { target })
  const body = await readBody(response, maxMiB * 2 ** 20)
  if (body.refusal !== undefined) throw refused(body.refusal)
  const text = body.bytes.toString('utf8')
  if (!jsonFitsInMemory(text)) throw refused(`the response is ${tooLargeForMemory}`)
  return text
}

const connectionFailure = (url: string, cause: unknown): PreflightError => {
  if (codeOf(cause).startsWith('HPE_'))
    return new PreflightError('RP2422', `${url}: the response is not HTTP/1.1`, { target: url, cause })
  const diagnosis = diagnosisOf(cause)
  const { message, layers } = classifyConnection(url, diagnosis)
  return new PreflightError(diagnosis.stage === 'tls' ? 'RP2421' : 'RP2420', message, {
    target: url,
    layers,
    cause,
  })
}
