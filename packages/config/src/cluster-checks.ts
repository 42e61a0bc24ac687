import type { Config } from '@restate-preflight/core'
import { mergeLevels } from './merge.ts'

/** The configuration with the settings of checks that apply to a cluster. */
export const applyClusterChecks = (config: Config, cluster: string | null): Config => {
  const own = cluster === null ? undefined : config.clusters?.[cluster]?.checks
  return own === undefined ? config : { ...config, checks: mergeLevels(['checks'], [config.checks, own]) }
}
