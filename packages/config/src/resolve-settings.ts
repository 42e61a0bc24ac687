import { resolve } from 'node:path'
import { type Config, PreflightError } from '@restate-preflight/core'
import { parseByteSize } from '@restate-preflight/core/helpers'
import {
  type ByteSize,
  type ClusterConfig,
  confirmModes,
  type Duration,
  type PolicyConfig,
} from '@restate-preflight/core/host'
import type { PolicyRules } from '@restate-preflight/engine'
import type { Environment } from './config-search.ts'
import { adminSettings, servicesCollector } from './admin-settings.ts'
import { countedChecks } from './counted-checks.ts'
import { parseDuration, parseWait } from './duration.ts'
import { asNamespace, kubernetesSettings } from './kubernetes-settings.ts'
import { firstOf, said, textReader, type Layer, type Misuse, type Parse, type Sourced } from './layers.ts'
import type { LoadedConfig } from './load-config.ts'
import { outageLimitsOf } from './outage-limits.ts'
import {
  asAddresses,
  asConcurrency,
  asDuration,
  asList,
  asText,
  asTruth,
  asWait,
  asWord,
  failOnUnknownWords,
  failOnWords,
} from './parse-text.ts'
import { profileOf } from './profiles.ts'
import {
  builtinPluginNames,
  defaultSettings,
  type CheckSetting,
  type SettingFlags,
  type SettingName,
  type Settings,
} from './settings.ts'
import { suggestion } from './validation/mistake.ts'
import { formatPath } from './validation/refusal.ts'

export interface SettingsInput {
  readonly flags: SettingFlags
  readonly env: Environment
  readonly config: LoadedConfig
  /** The profile from the command line. */
  readonly profile?: string | undefined
  /** Whether the current context of the kubeconfig is the default, instead of localhost. Default false. */
  readonly isKubectlPlugin?: boolean
}

const variable = (name: string) => `RESTATE_PREFLIGHT_${name}`

/**
 * Determines all settings. The order of priority is: flag, environment, profile, file, default. Lists are replaced, not merged.
 * @throws PreflightError RP1007 for flags, RP1004 for variables, RP1003 for the profile, RP1006 for the cluster.
 */
