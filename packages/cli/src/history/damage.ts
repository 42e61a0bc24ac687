import type { PreflightError } from '@restate-preflight/core'

/** Reports a damaged value of the history that was skipped. */
export const warnAboutDamage = ({ code, message }: PreflightError): void => {
  process.stderr.write(`Warning ${code}: ${message} It was skipped.\n`)
}
