import { PreflightError } from './preflight-error.ts'

/** The error for a feature that the running Node.js lacks. */
export const needsNewerNode = (feature: string, cause?: unknown): PreflightError =>
  new PreflightError(
    'RP1041',
    `${feature} needs Node.js 22.19, 24.6 or later; this is ${process.versions.node}.`,
    { cause },
  )

/** The error for a module that a newer Node.js would have loaded; null if its failure has another cause. */
export const unloadableOnThisNode = (name: string, cause: unknown): PreflightError | null => {
  if (process.features.typescript || !(cause instanceof Error)) return null
  if (/\.[cm]?ts\b/u.test(`${name} ${cause.message}`))
    return needsNewerNode(`${name}: loading TypeScript`, cause)
  return /^Cannot find (?:module|package) '@?restate-preflight/u.test(cause.message)
    ? needsNewerNode(`${name}: importing restate-preflight where it is not installed`, cause)
    : null
}
