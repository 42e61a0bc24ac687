import { formatPath, type LoadedConfig, serveDefaults, type Settings } from '@restate-preflight/config'
import type { Config } from '@restate-preflight/core'
import { formatDuration, type ServeConfig, withoutCredentials } from '@restate-preflight/core/host'
import type { SettingRow } from './settings-table.ts'

/** The effective settings, with the keys and values that a configuration file would have for them. */
export const settingRows = (settings: Settings, { config, file }: LoadedConfig): readonly SettingRow[] => {
  const { origins, policy } = settings
  const { maxAgeMs, ...rules } = policy
  const cluster = formatPath(['clusters', settings.cluster ?? 'NAME'])
  const profile = formatPath(['profiles', settings.profile])
  const originOf = (value: unknown): string => (value === undefined ? 'default' : `file ${file ?? ''}`)
  const effective = [
    row('defaultCluster', settings.cluster, origins.cluster),
    row(`${cluster}.addresses`, settings.addresses, origins.addresses),
    row(`${cluster}.namespace`, settings.namespace, origins.namespace),
    row(`${cluster}.kubeContext`, settings.kubeContext, origins.kubeContext),
    row(`${cluster}.adminUrl`, settings.adminUrl && withoutCredentials(settings.adminUrl), origins.adminUrl),
    row(`${cluster}.adminTokenFile`, settings.adminTokenFile, origins.adminTokenFile),
    row(`${cluster}.addressMap`, settings.addressMap, origins.addressMap),
    row(`${cluster}.singleAddress`, settings.singleAddress, origins.singleAddress),
    row(`${cluster}.tls`, settings.tls, origins.tls),
    row(`${cluster}.tls.anyHost`, settings.tlsAnyHost, origins.tlsAnyHost),
    row(`${cluster}.ingress`, settings.ingress, origins.ingress),
    row(`${profile}.select`, settings.select, origins.select),
    row(`${profile}.skip`, settings.skip, origins.skip),
    row(`${profile}.advisory`, settings.advisory, origins.advisory),
    row(`${profile}.costly`, settings.costly, origins.costly),
    row(`${profile}.policy`, { ...rules, maxAge: maxAgeMs && formatDuration(maxAgeMs) }, origins.policy),
    row('connectTimeout', formatDuration(settings.connectTimeoutMs), origins.connectTimeoutMs),
    row('rpcTimeout', formatDuration(settings.rpcTimeoutMs), origins.rpcTimeoutMs),
    row('timeout', formatDuration(settings.timeoutMs), origins.timeoutMs),
    row('concurrency', settings.concurrency, origins.concurrency),
    row('failOn', settings.failOn, origins.failOn),
    row('failOnUnknown', settings.failOnUnknown, origins.failOnUnknown),
    row('confirm', settings.confirm, origins.confirm),
    row('settle', settings.settleMs && formatDuration(settings.settleMs), origins.settleMs),
    row('waivers', settings.waivers, origins.waivers),
    row(
      settings.history?.includes('://') === true ? 'history.url' : 'history.file',
      settings.history,
      origins.history,
    ),
    row('diskCapacity', settings.diskCapacityBytes, origins.diskCapacityBytes),
    row('output', settings.output, origins.output),
    row('builtinPlugins', config.builtinPlugins ?? true, originOf(config.builtinPlugins)),
    row(
      'plugins',
      (config.plugins ?? []).map((one) => (typeof one === 'string' ? one : one.name)),
      originOf(config.plugins),
    ),
    row('checks', config.checks ?? {}, origins.checks),
    row('outages', config.outages ?? {}, origins.outageLimits),
    row('callErrors', settings.callErrors, origins.callErrors),
    row('collectors', settings.collectors, origins.collectors),
    ...Object.entries(shownServe(config)).map(([name, value]) =>
      row(`serve.${name}`, value, originOf(config.serve?.[name as keyof ServeConfig])),
    ),
  ]
  const others = Object.entries(config).flatMap(([name, value]: [string, unknown]) =>
    name === 'history'
      ? Object.entries(config.history ?? {}).map(([key, part]) => row(`history.${key}`, part, originOf(part)))
      : [row(name, value, originOf(value))],
  )
  const isShown = ([name]: SettingRow): boolean =>
    ['$schema', 'clusters', 'profiles', 'serve'].includes(name) || effective.some(([shown]) => shown === name)
  return [...effective, ...others.filter((other) => !isShown(other))]
}

/** The settings of `serve`. The path of a webhook is usually its secret. */
export const shownServe = ({ serve = {} }: Config): object => ({
  ...serveDefaults,
  ...serve,
  alerts: (serve.alerts ?? []).map((alert) =>
    'url' in alert ? { ...alert, url: withoutPath(alert.url) } : alert,
  ),
  ...(serve.heartbeat === undefined ? {} : { heartbeat: withoutPath(serve.heartbeat) }),
})

const withoutPath = (url: string): string => `${URL.parse(url)?.origin ?? ''}/***`

const secretName = /authorization|cookie|credential|passw|secret|token|(?:api|routing)-?_?key/i

/** A replacer for `JSON.stringify`. Options of checks and collectors may contain secrets, and so may URLs. */
export const withoutSecrets = (name: string, value: unknown): unknown => {
  if (name === 'headers' && typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.keys(value).map((header) => [header, '***']))
  if (typeof value !== 'string') return value
  if (secretName.test(name)) return '***'
  return value.includes('://') || name === 'adminUrl' ? withoutCredentials(value) : value
}

const row = (name: string, value: unknown, origin: string): SettingRow => [
  name,
  value === null || value === undefined ? 'not set' : JSON.stringify(value, withoutSecrets),
  origin,
]
