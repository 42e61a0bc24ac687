import {
  applyClusterChecks,
  formatPath,
  type LoadedConfig,
  mergeSchedules,
  type RowName,
  serveDefaults,
  settingRows,
  type Settings,
} from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { isSecretName, maskData, type ServeConfig, withoutCredentials } from '@restate-preflight/core/host'

/** The name, the value and the origin of a setting. */
export type PrintedSetting = readonly [name: string, value: string, origin: string]

/** The effective settings, with the keys and values that a configuration file would have for them. */
export const printedSettings = (
  settings: Settings,
  { config, file, files = {} }: LoadedConfig,
): readonly PrintedSetting[] => {
  const { origins } = settings
  const cluster = formatPath(['clusters', settings.cluster ?? 'NAME'])
  const profile = formatPath(['profiles', settings.profile])
  const originOf = (value: unknown): string => (value === undefined ? 'default' : `file ${file ?? ''}`)
  /** Settings that are printed under other keys than those of their row, or with another value. */
  const special: { readonly [Name in RowName]?: readonly PrintedSetting[] } = {
    adminUrl: [
      row(
        `${cluster}.adminUrl`,
        settings.adminUrl && withoutCredentials(settings.adminUrl),
        origins.adminUrl,
      ),
    ],
    proxy: [row(`${cluster}.proxy`, settings.proxy && withoutCredentials(settings.proxy), origins.proxy)],
    history: [
      row(
        settings.history?.includes('://') === true ? 'history.url' : 'history.file',
        settings.history,
        origins.history,
      ),
    ],
    plugins: [
      row('builtinPlugins', config.builtinPlugins ?? true, originOf(config.builtinPlugins)),
      row(
        'plugins',
        (config.plugins ?? []).map((one) => (typeof one === 'string' ? one : one.name)),
        originOf(config.plugins),
      ),
    ],
    checks: [row('checks', applyClusterChecks(config, settings.cluster).checks ?? {}, origins.checks)],
    outageLimits: [row('outages', config.outages ?? {}, origins.outageLimits)],
  }
  const pathOf = (key: string): string =>
    key.replace(/^\w+(?=\.)/, (section) => (section === 'cluster' ? cluster : profile))
  const effective = [
    ...settingRows.flatMap(([name, { keys, type }]) => {
      const value = type.toConfig?.(settings[name]) ?? settings[name]
      return special[name] ?? keys.slice(-1).map((key) => row(pathOf(key), value, origins[name]))
    }),
    ...Object.entries(shownServe(config)).map(([name, value]) =>
      row(`serve.${name}`, value, originOf(config.serve?.[name as keyof ServeConfig])),
    ),
  ]
  const others = Object.entries(config).flatMap(([name, value]: [string, unknown]) =>
    name === 'history'
      ? Object.entries(config.history ?? {}).map(([key, part]) => row(`history.${key}`, part, originOf(part)))
      : [row(name, value, originOf(value))],
  )
  const isShown = ([name]: PrintedSetting): boolean =>
    ['$schema', 'clusters', 'profiles', 'serve'].includes(name) || effective.some(([shown]) => shown === name)
  return [...effective, ...others.filter((other) => !isShown(other))].map(([name, value, origin]) => {
    const own = Object.entries(files).flatMap(([path, from]) =>
      `${path}.`.replace('[', '.').startsWith(`${name}.`) ? from : [],
    )
    return [
      name,
      value,
      origin.startsWith('file ') && own.length > 0 ? `file ${[...new Set(own)].join(', ')}` : origin,
    ]
  })
}

/** For a configuration with imports, the values in force that each file sets. */
export const valuesByFile = ({ files = {} }: LoadedConfig): readonly string[] =>
  [...new Set(Object.values(files).flat())].map((file) => {
    const paths = Object.keys(files).filter((path) => files[path]?.includes(file))
    return `Set in ${file}:\n${paths.map((path) => `  ${path}\n`).join('')}`
  })

/** Longer values, such as lists of plugins, would move the origin of all settings out of a terminal. */
const maxAligned = 32

/** Settings with their origins, one per line, in columns. */
export const inColumns = (rows: readonly PrintedSetting[]): string => {
  const nameWidth = Math.max(...rows.map(([name]) => name.length))
  const valueWidth = Math.max(
    ...rows.map(([, value]) => value.length).filter((length) => length <= maxAligned),
  )
  return rows
    .map(([name, value, origin]) => `${name.padEnd(nameWidth)}  ${value.padEnd(valueWidth)}  ${origin}\n`)
    .join('')
}

/** The settings of `serve`. The path of a webhook is usually its secret. */
export const shownServe = ({ serve = {} }: Config): object => ({
  ...serveDefaults,
  ...serve,
  schedules: mergeSchedules({ serve }, null),
  alerts: (serve.alerts ?? []).map((alert) =>
    'url' in alert ? { ...alert, url: withoutPath(alert.url) } : alert,
  ),
  ...(serve.heartbeat === undefined ? {} : { heartbeat: withoutPath(serve.heartbeat) }),
})

const withoutPath = (url: string): string => `${URL.parse(url)?.origin ?? ''}/***`

/** A replacer for `JSON.stringify`. Options of checks and collectors may contain secrets, and so may URLs. */
export const hideSecretSettings = (name: string, value: unknown): unknown => {
  if (name === 'headers' && typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.keys(value).map((header) => [header, '***']))
  if (name === 'options') return maskData(value)
  if (typeof value !== 'string') return value
  // By mistake, the setting for the file of a token can hold the token.
  if (isSecretName(name.replace(/File$/, ''))) return '***'
  return value.includes('://') || name === 'adminUrl' || name === 'proxy' ? withoutCredentials(value) : value
}

const row = (name: string, value: unknown, origin: string): PrintedSetting => [
  name,
  value === null || value === undefined ? 'not set' : JSON.stringify(value, hideSecretSettings),
  origin,
]
