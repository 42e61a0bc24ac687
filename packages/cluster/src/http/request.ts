import { once } from 'node:events'
import type { Agent, IncomingMessage } from 'node:http'
import type { AgentOptions, RequestOptions } from 'node:https'

/** Where a request goes and what it contains, with the options of Node.js. */
export interface OutgoingRequest extends Omit<RequestOptions, 'signal' | 'timeout'> {
  readonly body?: string | undefined
}

export interface RequestLimits {
  /** For the whole request, including its connection and the body of the response. */
  readonly timeoutMs: number
  /** For a new connection. The wait for a free connection of the agent does not count. */
  readonly connect?: { readonly timeoutMs: number; readonly includesTls: boolean }
  readonly signal: AbortSignal
}

/** A request that has no complete response. */
export interface FailedRequest {
  readonly ok: false
  /** How far the request got. */
  readonly phase: 'connecting' | 'waiting' | 'reading'
  /** The timeout that ended it, if any. */
  readonly exceeded: 'connect' | 'request' | null
  readonly error: unknown
}

/**
 * Sends one HTTP/1.1 request, and passes its response to `read`. Never rejects, and does not follow redirects. `undici` is not used,
 * because loading it takes longer than the requests of a run.
 */
export const request = async <T>(
  { body, ...options }: OutgoingRequest,
  { timeoutMs, connect, signal }: RequestLimits,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<{ readonly ok: true; readonly value: T } | FailedRequest> => {
  const isTls = options.protocol === 'https:'
  const late = new AbortController()
  let phase: FailedRequest['phase'] = 'connecting'
  let exceeded: FailedRequest['exceeded'] = null
  const giveUp = (timeout: FailedRequest['exceeded']): void => {
    exceeded ??= timeout
    late.abort()
  }
  const cancels = [after(timeoutMs, () => giveUp('request'))]
  try {
    const sent = moduleFor(isTls).request({ ...options, signal: AbortSignal.any([signal, late.signal]) })
    sent.once('socket', (socket) => {
      if (!socket.connecting) {
        if (!socket.destroyed) phase = 'waiting'
        return
      }
      socket.once(
        isTls && connect?.includesTls === true ? 'secureConnect' : 'connect',
        () => (phase = 'waiting'),
      )
      if (connect !== undefined)
        cancels.push(after(connect.timeoutMs, () => phase === 'connecting' && giveUp('connect')))
    })
    // After the response has begun, its stream reports the errors.
    sent.on('error', () => undefined)
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
    phase = 'reading'
    return { ok: true, value: await read(response) }
  } catch (error) {
    return { ok: false, phase, exceeded, error }
  } finally {
    for (const cancel of cancels) cancel()
  }
}

/** An agent that keeps its connections for further requests. */
export const openAgent = (isTls: boolean, options: AgentOptions): Agent =>
  new (moduleFor(isTls).Agent)({ keepAlive: true, ...options })

/** An `import` of these modules also loads the WebSocket client of Node.js, which takes 25 ms. */
const moduleFor = (isTls: boolean) =>
  isTls ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')

/** If this process was busy, data may have arrived in time. It is read before the function runs. */
const after = (ms: number, run: () => unknown): (() => void) => {
  let immediate: NodeJS.Immediate | undefined
  const timer = setTimeout(() => (immediate = setImmediate(run)), Math.max(1, Math.ceil(ms)))
  return () => {
    clearTimeout(timer)
    clearImmediate(immediate)
  }
}
