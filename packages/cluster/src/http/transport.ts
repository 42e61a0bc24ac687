import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { codeOf } from '@restate-preflight/core/host'
import type { Dispatcher } from 'undici'
import type { AdminEndpoint } from '../options.ts'
import { type FailedRequest, openAgent, request } from './request.ts'
import { selectProxy } from './proxy.ts'
import { alsoTrusting, tlsOptions, tlsOptionsFor } from '../tls.ts'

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

/**
 * The option `proxyEnv` of Node.js cannot replace undici here. It does not trust `tls.ca` for an HTTPS proxy, and neither a timeout of the
 * request nor its signal ends the wait for a tunnel.
 */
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
      proxyTls: { ...alsoTrusting(tls.ca), ...(proxies && identifyByIp(selectProxy(url, proxies))) },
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

/** undici sends the host of a proxy as the server name, which TLS forbids for an IP address. The certificate must still have that address. */
const identifyByIp = (proxy: string): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> => {
  const host = URL.parse(proxy)?.hostname.replaceAll(/[[\]]/g, '') ?? ''
  return isIP(host) === 0 ? {} : { ...tlsOptionsFor({ host }, {}), servername: 'proxy.invalid' }
}
