import type { Config, Plugin } from '@restate-preflight/core'
import {
  callErrorModes,
  type ClusterConfig,
  confirmModes,
  type ProfileConfig,
} from '@restate-preflight/core/host'
import type { OutageLimit } from '@restate-preflight/core/model'
import { asConcurrency, failOnUnknownWords, failOnWords } from './parse-text.ts'
import type { ScheduleTable } from './schedules/merge-schedules.ts'
import * as types from './value-types.ts'

/** Where a setting comes from. */
export interface SettingRow<T = unknown> {
  readonly type: types.ValueType<T>
  /** Its keys in the configuration, by priority. `config print` shows the last one. */
  readonly keys: readonly ConfigKey[]
  /** Also names the variable: `--fail-on` has `RESTATE_PREFLIGHT_FAIL_ON`. */
  readonly flag?: string
  /** Whether only the variable is parsed, so that values of the flag can contain commas. */
  readonly isFlagVerbatim?: true
  readonly default: T
  /** Suggested commands repeat the flag if they read this. Those that read the nodes also get the flags for the history. */
  readonly repeatInAdvice?: 'history' | 'nodes' | 'admin'
}

/** A key of the file, of the selected profile or of the selected cluster. */
export type ConfigKey =
  keyof Config | `profile.${keyof ProfileConfig}` | `cluster.${keyof ClusterConfig | 'tls.anyHost'}`

/** Each part of the setting `tls` has its own flag, such as `--tls-ca`. */
export type TlsPart = 'ca' | 'cert' | 'key'

const row = <T, const Rest extends Omit<SettingRow<T>, 'type'>>(
  type: types.ValueType<T>,
  rest: Rest,
): Rest & Pick<SettingRow<T>, 'type'> => ({ type, ...rest })

/**
 * All settings, in the order of `config print`. A row gives the setting its type, its variable and its resolution. A new key is also
 * declared in `Config` and its schema, and a new flag gets its help in the CLI.
 */
