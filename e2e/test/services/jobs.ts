import { setTimeout as delay } from 'node:timers/promises'
import { object, type ObjectContext, type ObjectOptions } from '@restatedev/restate-sdk'

/** What a call of `run` does. Healthy and broken calls differ only in this input. */
export type Work = 'end' | 'sleep' | 'step-and-fail' | 'fail' | 'hang' | 'loop' | 'call-self'

/** One version of the code. A test can repair it while it runs. */
export interface Code {
  isBroken: boolean
}

/** Retry policies. `rare` tries again after three seconds, and then not for an hour. */
export const retries = {
  often: { maxAttempts: 10_000, initialInterval: 500, maxInterval: 1_000 },
  rare: { maxAttempts: 10, initialInterval: 3_000, exponentiationFactor: 2_000, maxInterval: 3_600_000 },
  never: { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' },
} as const

/** A virtual object with the handler `run`. Unless the code is broken, all calls but those that sleep end. */
export const job = (name: string, code: Code, options: ObjectOptions = {}) =>
  object({
    name,
    handlers: { other: async () => undefined, run: runner(name, code) },
    options: { inactivityTimeout: 100, retryPolicy: retries.often, ...options },
  })

/** The same object after its handler `run` was removed. */
export const jobWithoutRun = (name: string) =>
  object({ name, handlers: { other: async () => undefined }, options: { retryPolicy: retries.never } })

const runner =
  (name: string, code: Code) =>
  async (context: ObjectContext, work: Work): Promise<void> => {
    if (work === 'sleep') return context.sleep(3_600_000)
    if (work === 'step-and-fail' || work === 'hang') await context.run(() => 'done')
    // The result is in the journal, so that another version can replay the loop.
    if (work === 'loop') while (await context.run(() => delay(500, code.isBroken)));
    if (!code.isBroken) return
    if (work === 'fail' || work === 'step-and-fail') throw new Error('the bank is closed')
    if (work === 'hang') await new Promise(() => undefined)
    if (work === 'call-self')
      await context.objectClient<{ other: () => Promise<void> }>({ name }, context.key).other()
  }