export const resolveSettings = (input: SettingsInput): Settings => {
  const { flags, env, config: loaded, profile: named } = input
  const { config } = loaded
  const reader = textReader(env)
  const inFile = `file ${loaded.file ?? ''}`
  const profileName = firstOf(
    [said(named, 'flag'), reader.variable([variable('PROFILE')], asText)],
    defaultSettings.profile,
  )
  const profile = profileOf(profileName.value, config)
  const inProfile = `profile ${profileName.value}`
  const { usesKubernetes, ...target } = targetOf(input, reader)

  const both = <T>(name: string, text: string | undefined, parse: Parse<T>): readonly Layer<T>[] => [
    reader.flag(name, text, parse),
    reader.variable([variable(name.replaceAll('-', '_').toUpperCase())], parse),
  ]
  const duration = (value: Duration | undefined, origin: string): Layer<number> =>
    value === undefined ? undefined : said(parseDuration(value) ?? undefined, origin)
  const byteSize = (value: ByteSize | undefined, origin: string): Layer<number> =>
    value === undefined ? undefined : said(parseByteSize(value) ?? undefined, origin)
  const wait = (value: Duration | 0 | undefined, origin: string): Layer<number> =>
    value === undefined ? undefined : said(parseWait(value) ?? undefined, origin)
  const path = (value: string | undefined): Layer<string> =>
    said(value === undefined ? undefined : resolve(loaded.directory, value), inFile)
  const list = (value: readonly string[] | undefined) => (value === undefined ? undefined : value.join(','))

  const decided = {
    ...target,
    profile: profileName,
    connectTimeoutMs: firstOf(
      [
        ...both('connect-timeout', flags['connect-timeout'], asDuration),
        duration(config.connectTimeout, inFile),
      ],
      defaultSettings.connectTimeoutMs,
    ),
    rpcTimeoutMs: firstOf(
      [...both('rpc-timeout', flags['rpc-timeout'], asDuration), duration(config.rpcTimeout, inFile)],
      defaultSettings.rpcTimeoutMs,
    ),
    timeoutMs: firstOf(
      [
        ...both('timeout', flags.timeout, asDuration),
        duration(profile.timeout, inProfile),
        duration(config.timeout, inFile),
      ],
      defaultSettings.timeoutMs,
    ),
    concurrency: firstOf(
      [...both('concurrency', flags.concurrency, asConcurrency), said(config.concurrency, inFile)],
      defaultSettings.concurrency,
    ),
    select: firstOf<readonly string[]>(
      [...both('select', list(flags.select), asList), said(profile.select, inProfile)],
      defaultSettings.select,
    ),
    skip: firstOf<readonly string[]>(
      [...both('skip', list(flags.skip), asList), said(profile.skip, inProfile)],
      defaultSettings.skip,
    ),
    advisory: firstOf<readonly string[]>([said(profile.advisory, inProfile)], defaultSettings.advisory),
    costly: firstOf<boolean>([said(profile.costly, inProfile)], defaultSettings.costly),
    failOn: firstOf(
      [
        ...both('fail-on', flags['fail-on'], asWord(failOnWords)),
        said(profile.failOn, inProfile),
        said(config.failOn, inFile),
      ],
      defaultSettings.failOn,
    ),
    failOnUnknown: firstOf(
      [
        ...both('fail-on-unknown', flags['fail-on-unknown'], asWord(failOnUnknownWords)),
        said(profile.failOnUnknown, inProfile),
        said(config.failOnUnknown, inFile),
      ],
      defaultSettings.failOnUnknown,
    ),
    confirm: firstOf(
      [
        ...both('confirm', flags.confirm, asWord(confirmModes)),
        said(profile.confirm, inProfile),
        said(config.confirm, inFile),
      ],
      defaultSettings.confirm,
    ),
    settleMs: firstOf(
      [...both('settle', flags.settle, asWait), wait(profile.settle, inProfile), wait(config.settle, inFile)],
      defaultSettings.settleMs,
    ),
    waivers: firstOf<string | null>(
      [...both('waivers', flags.waivers, asText), path(config.waivers)],
      defaultSettings.waivers,
    ),
    history: firstOf<string | null>(
      [
        ...both('history', flags.history, asText),
        said(config.history?.url, inFile),
        path(config.history?.file),
      ],
      defaultSettings.history,
    ),
    diskCapacityBytes: firstOf<number | null>(
      [
        byteSize(
          config.clusters?.[target.cluster.value ?? '']?.diskCapacity,
          `cluster ${target.cluster.value ?? ''}`,
        ),
        byteSize(config.diskCapacity, inFile),
      ],
      defaultSettings.diskCapacityBytes,
    ),
    policy: firstOf<PolicyRules>(
      [said(profile.policy === undefined ? undefined : policyOf(profile.policy), inProfile)],
      defaultSettings.policy,
    ),
    output: firstOf<readonly string[]>(
      [
        said(flags.output, 'flag'),
        reader.variable([variable('OUTPUT')], asList),
        said(config.output, inFile),
      ],
      defaultSettings.output,
    ),
    plugins: {
      // A configuration may name a plugin that is built in.
      value: [
        ...new Set([
          ...(config.builtinPlugins === false ? [] : builtinPluginNames),
          ...(config.plugins ?? []),
        ]),
      ],
      origin: config.plugins === undefined && config.builtinPlugins === undefined ? 'default' : inFile,
    },
    checks: {
      value: checkSettings(config),
      origin: config.checks === undefined ? 'default' : inFile,
    },
    outageLimits: {
      value: outageLimitsOf(config),
      origin: config.outages === undefined ? 'default' : inFile,
    },
    callErrors: firstOf([said(config.callErrors, inFile)], defaultSettings.callErrors),
    collectors: {
      value: collectorSettings(config, loaded.directory),
      origin: config.collectors === undefined ? 'default' : inFile,
    },
  } satisfies { readonly [Name in SettingName]: Sourced<Settings[Name]> }

  refuseMisuse(reader.misuses)
  const settings = Object.entries(decided)
  return {
    ...Object.fromEntries(settings.map(([name, { value }]) => [name, value])),
    usesKubernetes,
    counted: countedChecks(
      profileName.value,
      config,
      decided.select.origin === inProfile ? null : decided.select.value,
    ),
    adminTls: decided.collectors.value[servicesCollector]?.tls ?? target.tls.value,
    pluginDirectory: loaded.directory,
    clusterNames: Object.keys(config.clusters ?? {}),
    clusterError: loaded.unset?.get(formatPath(['clusters', target.cluster.value ?? ''])) ?? null,
    origins: Object.fromEntries(settings.map(([name, { origin }]) => [name, origin])),
  } as unknown as Settings
}

