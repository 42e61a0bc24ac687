import http, { type IncomingMessage } from 'node:http'
import https from 'node:https'
import { askedPauseMs, hourMs } from '@restate-preflight/core/host'

export interface Outgoing {
  readonly url: URL
  readonly headers?: Readonly<Record<string, string>>
  /** JSON for a POST. Without it, the request is a GET. */
  readonly body?: string
}

/** Why a request was not accepted. It contains no part of the URL, which is often a secret. */
export interface SendFailure {
  readonly reason: string
  /** The pause that the receiver asks for; 0 if it does not. */
  readonly retryAfterMs: number
}

/** The reason for an HTTP status. Outboxes store it instead of the number, so its form must not change. */
export const statusReason = (status: number): string => `status ${status}`

export const sendTimeoutMs = 10_000

/** These redirects ask for the same request at another address. Others would turn a message into a GET without a body. */
const keepsMessage: ReadonlySet<number> = new Set([307, 308])

/** Sends a request, through the proxy in `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. Returns null if it was accepted. */
export const send = async (
  outgoing: Outgoing,
  env: NodeJS.ProcessEnv = process.env,
): Promise<SendFailure | null> => {
  const signal = AbortSignal.timeout(sendTimeoutMs)
  try {
    const first = await exchange(outgoing, env, signal)
    const next = redirected(outgoing, first)
    const { statusCode = 0, headers } = next === null ? first : await exchange(next, env, signal)
    if (statusCode >= 200 && statusCode < 300) return null
    const now = Date.parse(headers.date ?? '') || Date.now()
    return { reason: statusReason(statusCode), retryAfterMs: retryAfterMs(headers['retry-after'], now) }
  } catch (error) {
    return refusalAfter(error, signal)
  }
}

/** The time in the `Date` header of a server, whatever its status is; null without one. */
export const timeAt = async (outgoing: Outgoing): Promise<number | SendFailure | null> => {
  const signal = AbortSignal.timeout(sendTimeoutMs)
  try {
    const { headers } = await exchange(outgoing, process.env, signal)
    return Date.parse(headers.date ?? '') || null
  } catch (error) {
    return refusalAfter(error, signal)
  }
}

const refusalAfter = (error: unknown, signal: AbortSignal): SendFailure => ({
  reason: signal.aborted ? `no answer within ${sendTimeoutMs / 1_000} s` : reasonOf(error),
  retryAfterMs: 0,
})

const exchange = (
  { url, headers, body }: Outgoing,
  proxyEnv: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const { Agent, request } = url.protocol === 'https:' ? https : http
    const options = {
      method: body === undefined ? 'GET' : 'POST',
      headers: {
        'user-agent': 'restate-preflight',
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      agent: new Agent({ proxyEnv }),
      signal,
    }
    request(url, options, (response) => {
      response.destroy()
      resolve(response)
    })
      .on('error', reject)
      .end(body)
  })

/** Credentials and headers are only sent to the origin that they were configured for. */
const redirected = (outgoing: Outgoing, { statusCode = 0, headers }: IncomingMessage): Outgoing | null => {
  if (!keepsMessage.has(statusCode) || headers.location === undefined) return null
  const url = new URL(headers.location, outgoing.url.origin + outgoing.url.pathname)
  if (url.origin !== outgoing.url.origin) return { ...outgoing, url, headers: {} }
  url.username = outgoing.url.username
  url.password = outgoing.url.password
  return { ...outgoing, url }
}

/** The header has seconds or a date. The limit keeps a wrong value from silencing a receiver for days. */
export const retryAfterMs = (header: string | undefined, now: number): number =>
  Math.min(askedPauseMs(header, now), hourMs)

/** The messages of errors about a proxy contain its URL with the password. */
const reasonOf = (error: unknown): string => {
  const { code, message } = error as NodeJS.ErrnoException
  return code?.startsWith('ERR_PROXY') === true
    ? `the proxy failed (${code})`
    : message || (code ?? 'unknown error')
}
