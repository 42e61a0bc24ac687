import { PreflightError } from '../error/preflight-error.ts'

/**
 * Checks the version marker of a stored file. Files from before the marker existed have version 1.
 * @throws PreflightError RP1225 if it is not a version up to `newest`.
 */
export const refuseUnknownVersion = (file: string, version: unknown, newest: number): void => {
  if (version === undefined) return
  // Templates and editors often put quotes around a number.
  const number = typeof version === 'string' ? Number(version) : version
  if (typeof number === 'number' && Number.isInteger(number) && number >= 1 && number <= newest) return
  throw new PreflightError(
    'RP1225',
    `${file} has the format version ${JSON.stringify(version)}, but this version of restate-preflight reads up to ${newest}`,
    { target: file },
  )
}
