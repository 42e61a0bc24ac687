import type { PreflightError } from '@restate-preflight/core'
import { printNotice } from '../output/notices.ts'

/** Reports a damaged value of the history that was skipped. */
export const warnAboutDamage = ({ code, message }: PreflightError): void =>
  printNotice(`Warning ${code}: ${message} It was skipped.`)
