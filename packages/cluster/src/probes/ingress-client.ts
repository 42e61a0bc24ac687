import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { Passage } from '@restate-preflight/core/host'
import type { Address } from '../address.ts'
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
  // An `import` of these modules also loads the WebSocket client of Node.js, which takes 25 ms.
  const { Agent, get } = isTls
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http')
  const agent = new Agent({ keepAlive: true, ...(isTls && { ...tlsOptions(tls), ...alsoTrusting(tls.ca) }) })
  const { host, port } = endpoint.passage ?? address
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  return {
    get: async (path) => {
      let isConnected = false
      let isLate = false
      const request = get({
        host,
        port,
        socketPath: address.socketPath,
        path: pathPrefix + path,
        agent,
        headers,
        signal: limits.signal,
      })
      request.once('socket', (socket) => {
        if (request.reusedSocket) isConnected = true
        else socket.once(isTls ? 'secureConnect' : 'connect', () => (isConnected = true))
      })
      const giveUp = () => {
        isLate = true
        request.destroy()
      }
      const cancels = [after(limits.answerMs, giveUp), after(limits.connectMs, () => isConnected || giveUp())]
      try {
        const [response] = (await once(request, 'response')) as [IncomingMessage]
        // After the response has begun, its stream reports the errors.
        request.on('error', () => undefined)
        return { kind: 'response', status: response.statusCode ?? 0, body: await startOf(response) }
      } catch (error) {
        return failureOf(error, { isConnected, isLate })
      } finally {
        for (const cancel of cancels) cancel()
      }
    },
    [Symbol.dispose]: () => agent.destroy(),
  }
}

/** If this process was busy, data may have arrived in time. It is read before the function runs. */
const after = (ms: number, run: () => unknown): (() => void) => {
  let immediate: NodeJS.Immediate | undefined
  const timer = setTimeout(() => (immediate = setImmediate(run)), ms)
  return () => {
    clearTimeout(timer)
    clearImmediate(immediate)
  }
}

const startOf = async (response: IncomingMessage): Promise<string> => {
  let body = ''
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    body += chunk
    if (body.length > maxBodyLength) break
  }
  return body
}

const failureOf = (
  error: unknown,
  { isConnected, isLate }: Readonly<Record<'isConnected' | 'isLate', boolean>>,
): IngressResponse => {
  if (isConnected) return { kind: isLate ? 'silent' : 'broken' }
  return {
    kind: 'closed',
    cause: isLate ? 'ETIMEDOUT' : ((error as NodeJS.ErrnoException).code ?? 'unknown'),
  }
}
