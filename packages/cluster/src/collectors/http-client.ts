import { unescape } from 'node:querystring'
import type { HttpClient, HttpReply, HttpRequest } from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import { PreflightError } from '@restate-preflight/core'
import {
  askedPauseMs,
  type DeclaredFields,
  errorCodes,
  hasUnencodedPassword,
} from '@restate-preflight/core/host'
import { Agent, fetch, H2CClient, Pool } from 'undici'
import { hasWarnings, jsonOf, mayLackRows, readErrorBody } from '../admin/admin-client.ts'
import { openExchange } from '../http/exchange.ts'
import { notePause, sitOutPause } from '../http/pauses.ts'
import { jsonFitsInMemory, tooLargeForMemory } from '../memory.ts'
import type { AdminEndpoint } from '../options.ts'
import { tlsOptions, type TlsMaterial } from '../tls.ts'
import { readBody } from '../http/body.ts'
import { canceled, describePause, describeStatus, failureOf, isUnanswered, unusable } from './failure.ts'
import { redact, redactText } from './redact.ts'
import { isTemporaryStatus, repeatRequest } from './repeat.ts'
import { secretsInHeader, secretsInUrl } from './sent-secrets.ts'

/** The settings of a collector's HTTP client. */
export interface HttpClientOptions {
  /** The collected fact, for errors. */
  readonly fact: string
  /** Trusted CA certificates and a client certificate, which the plugin cannot access. Default: the CA certificates of Node.js. */
  readonly tls?: TlsMaterial
  /** The run's own Admin API. */
  readonly admin?: {
    /** Its configured URL, if there is one. */
    readonly url: string | null
    /** How to reach it. */
    readonly endpoint: () => Promise<AdminEndpoint>
  }
  readonly signal: AbortSignal
}

/** The HTTP client of a collector. It remembers credentials that it sent, so that they can be removed from facts. */
export interface OpenHttpClient extends AsyncDisposable {
  readonly client: HttpClient
  /** Removes secret fields, the values of sent headers and credentials from a value. */
  redact(value: Json, fields: DeclaredFields): Json
  /** The same for a text, which is also shortened. */
  redactText(text: string): string
}

const maxTextLength = 2_000
/** Without them, Restate answers in a binary format. */
const jsonHeaders = { accept: 'application/json', 'content-type': 'application/json' } as const
const defaults = { timeoutMs: 5_000, maxBytes: 1 << 20 } as const

