/**
 * `defineConfig`, and the settings of a configuration file.
 * @packageDocumentation
 */

import type { CallErrorMode } from '../calls/error-codes.ts'
import type { Severity } from '../checks/finding.ts'
import type { Json } from '../model/index.ts'
import type { Plugin } from '../checks/plugin.ts'

/** `off`: no re-checks. `findings`: re-check until the verdict is certain. `all`: re-check each finding for its full settle time. */
export const confirmModes = ['off', 'findings', 'all'] as const
/** Which findings are re-checked before they count. */
export type ConfirmMode = (typeof confirmModes)[number]

/** Lowest severity that fails the gate. */
export type FailOn = Exclude<Severity, 'info'> | 'never'
/** Which unknown or failed checks make the result inconclusive. */
export type FailOnUnknown = 'required' | 'any' | 'never'

/** A duration with a unit, such as `500ms`, `3s`, `2m` or `1h`. */
export type Duration = string

/** A size such as `500GB`, `1.8TB` or `500GiB`, or a number of bytes. */
export type ByteSize = string | number

/** The settings of a YAML or JSON configuration file. All settings are optional. */
export interface ConfigFile {
  /** JSON schema for editors. Ignored by restate-preflight. */
  readonly $schema?: string
  /** Files with shared settings, which this file overrides: paths relative to this file, or files in installed packages. */
  readonly $import?: string | readonly string[]
  /** Clusters by name, for `--cluster`. */
  readonly clusters?: { readonly [name: string]: ClusterConfig }
  /** Cluster to use if neither an address nor a cluster is given. */
  readonly defaultCluster?: string
  /** Additional plugins: package names, or paths relative to this file. */
  readonly plugins?: readonly string[]
  /** Whether to load the built-in plugins. Default true. */
  readonly builtinPlugins?: boolean
  /** With `all`, custom checks block, and a required one needs a result even if the run does not reach what it reads. With `true`, those about services only warn in `pre-deploy`, `maintenance` and the profiles that extend them. With `false`, none runs there, and no gate asks those with `facts.step`. Default `all`. */
  readonly enforceCustomChecks?: boolean | 'all'
  /** Profiles by name. A profile with the name of a built-in profile extends it, unless `extends` names another. */
  readonly profiles?: { readonly [name: string]: ProfileConfig }
  /** Settings of checks by check ID: `off`, a severity, or an object. */
  readonly checks?: { readonly [checkId: string]: 'off' | Severity | CheckConfig }
  /** When calls count as an outage, by `Service/handler`, by `Service`, or `*` for all. With `off`, they never do. */
  readonly outages?: { readonly [handler: string]: 'off' | OutageConfig }
  /** What is kept of the errors of calls, which can contain payload: `text` for the first line, or `code` for only the code. */
  readonly callErrors?: CallErrorMode
  /** Settings of collectors by the ID of the fact that they collect. */
  readonly collectors?: { readonly [factId: string]: CollectorConfig }
  /** Connection timeout. */
  readonly connectTimeout?: Duration
  /** Timeout for each RPC. */
  readonly rpcTimeout?: Duration
  /** Timeout for the whole run. */
  readonly timeout?: Duration
  /** Maximum number of concurrent RPCs. */
  readonly concurrency?: number
  /** Lowest severity that fails the gate. */
  readonly failOn?: FailOn
  /** Which unknown checks make the result inconclusive. */
  readonly failOnUnknown?: FailOnUnknown
  /** Which findings to re-check before they affect the result. */
  readonly confirm?: ConfirmMode
  /** How long to wait for a changing cluster to settle. With 0, it is checked immediately. Default `30s`. */
  readonly settle?: Duration | 0
  /** Waiver file, relative to this file. Default: waivers.yaml next to this file, if it exists. */
  readonly waivers?: string
  /** The database of recorded runs, for `--record`. */
  readonly history?: HistoryConfig
  /** Capacity of the disk that contains the data of a node, for forecasts. Clusters can have their own. */
  readonly diskCapacity?: ByteSize
  /** If the metadata is in etcd: its `--max-request-bytes`. Without it, 1.5MiB is assumed. Clusters can have their own. */
  readonly etcdMaxRequestBytes?: ByteSize
  /** The settings of `serve`. */
  readonly serve?: ServeConfig
  /** Output formats of `check`: `FORMAT` or `FORMAT=FILE`. */
  readonly output?: readonly string[]
}

/** The settings of a JavaScript or TypeScript configuration file, where plugins can also be objects. */
export interface Config extends Omit<ConfigFile, 'plugins'> {
  /** Additional plugins: package names, paths relative to this file, or objects. */
  readonly plugins?: readonly (string | Plugin)[]
}

