import { agree, counted } from '@restate-preflight/core'
import { elapsed, handlerKey } from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { shortList } from '@restate-preflight/engine/parts'

/** `1 call needs`, `41 scheduled calls need`. `verb` is in the plural. */
export const callsThat = (count: number, verb: string, noun = 'call'): string => {
  const singular = verb === 'are' ? 'is' : `${verb}s`
  return `${counted(count, noun)} ${agree(count, singular, verb)}`
}

/** `2 h`: the age of the oldest call. */
export const oldestOf = (calls: readonly OpenCalls[]): string =>
  elapsed(calls.reduce((oldest, { oldestSeconds }) => Math.max(oldest, oldestSeconds), 0) * 1_000)

/** `Cart/add and Checkout/run`. */
export const handlerNames = (calls: readonly Pick<OpenCalls, 'service' | 'handler'>[]): string =>
  shortList([...new Set(calls.map(handlerKey))])
