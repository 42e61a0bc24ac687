import type { ErrorRecord } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'

/** The result of a request to a node. Errors are values, not exceptions. */
export type Reply<T> = ReceivedAnswer<T> | Refusal

export interface ReceivedAnswer<T> {
  readonly ok: true
  readonly value: T
  readonly askedAt: Instant
  readonly readAt: Instant
  readonly tookMs: number
  /** The Date header, by the clock of the node. */
  readonly date?: string
}

export interface Refusal {
  readonly ok: false
  readonly error: ErrorRecord
  readonly askedAt: Instant
  readonly gaveUpAt: Instant
}

/** The same reply with another value. */
export const mapReply = <T, U>(reply: Reply<T>, map: (value: T) => U): Reply<U> =>
  reply.ok ? { ...reply, value: map(reply.value) } : reply

/** Whether the deadline passed without a reply. */
export const isTimeout = (reply: Reply<unknown>): boolean =>
  !reply.ok && reply.error.code === errorCodes.noAnswer
