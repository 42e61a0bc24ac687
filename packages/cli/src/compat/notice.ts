import { PreflightError } from '@restate-preflight/core'
import { printNotice } from '../output/notices.ts'

/** Names the current form of an earlier one on stderr. */
export const deprecated = (earlier: string, advice: string): void =>
  printNotice(`Deprecated: ${earlier}. ${advice}`)

/** The error for a feature that cannot be translated. */
export const removed = (message: string, fix: string): PreflightError =>
  new PreflightError('RP1040', message, { fix })
