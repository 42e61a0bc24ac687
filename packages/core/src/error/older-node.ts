import { PreflightError } from './preflight-error.ts'

/** The part of `process` that shows what Node.js can do. */
type Runtime = {
  readonly versions: { readonly node: string }
  readonly features: { readonly typescript?: string | false }
}

/** The error for a feature that the running Node.js lacks. */
export const needsNewerNode = (runtime: Runtime, feature: string, cause?: unknown): PreflightError =>
  new PreflightError(
    'RP1041',
    `${feature} needs Node.js 22.19, 24.6 or later; this is ${runtime.versions.node}.`,
    { cause },
  )

/** The error for a module that a newer Node.js would have loaded; null if its failure has another cause. */
export const unloadableOnThisNode = (
  runtime: Runtime,
  name: string,
  cause: unknown,
): PreflightError | null => {
  if (runtime.features.typescript || !(cause instanceof Error)) return null
  if (/\.[cm]?ts\b/u.test(`${name} ${cause.message}`))
    return needsNewerNode(runtime, `${name}: loading TypeScript`, cause)
  return /^Cannot find (?:module|package) '@?restate-preflight/u.test(cause.message)
    ? needsNewerNode(runtime, `${name}: importing restate-preflight where it is not installed`, cause)
    : null
}
