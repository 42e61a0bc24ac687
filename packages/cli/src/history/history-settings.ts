import {
  type LoadedConfig,
  resolveSettings,
  type SettingFlags,
  type Settings,
} from '@restate-preflight/config'

/**
 * The settings of a command that reads the history. A shared history can have clusters that this configuration does not know, so `--cluster`
 * can be any name.
 * @throws PreflightError RP1003, RP1004, RP1006 or RP1007.
 */
export const historySettings = (config: LoadedConfig, flags: SettingFlags): Settings => {
  const { cluster } = flags
  const resolve = (given: SettingFlags) => resolveSettings({ flags: given, env: process.env, config })
  return cluster === undefined || Object.hasOwn(config.config.clusters ?? {}, cluster)
    ? resolve(flags)
    : { ...resolve({ ...flags, cluster: undefined }), cluster, addresses: [], adminUrl: null }
}

/** For people, a report of the history has the configured name of its cluster. JSON keeps the cluster's own name. */
export const withConfiguredName = <R extends { readonly cluster: string }>(
  report: R,
  settings: Settings,
): R => ({
  ...report,
  cluster: settings.cluster ?? report.cluster,
})
