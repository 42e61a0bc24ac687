import { PreflightError } from '@restate-preflight/core'
import { isVersion } from '@restate-preflight/maintenance'

/**
 * Parses a version such as `1.8.1` or `v1.8.1`, without the `v`.
 * @throws PreflightError RP1007
 */
export const parseVersionFlag = (flag: string, text: string): string => {
  if (isVersion(text)) return text.replace(/^v/u, '')
  throw new PreflightError('RP1007', `Invalid version for --${flag}: "${text}". Use a value such as 1.8.1.`)
}
