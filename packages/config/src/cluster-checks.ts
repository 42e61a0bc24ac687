import type { Config } from '@restate-preflight/core'
import type { CheckConfig } from '@restate-preflight/core/host'

type CheckSettings = NonNullable<Config['checks']>

/** The configuration with the settings of checks that apply to a cluster. */
export const applyClusterChecks = (config: Config, cluster: string | null): Config => {
  const own = cluster === null ? undefined : config.clusters?.[cluster]?.checks
  if (own === undefined) return config
  const checks = { ...config.checks }
  for (const [id, setting] of Object.entries(own)) checks[id] = override(checks[id], setting)
  return { ...config, checks }
}

const override = (
  common: CheckSettings[string] | undefined,
  own: CheckSettings[string],
): CheckSettings[string] => {
  if (common === undefined || common === 'off' || own === 'off') return own
  const [earlier, later] = [expand(common), expand(own)]
  const messages = { ...overrideMessages(earlier.messages, later.severity), ...later.messages }
  const options = { ...earlier.options, ...later.options }
  return {
    ...earlier,
    ...later,
    ...(Object.keys(messages).length > 0 && { messages }),
    ...(Object.keys(options).length > 0 && { options }),
  }
}

const expand = (setting: Exclude<CheckSettings[string], 'off'>): CheckConfig =>
  typeof setting === 'string' ? { severity: setting } : setting

/** A severity that overrides other settings of a check also replaces the severities of their messages, which would have priority. */
export const overrideMessages = <Value>(
  messages: Readonly<Record<string, Value>> = {},
  severity: Value | undefined,
): Readonly<Record<string, Value>> =>
  Object.fromEntries(Object.entries(messages).map(([id, earlier]) => [id, severity ?? earlier]))