type Reader = ReturnType<typeof textReader>

type Target = Pick<
  { readonly [Name in SettingName]: Sourced<Settings[Name]> },
  | 'cluster'
  | 'addresses'
  | 'namespace'
  | 'kubeContext'
  | 'adminUrl'
  | 'adminTokenFile'
  | 'addressMap'
  | 'singleAddress'
  | 'tls'
  | 'tlsAnyHost'
  | 'ingress'
> &
  Pick<Settings, 'usesKubernetes'>

/**
 * The nodes to connect to. A cluster name on the command line has the same priority as an address or a namespace, and all have priority over variables. The TLS files of a cluster are only used
 * with its name or its own addresses, never with an address from another source.
 */
const targetOf = ({ flags, config: loaded, isKubectlPlugin }: SettingsInput, reader: Reader): Target => {
  const { config, file, directory } = loaded
  const address = variable('ADDRESS')
  const addressFlag = reader.flag('address', flags.address?.join(','), asAddresses)
  const clusterFlag = reader.flag('cluster', flags.cluster, asText)
  const addressVariable = reader.variable([address], asAddresses)
  const adminFlag = reader.flag('admin-url', flags['admin-url'], asText)
  const namespaceFlag = reader.flag('namespace', flags.namespace, asNamespace)
  const namespaceVariable = reader.variable([variable('NAMESPACE')], asNamespace)
  const hasFlag = (addressFlag ?? namespaceFlag ?? clusterFlag) !== undefined
  const givenNamespace = hasFlag ? namespaceFlag : namespaceVariable
  const clusterVariable =
    (addressFlag ?? namespaceFlag ?? adminFlag) === undefined
      ? reader.variable([variable('CLUSTER')], asText)
      : undefined
  const given = hasFlag ? addressFlag : addressVariable
  const adminVariable = reader.variable([variable('ADMIN_URL')], asText)
  const givenAdmin = adminFlag ?? (clusterFlag === undefined ? adminVariable : undefined)
  const clusterNames = Object.keys(config.clusters ?? {})
  const onlyCluster = clusterNames.length === 1 ? clusterNames[0] : undefined
  const name: Layer<string> =
    clusterFlag ??
    clusterVariable ??
    ((given ?? givenNamespace ?? givenAdmin) === undefined
      ? said(config.defaultCluster ?? onlyCluster, `file ${file ?? ''}`)
      : undefined)
  const cluster = name === undefined ? undefined : clusterOf(name.value, config)
  const inCluster = `cluster ${name?.value ?? ''}`
  const tls = (part: 'ca' | 'cert' | 'key'): Layer<string> => {
    const path = cluster?.tls?.[part]
    const suffix = `TLS_${part.toUpperCase()}`
    return (
      reader.flag(`tls-${part}`, flags[`tls-${part}`], asText) ??
      reader.variable([variable(suffix), `RESTATECTL_${suffix}`], asText) ??
      said(path === undefined ? undefined : resolve(directory, path), inCluster)
    )
  }
  const parts = { ca: tls('ca'), cert: tls('cert'), key: tls('key') }
  const origins = [...new Set(Object.values(parts).flatMap((part) => part?.origin ?? []))]
  const kubernetes = kubernetesSettings({
    given: givenNamespace,
    cluster: said(cluster, inCluster),
    flags,
    reader,
  })
  const hasNodes = given !== undefined || clusterNames.length > 0
  const usesKubernetes =
    (kubernetes.namespace.value ?? kubernetes.kubeContext.value) !== null ||
    (isKubectlPlugin === true && !hasNodes && givenAdmin === undefined)
  const { isTarget, ...admin } = adminSettings({
    given: givenAdmin,
    cluster: said(cluster, inCluster),
    hasTarget: hasNodes || usesKubernetes,
    flags,
    loaded,
    reader,
  })
  return {
    ...admin,
    ...kubernetes,
    usesKubernetes,
    cluster: { value: name?.value ?? null, origin: name?.origin ?? 'default' },
    addresses: firstOf<readonly string[]>(
      [given, said(cluster?.addresses, inCluster)],
      isTarget || usesKubernetes || (name === undefined && clusterNames.length > 1)
        ? []
        : defaultSettings.addresses,
    ),
    addressMap: firstOf<Settings['addressMap']>(
      [said(cluster?.addressMap, inCluster)],
      defaultSettings.addressMap,
    ),
    singleAddress: firstOf<boolean>(
      [
        said(flags['single-address'], 'flag'),
        reader.variable([variable('SINGLE_ADDRESS')], asTruth),
        said(cluster?.singleAddress, inCluster),
      ],
      defaultSettings.singleAddress,
    ),
    tls: {
      value: Object.fromEntries(
        Object.entries(parts).flatMap(([part, layer]) => (layer === undefined ? [] : [[part, layer.value]])),
      ),
      origin: origins.length === 0 ? 'default' : origins.join(', '),
    },
    tlsAnyHost: firstOf<boolean>([said(cluster?.tls?.anyHost, inCluster)], defaultSettings.tlsAnyHost),
    ingress: firstOf<Settings['ingress']>([said(cluster?.ingress, inCluster)], defaultSettings.ingress),
  }
}

