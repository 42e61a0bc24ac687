import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import { messageOf } from '@restate-preflight/core/host'
import type { Rpc } from '@restate-preflight/wire'
import { classifyCall } from '../errors/classify.ts'
import { fitsInMemory } from '../memory.ts'
import type { Connection, ExchangeLimits } from './connection.ts'

export interface RpcLimits extends ExchangeLimits {
  /** The called address, for errors. */
  readonly url: string
  readonly received: (bytes: number) => void
}

export type CallOutcome<T> =
  | { readonly ok: true; readonly value: T; readonly date?: string }
  | { readonly ok: false; readonly error: ErrorRecord }

/** Calls an RPC that returns one message. */
export const callUnary = async <Q, A>(
  connection: Connection,
  rpc: Rpc<Q, A>,
  request: Q,
  limits: RpcLimits,
): Promise<CallOutcome<A>> => {
  const outcome = await callStreaming(connection, rpc, request, limits)
  if (!outcome.ok) return outcome
  const [value] = outcome.value
  return value === undefined
    ? undecodable(limits.url, rpc, '0 messages instead of one')
    : { ...outcome, value }
}

/** Calls an RPC that returns a stream of messages. Returns all of them or none. */
export const callStreaming = async <Q, A>(
  connection: Connection,
  rpc: Rpc<Q, A>,
  request: Q,
  limits: RpcLimits,
): Promise<CallOutcome<readonly A[]>> => {
  const { url, received } = limits
  const sentAt = performance.now()
  const { messages, date, ...ended } = await connection.exchange(rpc.path, rpc.serialize(request), limits)
  if (ended.status !== 0) {
    const waitedMs = performance.now() - sentAt
    return { ok: false, error: classifyCall({ ...ended, url, method: nameOf(rpc), waitedMs }) }
  }
  received(messages.reduce((sum, { length }) => sum + length, 0))
  try {
    // Each message gets an equal share.
    const fits = (needed: number) => fitsInMemory(needed * messages.length)
    const value = messages.map((bytes) => rpc.deserialize(bytes, fits))
    return { ok: true, value, ...(date !== null && { date }) }
  } catch (error) {
    return undecodable(url, rpc, messageOf(error))
  }
}

/** For example `NodeCtlSvc/GetIdent`. */
const nameOf = ({ service, method }: Pick<Rpc<never, unknown>, 'service' | 'method'>): string =>
  `${service.slice(service.lastIndexOf('.') + 1)}/${method}`

const undecodable = (
  url: string,
  rpc: Pick<Rpc<never, unknown>, 'service' | 'method'>,
  reason: string,
): CallOutcome<never> => {
  const method = nameOf(rpc)
  const message = `the reply of ${url} to ${method} cannot be decoded`
  return { ok: false, error: errorRecord('RP5002', { target: url, message, layers: [url, method, reason] }) }
}
