import type { PreflightError } from '@restate-preflight/core'
import { printable } from '@restate-preflight/reporters/formats'

/** Reports a damaged value of the history that was skipped. */
export const warnAboutDamage = ({ code, message }: PreflightError): void => {
  process.stderr.write(`Warning ${code}: ${printable(message)} It was skipped.\n`)
}
