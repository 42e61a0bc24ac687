import { Script } from 'node:vm'
import { codeOf } from '@restate-preflight/core/host'

/** Thrown by `withTimeLimit` when the limit is reached. */
export class TimeLimitReached extends Error {
  readonly limitMs: number
  constructor(limitMs: number) {
    super(`it did not return within ${limitMs} ms`)
    this.limitMs = limitMs
  }
}

const slot = Symbol.for('@restate-preflight/engine/call')
const call = new Script(`globalThis[Symbol.for('@restate-preflight/engine/call')]()`)

/**
 * Calls a synchronous function that may never return. Only V8 can interrupt an endless loop, and only in a script that was started
 * with a timeout.
 * @throws TimeLimitReached, or the error of the function.
 */
export const withTimeLimit = <T>(limitMs: number, action: () => T): T => {
  const globals = globalThis as { [slot]?: () => T }
  const outer = globals[slot]
  globals[slot] = action
  try {
    return call.runInThisContext({ timeout: limitMs }) as T
  } catch (error) {
    throw isTimeout(error) ? new TimeLimitReached(limitMs) : error
  } finally {
    if (outer === undefined) delete globals[slot]
    else globals[slot] = outer
  }
}

const isTimeout = (error: unknown): boolean => codeOf(error) === 'ERR_SCRIPT_EXECUTION_TIMEOUT'
