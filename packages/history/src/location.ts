import { PreflightError } from '@restate-preflight/core'
import { looksLikeDatabase, withoutCredentials } from '@restate-preflight/core/host'

/** Whether a history is in a PostgreSQL database. Otherwise, its location is a file. */
export const isPostgresUrl = (location: string): boolean => /^postgres(?:ql)?:\/\//i.test(location)

/** The location of a history as it may be shown. */
export const historyName = (location: string): string =>
  looksLikeDatabase(location) ? withoutCredentials(location) : location

/**
 * Refuses a location that would record to a file by mistake, or put a password into the name of a file or of a host.
 * @throws PreflightError RP1243.
 */
export const checkLocation = (location: string): void => {
  const name = historyName(location)
  const invalid = (reason: string) => new PreflightError('RP1243', `${name}: ${reason}`, { target: name })
  if (!looksLikeDatabase(location)) return
  if (!isPostgresUrl(location))
    throw invalid(
      'the history has to be a file or a postgres:// URL. For a file with this name, put ./ in front.',
    )
  if (/^[^/]+\/\/(?:(?!\?\w+=)[^/])*\/(?:(?!\?\w+=).)*@/s.test(location))
    throw invalid('the password contains "/". Write it as %2F.')
}
