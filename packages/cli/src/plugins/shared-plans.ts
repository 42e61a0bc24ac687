import type { LoadedConfig, Settings } from '@restate-preflight/config'

/** Makes `plan` run once for each profile, and again only for the clusters that have their own `checks`. */
export const sharePlans = <Plan>(
  { config }: LoadedConfig,
  plan: (settings: Settings) => Promise<Plan>,
): ((settings: Settings) => Promise<Plan>) => {
  const plans = new Map<string, Promise<Plan>>()
  return (settings) => {
    const key = JSON.stringify([settings.profile, config.clusters?.[settings.cluster ?? '']?.checks])
    return plans.getOrInsertComputed(key, () => plan(settings))
  }
}