const clusterOf = (name: string, { clusters = {} }: Config): ClusterConfig => {
  const cluster = Object.hasOwn(clusters, name) ? clusters[name] : undefined
  if (cluster !== undefined) return cluster
  const names = Object.keys(clusters)
  const known = names.length === 0 ? 'no clusters are configured' : `use one of ${names.join(', ')}`
  const message = `unknown cluster "${name}"${suggestion(name, names)}; ${known}`
  throw new PreflightError('RP1006', message, { target: name })
}

const policyOf = ({ maxAge, ...rules }: PolicyConfig): PolicyRules => {
  const maxAgeMs = maxAge === undefined ? null : parseDuration(maxAge)
  return { ...rules, ...(maxAgeMs === null ? {} : { maxAgeMs }) }
}

const checkSettings = ({ checks = {} }: Config): { readonly [id: string]: CheckSetting } =>
  Object.fromEntries(
    Object.entries(checks).map(([id, setting]): [string, CheckSetting] => {
      if (setting === 'off') return [id, { enabled: false, options: {} }]
      if (typeof setting === 'string') return [id, { enabled: true, severity: setting, options: {} }]
      return [id, { options: {}, ...setting, enabled: true }]
    }),
  )

const collectorSettings = ({ collectors = {} }: Config, directory: string): Settings['collectors'] =>
  Object.fromEntries(
    Object.entries(collectors).map(([factId, { tls, ...setting }]) => [
      factId,
      tls === undefined ? setting : { ...setting, tls: absolute(tls, directory) },
    ]),
  )

const absolute = <T extends { readonly [part: string]: string }>(paths: T, directory: string): T =>
  Object.fromEntries(Object.entries(paths).map(([part, path]) => [part, resolve(directory, path)])) as T

/** Errors in flags come first, because the user has just typed them. */
const refuseMisuse = (misuses: readonly Misuse[]): void => {
  const [first] = misuses.toSorted((a, b) => (a.kind === b.kind ? 0 : a.kind === 'flag' ? -1 : 1))
  if (first === undefined) return
  const message = misuses.map(({ name, reason }) => `${name}: ${reason}`).join('\n')
  throw new PreflightError(first.kind === 'flag' ? 'RP1007' : 'RP1004', message, {
    target: first.name,
    ...(first.kind === 'environment' ? { fix: 'Fix or unset the environment variable.' } : {}),
  })
}
