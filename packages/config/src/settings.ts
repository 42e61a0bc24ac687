import type { Plugin, PreflightError, Severity } from '@restate-preflight/core'
import type {
  CallErrorMode,
  ClusterConfig,
  CollectorConfig,
  FailOn,
  FailOnUnknown,
} from '@restate-preflight/core/host'
import type { OutageLimit } from '@restate-preflight/core/model'
import type { ConfirmMode, PolicyRules } from '@restate-preflight/engine'

/** The effective settings of a run. */
export interface Settings {
  /** Name of the selected cluster; null if only addresses are given. */
  readonly cluster: string | null
  readonly profile: string
  /** Addresses as given, split at commas. Empty if only a namespace or the Admin API is given, or if there are several clusters and none is selected. */
  readonly addresses: readonly string[]
  /** Whether the nodes are found and reached through Kubernetes. */
  readonly usesKubernetes: boolean
  /** The Kubernetes namespace; null for that of the context. */
  readonly namespace: string | null
  /** The context of the kubeconfig; null for the current one. */
  readonly kubeContext: string | null
  /** The URL of the Admin API as given; null if it is found from the nodes. */
  readonly adminUrl: string | null
  /** The file with the token for `adminUrl`; null for the token in `RESTATE_AUTH_TOKEN`. */
  readonly adminTokenFile: string | null
  /** Paths of PEM files for `adminUrl`. */
  readonly adminTls: Settings['tls']
  /** Maps advertised addresses to addresses that this machine can reach. */
  readonly addressMap: { readonly [advertised: string]: string }
  /** Whether to use only the given addresses, without discovering other nodes. */
  readonly singleAddress: boolean
  /** Paths of PEM files; absolute if they come from a configuration. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string }
  /** Whether certificates of nodes may be for other hosts. */
  readonly tlsAnyHost: boolean
  /** How calls are tried. */
  readonly ingress: NonNullable<ClusterConfig['ingress']>
  readonly connectTimeoutMs: number
  readonly rpcTimeoutMs: number
  /** Timeout for the whole run. */
  readonly timeoutMs: number
  /** Maximum number of concurrent RPCs. */
  readonly concurrency: number
  readonly select: readonly string[]
  readonly skip: readonly string[]
  /** Checks whose findings are shown but do not count. */
  readonly advisory: readonly string[]
  /** Checks that count although they match `advisory`, because the user has selected or required them by name. */
  readonly counted: readonly string[]
  /** Whether to run checks that read a lot of data from every node. */
  readonly costly: boolean
  readonly failOn: FailOn
  readonly failOnUnknown: FailOnUnknown
  readonly confirm: ConfirmMode
  /** How long to wait for a changing cluster to settle. */
  readonly settleMs: number
  /** The waiver file; null for the one next to the configuration, if it exists. */
  readonly waivers: string | null
  /** The database of recorded runs; null for the one in the user's state folder. */
  readonly history: string | null
  /** Capacity of the disk that contains the data of a node; null if unknown. */
  readonly diskCapacityBytes: number | null
  readonly policy: PolicyRules
  /** `FORMAT` or `FORMAT=FILE`; empty means the default of the command. */
  readonly output: readonly string[]
  /** Plugins in loading order, built-in plugins first. */
  readonly plugins: readonly (string | Plugin)[]
  /** The folder that plugins are resolved from. */
  readonly pluginDirectory: string
  /** The names of all clusters in the configuration. */
  readonly clusterNames: readonly string[]
  /** Why the selected cluster cannot be read: environment variables in its configuration are not set. */
  readonly clusterError: PreflightError | null
  readonly checks: { readonly [checkId: string]: CheckSetting }
  /** When the calls of a handler are an outage. */
  readonly outageLimits: readonly OutageLimit[]
  /** What is kept of the errors of calls. */
  readonly callErrors: CallErrorMode
  /** Settings of collectors, by fact ID; their paths are absolute. */
  readonly collectors: { readonly [factId: string]: CollectorConfig }
  /** Where each setting comes from, as shown to the user: `flag`, `env NAME`, `profile NAME`, `cluster NAME`, `file PATH`, `default`. */
  readonly origins: { readonly [Name in SettingName]: string }
}

export type SettingName = Exclude<
  keyof Settings,
  'origins' | 'counted' | 'usesKubernetes' | 'adminTls' | 'pluginDirectory' | 'clusterNames' | 'clusterError'
>

/** The settings of a check. */
export interface CheckSetting {
  readonly enabled: boolean
  readonly severity?: Severity
  readonly required?: boolean
  readonly options: { readonly [name: string]: unknown }
}

/** The global flags, before they are parsed. */
export interface SettingFlags {
  readonly address?: readonly string[] | undefined
  readonly namespace?: string | undefined
  readonly 'kube-context'?: string | undefined
  readonly 'admin-url'?: string | undefined
  readonly 'admin-token-file'?: string | undefined
  readonly 'single-address'?: boolean | undefined
  readonly cluster?: string | undefined
  readonly 'tls-ca'?: string | undefined
  readonly 'tls-cert'?: string | undefined
  readonly 'tls-key'?: string | undefined
  readonly 'connect-timeout'?: string | undefined
  readonly 'rpc-timeout'?: string | undefined
  readonly timeout?: string | undefined
  readonly concurrency?: string | undefined
  readonly select?: readonly string[] | undefined
  readonly skip?: readonly string[] | undefined
  readonly 'fail-on'?: string | undefined
  readonly 'fail-on-unknown'?: string | undefined
  readonly confirm?: string | undefined
  readonly settle?: string | undefined
  readonly waivers?: string | undefined
  readonly history?: string | undefined
  readonly output?: readonly string[] | undefined
}

/** The built-in plugins. */
export const builtinPluginNames = [
  '@restate-preflight/plugin-provisioning',
  '@restate-preflight/plugin-health',
  '@restate-preflight/plugin-consistency',
  '@restate-preflight/plugin-services',
] as const

/** The defaults. */
export const defaultSettings = {
  profile: 'default',
  addresses: ['http://localhost:5122'],
  addressMap: {},
  singleAddress: false,
  tlsAnyHost: false,
  ingress: {},
  connectTimeoutMs: 3_000,
  rpcTimeoutMs: 13_000,
  timeoutMs: 120_000,
  concurrency: 64,
  select: [],
  skip: [],
  advisory: [],
  costly: false,
  failOn: 'high',
  failOnUnknown: 'required',
  confirm: 'findings',
  settleMs: 30_000,
  waivers: null,
  history: null,
  diskCapacityBytes: null,
  callErrors: 'text',
  policy: {},
  output: [],
} as const satisfies Partial<Settings>
