import type { Settings } from '@restate-preflight/config'
import type { Plugin } from '@restate-preflight/core'
import { matchesPattern } from '@restate-preflight/engine'

/** Checks that every profile ran up to 0.1.3, and that now read the metrics of the nodes. */
const onceCheap = ['health/metadata-reads-are-quick']

/** Those that the configuration relies on. They keep running in all profiles, so that gates keep their results. */
export const keepOnceCheap = (
  { checks, policy }: Settings,
  plugins: readonly Plugin[],
): readonly string[] => {
  const ids = plugins.flatMap((plugin) => plugin.checks.map(({ id }) => id))
  const required = (policy?.requiredChecks ?? []).map((pattern) =>
    ids.filter((id) => matchesPattern(pattern, id)).join(),
  )
  return onceCheap.filter((id) => checks[id]?.enabled === true || required.includes(id))
}