export const settingTable = {
  /** Name of the selected cluster; null if only addresses are given. */
  cluster: row(types.text, {
    keys: ['defaultCluster'],
    flag: 'cluster',
    default: null,
    repeatInAdvice: 'history',
  }),
  profile: row(types.plain<string>(), { keys: [], default: 'default' }),
  /** Addresses as given, split at commas. Empty if only a namespace or the Admin API is given, or if there are several clusters and none is selected. */
  addresses: row(types.texts, {
    keys: ['cluster.addresses'],
    flag: 'address',
    default: ['http://localhost:5122'],
    repeatInAdvice: 'history',
  }),
  /** The Kubernetes namespace; null for that of the context. */
  namespace: row(types.text, {
    keys: ['cluster.namespace'],
    flag: 'namespace',
    default: null,
    repeatInAdvice: 'history',
  }),
  /** The context of the kubeconfig; null for the current one. */
  kubeContext: row(types.text, {
    keys: ['cluster.kubeContext'],
    flag: 'kube-context',
    default: null,
    repeatInAdvice: 'history',
  }),
  /** The URL of the Admin API as given; null if it is found from the nodes. */
  adminUrl: row(types.text, {
    keys: ['cluster.adminUrl'],
    flag: 'admin-url',
    default: null,
    repeatInAdvice: 'admin',
  }),
  /** The file with the token for `adminUrl`; null for the token in `RESTATE_AUTH_TOKEN`. */
  adminTokenFile: row(types.path, {
    keys: ['cluster.adminTokenFile'],
    flag: 'admin-token-file',
    default: null,
    repeatInAdvice: 'admin',
  }),
  /** The environment of Restate's CLI that `--environment` names; null for its selected one. */
  environment: row(types.text, { keys: [], default: null }),
  /** The forward proxy for `adminUrl`: a URL, or `env` for the usual variables. */
  proxy: row(types.text, { keys: ['cluster.proxy'], flag: 'proxy', default: null, repeatInAdvice: 'admin' }),
  /** Maps advertised addresses to addresses that this machine can reach. */
  addressMap: row(types.plain<NonNullable<ClusterConfig['addressMap']>>(), {
    keys: ['cluster.addressMap'],
    default: {},
  }),
  /** Whether to use only the given addresses, without discovering other nodes. */
  singleAddress: row(types.truth, {
    keys: ['cluster.singleAddress'],
    flag: 'single-address',
    default: false,
    repeatInAdvice: 'nodes',
  }),
  /** Paths of PEM files; absolute if they come from a configuration. */
  tls: row(types.plain<{ readonly [Part in TlsPart]?: string }>(), { keys: ['cluster.tls'], default: {} }),
  /** Whether certificates of nodes may be for other hosts. */
  tlsAnyHost: row(types.truth, { keys: ['cluster.tls.anyHost'], default: false }),
  /** How calls are tried. */
  ingress: row(types.plain<NonNullable<ClusterConfig['ingress']>>(), {
    keys: ['cluster.ingress'],
    default: {},
  }),
  /** When `serve` runs each profile for the cluster, unless its command line changes that. */
  schedules: row(types.plain<ScheduleTable>(), { keys: ['cluster.schedules'], default: {} }),
  select: row(types.texts, { keys: ['profile.select'], flag: 'select', default: [] }),
  skip: row(types.texts, { keys: ['profile.skip'], flag: 'skip', default: [] }),
  /** The services that are being released. In `pre-deploy`, findings that name only other services do not count. */
  services: row(types.texts, { keys: [], flag: 'service', default: [] }),
  /** Checks whose findings are shown but do not count. */
  advisory: row(types.texts, { keys: ['profile.advisory'], default: [] }),
  /** Whether to run checks that read a lot of data from every node. */
  costly: row(types.truth, { keys: ['profile.costly'], default: false }),
  policy: row(types.policy, { keys: ['profile.policy'], default: {} }),
  connectTimeoutMs: row(types.duration, {
    keys: ['connectTimeout'],
    flag: 'connect-timeout',
    default: 3_000,
  }),
  rpcTimeoutMs: row(types.duration, { keys: ['rpcTimeout'], flag: 'rpc-timeout', default: 13_000 }),
  /** Timeout for the whole run. */
  timeoutMs: row(types.duration, { keys: ['profile.timeout', 'timeout'], flag: 'timeout', default: 120_000 }),
  /** Maximum number of concurrent RPCs. */
  concurrency: row({ parse: asConcurrency }, { keys: ['concurrency'], flag: 'concurrency', default: 64 }),
  failOn: row(types.oneOf(failOnWords), {
    keys: ['profile.failOn', 'failOn'],
    flag: 'fail-on',
    default: 'high',
  }),
  failOnUnknown: row(types.oneOf(failOnUnknownWords), {
    keys: ['profile.failOnUnknown', 'failOnUnknown'],
    flag: 'fail-on-unknown',
    default: 'required',
  }),
  confirm: row(types.oneOf(confirmModes), {
    keys: ['profile.confirm', 'confirm'],
    flag: 'confirm',
    default: 'findings',
  }),
  /** How long to wait for a changing cluster to settle. */
  settleMs: row(types.wait, { keys: ['profile.settle', 'settle'], flag: 'settle', default: 30_000 }),
  /** The waiver file; null for the one next to the configuration, if it exists. */
  waivers: row(types.path, { keys: ['waivers'], flag: 'waivers', default: null }),
  /** The database of recorded runs; null for the one in the user's state folder. */
  history: row(types.database, { keys: ['history'], flag: 'history', default: null }),
  /** Capacity of the disk that contains the data of a node; null if unknown. */
  diskCapacityBytes: row(types.byteSize, { keys: ['cluster.diskCapacity', 'diskCapacity'], default: null }),
  etcdMaxRequestBytes: row(types.byteSize, {
    keys: ['cluster.etcdMaxRequestBytes', 'etcdMaxRequestBytes'],
    default: null,
  }),
  /** `FORMAT` or `FORMAT=FILE`; empty means the default of the command. */
  output: row(types.texts, { keys: ['output'], flag: 'output', default: [], isFlagVerbatim: true }),
  /** Plugins in loading order, built-in plugins first. */
  plugins: row(types.plain<readonly (string | Plugin)[]>(), { keys: ['plugins'], default: [] }),
  checks: row(types.checks, { keys: ['checks'], default: {} }),
  /** When the calls of a handler are an outage. */
  outageLimits: row(types.plain<readonly OutageLimit[]>(), { keys: ['outages'], default: [] }),
  /** What is kept of the errors of calls. */
  callErrors: row(types.oneOf(callErrorModes), { keys: ['callErrors'], default: 'text' }),
  /** Settings of collectors, by fact ID; their paths are absolute. */
  collectors: row(types.collectors, { keys: ['collectors'], default: {} }),
}