/** A named cluster. */
export interface ClusterConfig {
  /** Fabric addresses of one or more nodes. The other nodes are discovered. Required unless `namespace` or `adminUrl` is set. */
  readonly addresses?: readonly string[]
  /** The Kubernetes namespace of its pods. They are reached through port-forwards, or directly from another pod. */
  readonly namespace?: string
  /** The context of the kubeconfig for `namespace`. Default: the current one. */
  readonly kubeContext?: string
  /** URL of the Admin API, or `unix:PATH`. Default: it is found from the nodes. Without `addresses`, only services are examined. */
  readonly adminUrl?: string
  /** File with the bearer token for `adminUrl`, relative to this file. Default: the token in `RESTATE_AUTH_TOKEN`. */
  readonly adminTokenFile?: string
  /** Forward proxy for `adminUrl`: a URL, or `env` to follow `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Default: none. */
  readonly proxy?: string
  /**
   * Maps advertised addresses to addresses that this machine can reach, for example through a port-forward:
   * `{ "http://10.0.0.2:5122": "http://localhost:15122" }`.
   */
  readonly addressMap?: { readonly [advertised: string]: string }
  /** Whether to use only these addresses, without discovering the other nodes. Default false. */
  readonly singleAddress?: boolean
  /** Paths of PEM files, relative to this file. */
  readonly tls?: {
    readonly ca?: string
    readonly cert?: string
    readonly key?: string
    /** Whether certificates may be for other hosts, as with `tls.allowed-subject-names` in Restate. For the Admin API and the ingress, `ca` must have signed them directly. Default false. */
    readonly anyHost?: boolean
  }
  /** Settings of checks that override those under `checks` for this cluster. An option or a message that is not named here keeps its setting. */
  readonly checks?: { readonly [checkId: string]: 'off' | Severity | CheckConfig }
  /** How calls are tried. Default: through the ingress port of each node. */
  readonly ingress?: {
    /** An ingress to try in addition to those of the nodes, for example `https://restate.example.com`. */
    readonly url?: string
    /** A bearer token for a proxy at `url`, usually from a variable: `${INGRESS_TOKEN}`. It is not sent to the nodes. */
    readonly token?: string
    /** Whether to send probes. Without them, calls are not examined. Default true. */
    readonly probes?: boolean
  }
  /** Capacity of the disk that contains the data of a node. Default: the value for all clusters. */
  readonly diskCapacity?: ByteSize
  /** The `--max-request-bytes` of its etcd. Default: the value for all clusters. */
  readonly etcdMaxRequestBytes?: ByteSize
  /** If several `serve` processes share a database, only those with this `--label` check this cluster. Default: any of them. */
  readonly label?: string
  /** The profiles with which `serve` checks this cluster, and when. They override `serve.schedules` by profile, and `off` removes one. */
  readonly schedules?: { readonly [profile: string]: string }
}

/** The database of recorded runs. */
export interface HistoryConfig {
  /** Its file, relative to this file. Default: `restate-preflight/history.db` in `$XDG_STATE_HOME` or `~/.local/state`. */
  readonly file?: string
  /** A PostgreSQL database instead of the file, for example `postgres://preflight@db.example.com/preflight`. */
  readonly url?: string
}

/** The settings of `serve`. */
export interface ServeConfig {
  /** How often the profile `default` runs, unless `schedules` names it. Default `1m`. */
  readonly interval?: Duration
  /** The profiles with which each cluster is checked, and when: `{ audit: '0 3 * * *' }`. Without a time zone, a cron expression uses UTC. The profile `default` also runs, unless it is `off`. */
  readonly schedules?: { readonly [profile: string]: string }
  /** Address of the dashboard and the HTTP endpoints. Addresses other than loopback need a token or `tls.ca`. Default `127.0.0.1:9122`. */
  readonly listen?: string
  /** Address of the gRPC health service. It has the same access rules. Default: not served. */
  readonly grpc?: string
  /** File with the token that requests need, relative to this file. `RESTATE_PREFLIGHT_TOKEN` replaces it. */
  readonly tokenFile?: string
  /** PEM files for HTTPS, relative to this file. With `ca`, requests need a client certificate of this CA. */
  readonly tls?: { readonly ca?: string; readonly cert: string; readonly key: string }
  /** Webhooks that receive a message when an incident starts, changes or ends. */
  readonly alerts?: readonly AlertConfig[]
  /** The address of the dashboard for links in alerts. Default: the address that it listens on. */
  readonly url?: string
  /** A URL that is called with GET each time all clusters have been checked, so that another service notices if `serve` stops. */
  readonly heartbeat?: string
}

/** A webhook for alerts. */
export interface AlertConfig {
  /** Its URL. If it contains a secret, use an environment variable: `${SLACK_URL}`. */
  readonly url: string
  /** The format of the message: `json` with all details, `slack`, which Mattermost and others also support, or `alertmanager`. Default `json`. */
  readonly format?: AlertFormat
  /** HTTP headers of each message, for example `Authorization`. */
  readonly headers?: { readonly [name: string]: string }
  /** The names of the clusters whose alerts it receives. Default: all. */
  readonly clusters?: readonly string[]
  /** The lowest severity of the incidents that it receives. Default: all. */
  readonly minSeverity?: Severity
}

