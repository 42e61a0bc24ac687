import { PreflightError } from '@restate-preflight/core'
import { codeOf, errorCodes, formatDuration } from '@restate-preflight/core/host'
import { classifyConnection, diagnosisOf } from '../errors/connection.ts'
import type { AdminEndpoint } from '../options.ts'
import { readBody } from './body.ts'
import type { FailedRequest } from './request.ts'
import { jsonFitsInMemory, tooLargeForMemory } from '../memory.ts'
import { notePause, sitOutPause } from './pauses.ts'
import { proxyAdvice } from './proxy.ts'
import { openTransport } from './transport.ts'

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

const maxMiB = 64

/** Opens connections on demand, and keeps them for further requests. */
export const openExchange = (endpoint: AdminEndpoint): Exchange => {
  const { url, socketPath, token, basicAuth, connectTimeoutMs = 3_000, timeoutMs = 13_000 } = endpoint
  const transport = openTransport(endpoint, connectTimeoutMs)
  // Without `accept`, queries are answered in a binary format.
  const headers = {
    accept: 'application/json',
    'content-type': 'application/json',
    ...(basicAuth === undefined ? {} : { authorization: `Basic ${basicAuth}` }),
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
  }
  const attempt = async (path: string, body: object | undefined, signal: AbortSignal, endsAt: number) => {
    const method = methodOf(body)
    const what = `${method} ${url}${path}`
    const result = await transport.send(
      { method, path, headers, body: JSON.stringify(body), timeoutMs: endsAt - performance.now(), signal },
      async (status, { location, 'retry-after': retryAfter }, stream) => ({
        status,
        location,
        retryAfter,
        text: await textOf(stream, what, url),
      }),
    )
    if (result.ok) return result.value
    if (PreflightError.is(result.error)) throw result.error
    if (signal.aborted) throw endedEarly(signal, what, url)
    if (result.exceeded === 'request') throw notAnswered(what, url, timeoutMs)
    throw result.phase === 'reading'
      ? brokeOff(what, url)
      : connectionFailure(endpoint, result, connectTimeoutMs)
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
    [Symbol.dispose]: () => transport[Symbol.dispose](),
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

/** The server sends its status before the rows, so a query can fail after HTTP 200. */
const brokeOff = (what: string, target: string): PreflightError =>
  new PreflightError('RP4021', `${what}: the response is incomplete`, { target })

const endedEarly = ({ reason }: AbortSignal, what: string, target: string): PreflightError =>
  reason === 'deadline'
    ? new PreflightError('RP6001', `${what}: the run timed out`, { target })
    : new PreflightError('RP6002', `${what}: the run was interrupted`, { target })

const textOf = async (response: AsyncIterable<Uint8Array>, what: string, target: string): Promise<string> => {
  const refused = (reason: string) => new PreflightError('RP4022', `${what}: ${reason}`, { target })
  const body = await readBody(response, maxMiB * 2 ** 20)
  if (body.refusal !== undefined) throw refused(body.refusal)
  const text = body.bytes.toString('utf8')
  if (!jsonFitsInMemory(text)) throw refused(`the response is ${tooLargeForMemory}`)
  return text
}

const connectionFailure = (
  { url, proxies }: AdminEndpoint,
  { error: cause, exceeded }: FailedRequest,
  connectTimeoutMs: number,
): PreflightError => {
  const way = proxies === undefined ? '' : proxyAdvice(url, proxies)
  if (exceeded === 'connect')
    return new PreflightError(
      'RP2420',
      `${url}: no connection within ${formatDuration(connectTimeoutMs)}${way}`,
      { target: url },
    )
  if (codeOf(cause).startsWith('HPE_'))
    return new PreflightError('RP2422', `${url}: the response is not HTTP/1.1`, { target: url, cause })
  const diagnosis = diagnosisOf(cause)
  const { code, message, layers } = classifyConnection(url, diagnosis)
  const fix = tlsFixes[code]
  return new PreflightError(
    diagnosis.stage === 'tls' ? errorCodes.adminApiTlsFailed : errorCodes.adminApiNotReachable,
    `${message}${way}`,
    {
      target: url,
      layers,
      cause,
      ...(fix !== undefined && { fix }),
    },
  )
}

/** By the code that the same failure has at a node. */
const tlsFixes: Readonly<Record<string, string | undefined>> = {
  RP2201: 'Use http:// in the URL of the Admin API.',
  RP2202:
    'Pass the CA certificate with --tls-ca, or set NODE_EXTRA_CA_CERTS. A self-signed certificate is its own CA.',
  RP2203:
    'Use a host name from the certificate. Or, if --tls-ca has signed it, add a cluster with this `adminUrl` and `tls.anyHost: true` to the configuration, and select it with --cluster.',
  RP2204: 'Renew the certificate, or correct the clock of this machine.',
  RP2205: 'Pass a client certificate that the server trusts with --tls-cert and --tls-key.',
}
