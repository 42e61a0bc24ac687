import { PreflightError } from '@restate-preflight/core'

const suspects = new Set<string>()

/** Notes that this process works with the content of a saved file. */
export const suspect = (file: string): void => void suspects.add(file)

/**
 * Only the structure of a snapshot or report is validated, not each value in it: older files lack fields, and plugins add their own.
 * So after such a file was read, a value of the wrong type is attributed to it. Other errors are returned unchanged.
 */
export const blamedOnSavedFiles = (error: Error): Error => {
  if (suspects.size === 0 || ![TypeError, RangeError, SyntaxError].some((kind) => error instanceof kind))
    return error
  const files = [...suspects].join(' or ')
  return new PreflightError('RP1202', `${files} contains a value that cannot be used: ${error.message}`, {
    target: files,
    cause: error,
    fix: 'Use the original file. If this file was not edited, report a bug.',
  })
}
