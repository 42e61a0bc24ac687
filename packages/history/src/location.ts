import { PreflightError } from '@restate-preflight/core'
import { withoutCredentials } from '@restate-preflight/core/host'

/** Whether a history is in a PostgreSQL database. Otherwise, its location is a file. */
export const isPostgresUrl = (location: string): boolean => /^postgres(?:ql)?:\/\//i.test(location)

/** The location of a history as it may be shown. */
export const historyName = (location: string): string =>
  isConnectionString(location) ? withoutCredentials(location) : location

/**
 * Refuses a location that would put a password into the name of a file or of a host.
 * @throws PreflightError RP1243.
 */
export const checkLocation = (location: string): void => {
  const name = historyName(location)
  const invalid = (reason: string) => new PreflightError('RP1243', `${name}: ${reason}`, { target: name })
  if (!isConnectionString(location)) return
  if (!isPostgresUrl(location)) throw invalid('the history has to be a file or a postgres:// URL.')
  if (/^[^/]+\/\/[^/?#]*[/?#][^=]*@/.test(location))
    throw invalid('the password contains "/", "?" or "#". Write these as %2F, %3F and %23.')
}

const isConnectionString = (location: string): boolean => /:\/\/|(?:^|\s)password\s*=/i.test(location)