/** The formats of alerts. */
export const alertFormats = ['json', 'slack', 'alertmanager'] as const
/** A format of alerts. */
export type AlertFormat = (typeof alertFormats)[number]

/** A named set of settings. */
export interface ProfileConfig {
  /** Profile to inherit settings from. */
  readonly extends?: string
  /** Checks to run: IDs, globs, plugins or `tag:NAME`. If empty or not set, all checks run. */
  readonly select?: readonly string[]
  /** Checks to skip: IDs, globs, plugins or `tag:NAME`. */
  readonly skip?: readonly string[]
  /** Checks whose findings are shown but do not affect the result, and that are not required: IDs, globs, plugins or `tag:NAME`. A check still affects the result if it is selected on the command line, or if a profile that inherits this list selects or requires it. */
  readonly advisory?: readonly string[]
  /** Whether to run checks that read a lot of data from every node, such as its metrics. Default false. */
  readonly costly?: boolean
  /** Lowest severity that fails the gate. */
  readonly failOn?: FailOn
  /** Which unknown checks make the result inconclusive. */
  readonly failOnUnknown?: FailOnUnknown
  /** Which findings to re-check before they affect the result. */
  readonly confirm?: ConfirmMode
  /** How long to wait for a changing cluster to settle. With 0, it is checked immediately. Default `30s`. */
  readonly settle?: Duration | 0
  /** Timeout for the whole run. */
  readonly timeout?: Duration
  /** Additional rules of the gate. They override the inherited rules by key. */
  readonly policy?: PolicyConfig
}

/** Additional rules of a gate. All of them are optional. */
export interface PolicyConfig {
  /** Maximum number of findings with this severity or higher. */
  readonly maxFindings?: { readonly [S in Exclude<Severity, 'info'>]?: number }
  /** IDs or globs of checks that must not be unknown. The list replaces an inherited list. */
  readonly requiredChecks?: readonly string[]
  /** Minimum share of the applicable checks that could run, from 0 to 1. */
  readonly minCoverage?: number
  /** Maximum age of a saved snapshot or report. Default: one hour in `gate`, and none in `check`. */
  readonly maxAge?: Duration
  /** Whether a run of `serve` or with `--record` is inconclusive if it cannot read the history, or cannot be recorded. In `maintenance`, it also applies to the comparison before a restart, and `true` also demands a run of the cluster. Default: set in `audit`, `maintenance` and the profiles that extend them. */
  readonly requireHistory?: boolean
}

/** Settings of one check. */
export interface CheckConfig {
  /** Replaces the default severity of the check. If it is at least that default, it also raises all milder findings, including notes. Other findings with a severity of their own keep it. */
  readonly severity?: Severity
  /** Severities by message ID, such as `{ no-destination: high }`. They apply to every finding with that message. A custom check without messages has the ID `reported`. */
  readonly messages?: { readonly [id: string]: Severity }
  /** Whether the result is inconclusive if the check is unknown. With `true`, its findings also affect the result where the profile lists it as `advisory`, and in `maintenance`. With `false`, a custom check about services also only warns in `pre-deploy`. Default: set by the check. */
  readonly required?: boolean
  /** Options that the check declares. */
  readonly options?: { readonly [name: string]: Json }
}

/** When the calls of a handler count as an outage. */
export interface OutageConfig {
  /** How long its calls must fail or stand still. Default `10s`. */
  readonly after?: Duration
  /** How many calls must, from 1 to 20. Default 3. It takes more if the handler has often failed before. */
  readonly calls?: number
  /** Status codes of errors that are intended, such as `[404, 409]`. Calls that end with them count as answered. */
  readonly codes?: readonly number[]
  /** The share of calls that may fail or be late, such as `5%`. Default: the usual share of the handler. */
  readonly failing?: string
  /** How long a call may take, with its retries and waits. Default: three times the usual duration, and at least 2 s more. */
  readonly duration?: Duration
}

/** Settings of one collector. Its plugin receives the options, but not the content of the `tls` files. */
export interface CollectorConfig {
  /** Options that the collector declares. */
  readonly options?: { readonly [name: string]: Json }
  /** PEM files for TLS connections of the collector, relative to this file: trusted CAs, client certificate and private key. */
  readonly tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string }
}

/** Settings in a file with `$import`. Each value can be `{ $replace: VALUE }`, so that it is not merged with the imported value. */
export type Replaceable<Settings> = Settings extends readonly unknown[]
  ? Settings
  : { readonly [Key in keyof Settings]: Replaceable<Settings[Key]> | { readonly $replace: Settings[Key] } }

/** Adds types to a configuration in a JavaScript or TypeScript file. Returns the configuration unchanged. */
export function defineConfig(config: Replaceable<Config> & Required<Pick<Config, '$import'>>): Config
/** Adds types to a configuration without imports. Returns the configuration unchanged. */
export function defineConfig(config: Config): Config
export function defineConfig(config: object): Config {
  return config
}
