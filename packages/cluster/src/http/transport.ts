import type { IncomingHttpHeaders } from 'node:http'
import { urlToHttpOptions } from 'node:url'
import { codeOf, type Passage } from '@restate-preflight/core/host'
import type { Dispatcher } from 'undici'
import { type FailedRequest, openAgent, request } from './request.ts'
import { alsoTrusting, type TlsMaterial, tlsOptions } from '../tls.ts'
import type { Proxies } from './proxy.ts'

/** Where an Admin API is, and how to connect to it. */
export interface AdminEndpoint {
  /** As `parseAdminUrl` returns it. */
  readonly url: string
  /** A Unix socket to connect to instead of the host in the URL. */
  readonly socketPath?: string | undefined
  /** Where to connect instead of the host in the URL. */
  readonly passage?: Passage<AbortSignal> | undefined
  /** The forward proxies for `url`. With null, a failed connection suggests them. */
  readonly proxies?: Proxies | null | undefined
  /** Sent as a bearer token, only to `url`. */
  readonly token?: string | undefined
  /** What to do if the token is not accepted, instead of the usual advice. */
  readonly tokenFix?: string | undefined
  /** User name and password in Base64. Sent if there is no token. */
  readonly basicAuth?: string | undefined
  readonly tls?: TlsMaterial | undefined
  /** Default: 3000. */
  readonly connectTimeoutMs?: number | undefined
  /** Timeout for each request, including the connection. Default: 13000. */
  readonly timeoutMs?: number | undefined
}

/** The connections to an Admin API. */
export interface Transport extends Disposable {
  /** Never rejects, and does not follow redirects. */
  send<T>(
    outgoing: Outgoing,
    read: (status: number, headers: IncomingHttpHeaders, body: AsyncIterable<Uint8Array>) => Promise<T>,
  ): Promise<{ readonly ok: true; readonly value: T } | FailedRequest>
}

interface Outgoing {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

const maxConnections = 4

/** Opens connections on demand, and keeps them for further requests. */
export const openTransport = (endpoint: AdminEndpoint, connectTimeoutMs: number): Transport =>
  (endpoint.proxies ? throughProxy : directly)(endpoint, connectTimeoutMs)

const directly: typeof openTransport = ({ url, socketPath, passage, tls = {} }, connectTimeoutMs) => {
  // The timeout closes idle connections before a load balancer does.
  const agent = openAgent(url.startsWith('https:'), {
    maxSockets: maxConnections,
    timeout: 4_000,
    ...tlsOptions(tls),
  })
  const base = url.startsWith('unix:') ? 'http://localhost' : url
  const entrance = passage === undefined ? { socketPath } : { hostname: passage.host, port: passage.port }
  return {
    send: ({ path, timeoutMs, signal, ...message }, read) =>
      request(
        { ...urlToHttpOptions(new URL(base + path)), ...entrance, ...message, agent },
        { timeoutMs, connect: { timeoutMs: connectTimeoutMs, includesTls: false }, signal },
        (response) => read(response.statusCode ?? 0, response.headers, response),
      ),
    [Symbol.dispose]: () => agent.destroy(),
  }
}

const throughProxy: typeof openTransport = ({ url, proxies, tls = {} }, connectTimeout) => {
  // Only a proxy needs undici, which takes long to load.
  const open = async (): Promise<Dispatcher> =>
    new (await import('undici')).EnvHttpProxyAgent({
      ...proxies,
      connections: maxConnections,
      allowH2: false,
      connectTimeout,
      connect: tlsOptions(tls),
      requestTls: tlsOptions(tls),
      proxyTls: alsoTrusting(tls.ca),
    })
  let agent: Promise<Dispatcher> | undefined
  return {
    send: async ({ path, body = null, timeoutMs, signal: ofRun, ...message }, read) => {
      const { origin, pathname, search } = new URL(url + path)
      const late = AbortSignal.timeout(Math.max(1, Math.ceil(timeoutMs)))
      const signal = AbortSignal.any([ofRun, late])
      // The signal of a request does not end the wait for a tunnel.
      const stopped = Promise.withResolvers<never>()
      signal.addEventListener('abort', stopped.reject)
      let phase: FailedRequest['phase'] = 'waiting'
      try {
        signal.throwIfAborted()
        const options = { ...message, origin, path: pathname + search, body, signal }
        const response = await Promise.race([
          (agent ??= open()).then((one) => one.request(options)),
          stopped.promise,
        ])
        phase = 'reading'
        return { ok: true, value: await read(response.statusCode, response.headers, response.body) }
      } catch (error) {
        const exceeded = late.aborted
          ? 'request'
          : codeOf(error) === 'UND_ERR_CONNECT_TIMEOUT'
            ? 'connect'
            : null
        return { ok: false, phase, exceeded, error }
      } finally {
        signal.removeEventListener('abort', stopped.reject)
      }
    },
    [Symbol.dispose]: () => void agent?.then((one) => one.destroy()).catch(() => undefined),
  }
}
