import type { Settings } from '@restate-preflight/config'
import type { Plugin } from '@restate-preflight/core'
import { matchesPattern } from '@restate-preflight/engine'

/** Expensive checks that run in every profile once the configuration names them. */
const onDemand = ['health/metadata-reads-are-quick']

/** The checks of `onDemand` that are configured, or required by their ID. */
export const findDemandedChecks = (
  { checks, policy }: Settings,
  plugins: readonly Plugin[],
): readonly string[] => {
  const ids = plugins.flatMap((plugin) => plugin.checks.map(({ id }) => id))
  const required = (policy?.requiredChecks ?? []).map((pattern) =>
    ids.filter((id) => matchesPattern(pattern, id)).join(),
  )
  return onDemand.filter((id) => checks[id]?.enabled === true || required.includes(id))
}
