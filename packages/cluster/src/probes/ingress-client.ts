import type { IncomingMessage } from 'node:http'
import { codeOf, type Passage } from '@restate-preflight/core/host'
import type { Address } from '../address.ts'
import { type FailedRequest, openAgent, request } from '../http/request.ts'
import { alsoTrusting, tlsOptions, type TlsMaterial } from '../tls.ts'

/** Where requests to an ingress go. */
export interface IngressEndpoint {
  readonly address: Address
  /** Where to connect instead of the address. */
  readonly passage?: Passage<AbortSignal> | undefined
  /** What a proxy expects in front of `/restate`, without a trailing slash. */
  readonly pathPrefix?: string
  readonly token?: string | undefined
  readonly tls?: TlsMaterial
}

/** `closed`: no connection was made. `silent`: connected, but no response in time. `broken`: the connection ended early. */
export type IngressResponse =
  | { readonly kind: 'response'; readonly status: number; readonly body: string }
  | { readonly kind: 'closed'; readonly cause: string }
  | { readonly kind: 'silent' | 'broken' }

/** Connections to one ingress. Disposing of it closes them, which ends the retries of the ingress for waiting requests. */
export interface IngressClient extends Disposable {
  /** Never rejects, and does not follow redirects. */
  get(path: string): Promise<IngressResponse>
}

export interface ClientLimits {
  readonly connectMs: number
  readonly answerMs: number
  readonly signal: AbortSignal
}

/** The answer to a probe is much shorter. */
const maxBodyLength = 4_096

export const openIngressClient = (endpoint: IngressEndpoint, limits: ClientLimits): IngressClient => {
  const { address, pathPrefix = '', token, tls = {} } = endpoint
  const isTls = address.scheme === 'https'
  const agent = openAgent(isTls, isTls ? { ...tlsOptions(tls), ...alsoTrusting(tls.ca) } : {})
  const { host, port } = endpoint.passage ?? address
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const target = { protocol: isTls ? 'https:' : 'http:', host, port, socketPath: address.socketPath }
  const connect = { timeoutMs: limits.connectMs, includesTls: true }
  return {
    get: async (path) => {
      const result = await request(
        { ...target, path: pathPrefix + path, agent, headers },
        { timeoutMs: limits.answerMs, connect, signal: limits.signal },
        async (response) => ({ status: response.statusCode ?? 0, body: await readBodyStart(response) }),
      )
      return result.ok ? { kind: 'response', ...result.value } : failureOf(result)
    },
    [Symbol.dispose]: () => agent.destroy(),
  }
}

/** The first few KiB of a body. */
export const readBodyStart = async (response: IncomingMessage): Promise<string> => {
  let body = ''
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    body += chunk
    if (body.length > maxBodyLength) break
  }
  return body
}

const failureOf = ({ phase, exceeded, error }: FailedRequest): IngressResponse => {
  if (phase !== 'connecting') return { kind: exceeded === null ? 'broken' : 'silent' }
  return { kind: 'closed', cause: exceeded === null ? codeOf(error) || 'unknown' : 'ETIMEDOUT' }
}
