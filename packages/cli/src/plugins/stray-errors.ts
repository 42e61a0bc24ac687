import { errorRecord, type ErrorRecord } from '@restate-preflight/core'

/** What a process knows about errors that nothing has caught. Node.js does not show which plugin has caused one. */
export interface StrayErrors {
  /** Called before the code of a custom plugin first runs. */
  readonly suspectPlugins: () => void
  readonly arePluginsSuspected: () => boolean
  /** From now on, they do not end the process. Returns a function that returns their number since it was last called. */
  readonly survive: () => () => number
  /** Notes an error. One that is `repeated` follows a logged one closely. */
  readonly add: () => 'fatal' | 'new' | 'repeated'
  /** Called when a custom check runs. Null once a minute has passed since the first run after the last error. */
  readonly findRecent: () => ErrorRecord | null
}

/** As long as a collector can take. */
const quietMs = 60_000

export const trackStrayErrors = (now: () => number): StrayErrors => {
  let [isSuspected, survives, count] = [false, false, 0]
  let [trustedFromMs, loggedMs] = [-Infinity, -Infinity]
  return {
    suspectPlugins: () => void (isSuspected = true),
    arePluginsSuspected: () => isSuspected,
    survive: () => {
      survives = true
      return () => {
        const taken = count
        count = 0
        return taken
      }
    },
    add: () => {
      if (!isSuspected || !survives) return 'fatal'
      count += 1
      trustedFromMs = Infinity
      if (now() - loggedMs < quietMs) return 'repeated'
      loggedMs = now()
      return 'new'
    },
    findRecent: () => {
      trustedFromMs = Math.min(trustedFromMs, now() + quietMs)
      // The text of the error can have secrets, so only the log has it.
      const message = 'an error was not handled, probably in a plugin (see the log)'
      return now() < trustedFromMs ? errorRecord('RP7010', { message }) : null
    },
  }
}

/** Those of this process. */
export const strayErrors = trackStrayErrors(() => performance.now())
