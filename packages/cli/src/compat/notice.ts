import { PreflightError } from '@restate-preflight/core'
import { printable } from '@restate-preflight/reporters/formats'

const printed = new Set<string>()

/** Names the current form of an earlier one on stderr. Each line is printed once, because `serve` reads its files repeatedly. */
export const deprecated = (earlier: string, advice: string): void => {
  const line = printable(`Deprecated: ${earlier}. ${advice}`)
  if (!printed.has(line)) process.stderr.write(`${line}\n`)
  printed.add(line)
}

/** The error for a feature that cannot be translated. */
export const removed = (message: string, fix: string): PreflightError =>
  new PreflightError('RP1040', message, { fix })