/** Creates a client that can only read. Each request has a timeout. */
export const openHttpClient = ({ fact, tls = {}, admin, signal }: HttpClientOptions): OpenHttpClient => {
  const secrets = new Set<string>()
  const agents = new Map<1 | 2, Agent>()
  const createAgent = (version: 1 | 2): Agent =>
    new Agent({
      connect: tlsOptions(tls),
      allowH2: version === 2,
      // With TLS, the HTTP version is negotiated. Without TLS, it must be known.
      ...(version === 2 && {
        factory: (origin, options) =>
          new URL(origin).protocol === 'http:' ? new H2CClient(origin) : new Pool(origin, options),
      }),
    })

  const request = async (
    method: 'GET' | 'HEAD' | 'POST',
    given: string,
    { headers: own = {}, httpVersion = 1, ...limits }: HttpRequest = {},
    { query, redirect }: { readonly query?: string; readonly redirect?: 'manual' } = {},
  ): Promise<HttpReply> => {
    const { timeoutMs, maxBytes } = { ...defaults, ...limits }
    const { url, headers } = withBasicAuth(parsed(given, fact), own)
    for (const text of Object.values(headers).flatMap(secretsInHeader)) secrets.add(text)
    for (const text of secretsInUrl(url)) secrets.add(text)
    // The query may contain credentials.
    const what = `${method} ${url.origin}${url.pathname}`
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)])
    const started = performance.now()
    try {
      const response = await fetch(url, {
        method,
        ...(query === undefined
          ? { headers }
          : { headers: { ...headers, ...jsonHeaders }, body: JSON.stringify({ query }) }),
        ...(redirect === undefined ? {} : { redirect }),
        signal: deadline,
        dispatcher: agents.getOrInsertComputed(httpVersion, createAgent),
      })
      const body =
        response.body === null ? { bytes: Buffer.alloc(0) } : await readBody(response.body, maxBytes)
      if (body.refusal !== undefined) throw unusable(fact, what, url.host, body.refusal)
      return {
        url: response.url,
        status: response.status,
        headers: Object.fromEntries(response.headers),
        text: body.bytes.toString('utf8'),
        tookMs: Math.round(performance.now() - started),
      }
    } catch (error) {
      if (signal.aborted) throw canceled(fact, what, url.host)
      throw failureOf({ fact, what, target: url.host, timeoutMs, error, timedOut: deadline.aborted })
    }
  }

  /** Restate answers an invalid query with the status 500. */
  const repeat = <Reply extends { readonly status: number }>(
    attempt: (leftMs: number) => Promise<Reply>,
    { timeoutMs = defaults.timeoutMs }: HttpRequest = {},
    query?: string,
  ): Promise<Reply> =>
    repeatRequest(attempt, {
      timeoutMs,
      signal,
      mayPass: (outcome) =>
        'error' in outcome
          ? isUnanswered(outcome.error)
          : isTemporaryStatus(outcome.status) && (query === undefined || outcome.status !== 500),
    })

  const send = (method: 'GET' | 'HEAD' | 'POST', url: string, options?: HttpRequest, query?: string) =>
    repeat(
      (timeoutMs) => request(method, url, { ...options, timeoutMs }, query === undefined ? {} : { query }),
      options,
      query,
    )

  /** A pause that the server has asked for also holds for re-checks, other subjects, and the next runs of `serve`. */
  const jsonFrom = async (method: 'GET' | 'POST', url: string, options?: HttpRequest, query?: string) => {
    const { host, origin, pathname } = parsed(url, fact)
    const what = `${method} ${origin}${pathname}`
    const endsAt = performance.now() + (options?.timeoutMs ?? defaults.timeoutMs)
    const pausedMs = await sitOutPause(origin, endsAt, signal)
    if (pausedMs > 0) throw describePause(fact, what, host, pausedMs)
    const timeoutMs = Math.max(1, Math.ceil(endsAt - performance.now()))
    const { status, text, headers } = await send(method, url, { ...options, timeoutMs }, query)
    if (notePause(origin, status, headers['retry-after']))
      throw describePause(
        fact,
        `${what}: status ${status}`,
        host,
        askedPauseMs(headers['retry-after'], Date.now()),
      )
    if (query !== undefined) throwIfRefused(fact, host, { status, text })
    if (status < 200 || status > 299) throw describeStatus(fact, what, host, status)
    if (!jsonFitsInMemory(text)) throw unusable(fact, what, host, `the response is ${tooLargeForMemory}`)
    try {
      return JSON.parse(text) as unknown
    } catch {
      throw unusable(fact, what, host, 'the response is not JSON')
    }
  }

  /** The token never passes through `request`, which follows redirects. */
  const fromAdmin = async (path: string, options?: HttpRequest, query?: string): Promise<unknown> => {
    if (admin === undefined) throw unusable(fact, path, fact, 'this run has no Admin API')
    const endpoint = await admin.endpoint()
    for (const secret of [endpoint.token, endpoint.basicAuth]) if (secret !== undefined) secrets.add(secret)
    const attempt = async (timeoutMs: number) => {
      using exchange = openExchange({ ...endpoint, timeoutMs })
      return await exchange.send(path, query === undefined ? undefined : { query }, signal)
    }
    const reply = await repeat(attempt, options, query)
    if (query !== undefined) throwIfRefused(fact, endpoint.url, reply)
    return jsonOf(reply, `${query === undefined ? 'GET' : 'POST'} ${endpoint.url}${path}`, endpoint)
  }

  const sql = (first: string, second?: string | HttpRequest, options?: HttpRequest): Promise<unknown> => {
    if (typeof second !== 'string') return fromAdmin('/query', second, first)
    const url = first.replace(/\/$/, '')
    return url === admin?.url && options?.headers === undefined
      ? fromAdmin('/query', options, second)
      : jsonFrom('POST', `${url}/query`, options, second)
  }

  return {
    client: {
      get: (url, options) => send('GET', url, options),
      head: (url, options) => send('HEAD', url, options),
      json: async <T>(url: string, options?: HttpRequest) =>
        (await (url.startsWith('/') ? fromAdmin(url, options) : jsonFrom('GET', url, options))) as T,
      sql: async <T>(...args: Parameters<typeof sql>) => {
        const body = await sql(...args)
        if (hasWarnings(body)) throw unusable(fact, 'POST /query', fact, mayLackRows)
        return (body as { readonly rows: readonly T[] }).rows
      },
      answers: async (url, { httpVersion, timeoutMs = defaults.timeoutMs, ...options } = {}) => {
        const endsAt = performance.now() + timeoutMs
        // Without TLS, servers often support only one of the two versions.
        for (const version of httpVersion === undefined ? ([1, 2] as const) : [httpVersion]) {
          const leftMs = Math.round(endsAt - performance.now())
          if (leftMs <= 0) break
          try {
            const settings = { ...options, httpVersion: version, timeoutMs: leftMs }
            await request('HEAD', url, settings, { redirect: 'manual' })
            return true
          } catch (error) {
            if (
              !PreflightError.is(error) ||
              error.code !== errorCodes.externalServiceSilent ||
              signal.aborted
            )
              throw error
          }
        }
        return false
      },
    },
    redact: (value, fields) => redact(value, fields, secrets),
    // Shortened last, because half a secret would not be recognized.
    redactText: (text) => redactText(text, secrets).slice(0, maxTextLength),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([...agents.values()].map((agent) => agent.destroy()))
    },
  }
}

/** Restate answers an invalid query with the status 400 or 500, and a message that names the mistake. */
const throwIfRefused = (
  fact: string,
  target: string,
  { status, text }: Pick<HttpReply, 'status' | 'text'>,
): void => {
  const message = status === 400 || status === 500 ? readErrorBody(text) : undefined
  if (message === undefined) return
  throw new PreflightError('RP5008', `the query of ${fact} failed: ${message}`, {
    target,
    layers: [`collector ${fact}`],
    fix: 'Try the query with `restate sql`, and correct it in the plugin.',
  })
}

const parsed = (text: string, fact: string): URL => {
  const url = hasUnencodedPassword(text) ? null : URL.parse(text)
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url
  const [start = ''] = text.replace(/^.*@/s, '***@').slice(0, 200).split('?')
  throw new PreflightError('RP5008', `Invalid URL: ${JSON.stringify(start)}`, {
    target: null,
    layers: [`collector ${fact}`],
  })
}

/** Moves the credentials of a URL into a header, because `fetch` rejects them. An explicit header has priority. */
const withBasicAuth = (given: URL, headers: Readonly<Record<string, string>>) => {
  const url = Object.assign(new URL(given), { username: '', password: '' })
  const hasHeader = Object.keys(headers).some((name) => name.toLowerCase() === 'authorization')
  if (url.href === given.href || hasHeader) return { url, headers }
  const credentials = Buffer.from(unescape(`${given.username}:${given.password}`)).toString('base64')
  return { url, headers: { ...headers, authorization: `Basic ${credentials}` } }
}
