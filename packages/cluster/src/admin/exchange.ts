import { once } from 'node:events'
import { Agent, request, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { PreflightError } from '@restate-preflight/core'
import { formatDuration, type Passage } from '@restate-preflight/core/host'
import { classifyConnection } from '../errors/connection.ts'
import { readBody } from '../http/body.ts'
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

/** Opens connections on demand, and keeps them for further requests. `undici` is not used, because loading it takes longer than these requests. */
export const openExchange = async (endpoint: AdminEndpoint): Promise<Exchange> => {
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
  const pool = { keepAlive: true, maxSockets: maxConnections, timeout: 4_000 }
  const agent = url.startsWith('https:')
    ? new (await import('node:https')).Agent({ ...pool, ...tlsOptions(tls) })
    : new Agent(pool)
  // Without `accept`, queries are answered in a binary format.
  const headers = {
    accept: 'application/json',
    'content-type': 'application/json',
    ...(basicAuth === undefined ? {} : { authorization: `Basic ${basicAuth}` }),
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  }
  const entrance = passage === undefined ? { socketPath } : { hostname: passage.host, port: passage.port }
  const attempt = async (path: string, body: object | undefined, signal: AbortSignal, late: AbortSignal) => {
    const method = methodOf(body)
    const what = `${method} ${url}${path}`
    const deadline = AbortSignal.any([signal, late])
    const sent = request(`${url}${path}`, { ...entrance, method, headers, agent, signal: deadline })
    let used: Socket | undefined
    sent.once('socket', (socket) => {
      used = socket
      if (socket.connecting) limitConnecting(socket, connectTimeoutMs, url)
    })
    // An error after the response has begun also ends its body, where it is handled.
    sent.on('error', () => undefined)
    let hasBegun = false
    try {
      const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage]
      hasBegun = true
      const { statusCode: status = 0, headers: received } = response
      const text = await textOf(response, what, url)
      return { status, location: received.location, retryAfter: received['retry-after'], text }
    } catch (error) {
      if (PreflightError.is(error)) throw error
      if (signal.aborted) throw endedEarly(signal, what, url)
      if (!deadline.aborted) throw hasBegun ? brokeOff(what, url) : connectionFailure(url, error)
      if (used?.bytesWritten === 0) throw notConnected(url, timeoutMs)
      throw new PreflightError('RP2423', `${what}: no response within ${formatDuration(timeoutMs)}`, {
        target: url,
      })
    }
  }
  return {
    send: async (path, body, signal) => {
      const late = AbortSignal.timeout(timeoutMs)
      const endsAt = performance.now() + timeoutMs
      for (;;) {
        const leftMs = await sitOutPause(socketPath ?? url, endsAt, signal)
        if (leftMs > 0) throw paused(`${methodOf(body)} ${url}${path}`, url, leftMs)
        const { retryAfter, ...reply } = await attempt(path, body, signal, late)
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

const limitConnecting = (socket: Socket, ms: number, url: string): void => {
  // If this process was busy, the timer fires before the event of a connection that was made in time.
  const giveUp = () => socket.connecting && socket.destroy(notConnected(url, ms))
  const timer = setTimeout(() => setImmediate(giveUp), ms)
  const stop = () => clearTimeout(timer)
  socket.once('connect', stop).once('close', stop)
}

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
  const { code = '', message: text } = cause as NodeJS.ErrnoException
  if (code.startsWith('HPE_'))
    return new PreflightError('RP2422', `${url}: the response is not HTTP/1.1`, { target: url, cause })
  const isTls = /TLS|SSL|CERT|ISSUER|SIGN|INVALID_CA|EPROTO/.test(code)
  const stage = isTls ? 'tls' : /ENOTFOUND|ENODATA|EAI_/.test(code) ? 'dns' : 'tcp'
  const { message, layers } = classifyConnection(url, {
    stage,
    passed: [],
    obstacle: { kind: 'error', code, text },
  })
  return new PreflightError(isTls ? 'RP2421' : 'RP2420', message, { target: url, layers, cause })
}
