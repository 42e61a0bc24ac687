import type { Gateway, LargeValues, Passage } from '@restate-preflight/core/host'
import type { Address, AddressMap } from './address.ts'
import type { TlsMaterial } from './tls.ts'

/** How to connect to a cluster. Times are in milliseconds. */
export interface ClusterOptions {
  /** Other nodes are discovered. Without an address and a gateway, only `admin` is read. */
  readonly addresses: readonly Address[]
  /** Maps advertised addresses to addresses that this machine can reach. Default: none. */
  readonly addressMap?: AddressMap
  /** Finds and reaches nodes in another network. It is closed with the cluster. `addressMap` has priority. Default: none. */
  readonly gateway?: Gateway<AbortSignal> | undefined
  /** Returns the Admin API for each collection, so that renewed files are used. Default: that of a node, without a token. */
  readonly admin?: (() => Promise<AdminEndpoint>) | undefined
  /** How calls are tried. Default: through the ingress port of each node. */
  readonly ingress?: IngressOptions
  /** Ask only the given addresses. Default: false. */
  readonly singleAddress?: boolean
  /** For https addresses. A function is called for each new connection, so that renewed files are used. */
  readonly tls?: TlsMaterial | (() => Promise<TlsMaterial>)
  /** Timeout for the connection, including HTTP/2. Default: 3000. */
  readonly connectTimeoutMs?: number
  /** Timeout for an RPC, including the connection. Default: 13000, as in restatectl. */
  readonly rpcTimeoutMs?: number
  /**
   * Opens the first connection to each node while its address is still being tested, which saves two round trips. A node that does not answer
   * can then keep the process alive, so the caller must exit explicitly. Default: false.
   */
  readonly connectsEarly?: boolean
  /** Maximum number of concurrent calls. Default: 64. */
  readonly concurrency?: number
  /** The clock for timestamps. Default: the system clock. */
  readonly now?: () => Date
  /** Waits until the time is over or the signal fires. Default: uses the system clock. */
  readonly sleep?: (ms: number, signal: AbortSignal) => Promise<void>
}

/** Options for the probes that try the path of a call. */
export interface IngressOptions {
  /** An ingress to try in addition to those of the nodes, for example behind a load balancer. */
  readonly url?: URL | undefined
  /** A bearer token. It is sent only to `url`. */
  readonly token?: string | undefined
  /** Whether to send probes. Default: true. */
  readonly probes?: boolean | undefined
  /** Timeout for the connection of a probe, and for its answer. Default: at least 1500, and 3000. */
  readonly timeoutMs?: number | undefined
  /** For how long further probes may tell a rate limit from a proxy that refuses at random. Default: until they have. */
  readonly confirmMs?: number | undefined
}

/** Options of a collection. */
export interface CollectOptions {
  /** Fact IDs; undefined reads all facts except expensive ones, and those of services only with `admin`. The basic facts of every snapshot are always read. */
  readonly needs?: ReadonlySet<string> | undefined
  /** Keys of nodes that did not answer before. They are not contacted, and their facts are unavailable with the previous error. */
  readonly skip?: ReadonlySet<string> | undefined
  /** Do not read the epochs of partitions, even if `needs` includes stored metadata. Default: false. */
  readonly withoutEpochs?: boolean | undefined
  /**
   * Which calls to read if Restate stores many. `all`: never a sample. `if-few`: none, and their facts are unavailable. `none`: `needs` has no
   * such fact, and no query has to show that the partitions answer. Default: a sample, where the server can provide one.
   */
  readonly calls?: 'all' | 'if-few' | 'none' | undefined
  /** Count the ended calls only of these services, at least one. Their calls can wait for any open call, so all of those are read. Default: all. */
  readonly services?: readonly string[] | undefined
  /** A release under test. The groups of calls are split at its time and at `splits`, a sample favors its services, and failed steps are looked up. */
  readonly release?:
    | { readonly since: string; readonly services: readonly string[]; readonly splits?: readonly string[] }
    | undefined
  /** Keeps large metadata values, so that a later collection with the same map only asks for their versions. Default: none are kept. */
  readonly largeValues?: LargeValues | undefined
  /** Ends the collection immediately. The snapshot then contains the data that was read so far. */
  readonly signal?: AbortSignal
}

/**
 * How long to wait for a connection to another port of a node, which a firewall often drops. TCP repeats a lost packet after a second. The node
 * has answered within the connection timeout, which takes two round trips, so half of it is enough for a distant host.
 */
export const closedAfterMs = ({ connectTimeoutMs = 0 }: ClusterOptions): number =>
  Math.max(1_500, Math.ceil(connectTimeoutMs / 2))

/** The proxies for `http` and `https` URLs, and the hosts that need none. Each can be empty. The URLs can contain credentials. */
export interface Proxies {
  readonly httpProxy: string
  readonly httpsProxy: string
  readonly noProxy: string
}

/** Where an Admin API is, and how to connect to it. */
export interface AdminEndpoint {
  /** As `parseAdminUrl` returns it. */
  readonly url: string
  /** A Unix socket to connect to instead of the host in the URL. */
  readonly socketPath?: string | undefined
  /** Where to connect instead of the host in the URL. */
  readonly passage?: Passage<AbortSignal> | undefined
  /** The forward proxies for `url`. With null, a failed connection suggests them. */
  readonly proxies?: Proxies | null | undefined
  /** Sent as a bearer token, only to `url`. */
  readonly token?: string | undefined
  /** What to do if the token is not accepted, instead of the usual advice. */
  readonly tokenFix?: string | undefined
  /** User name and password in Base64. Sent if there is no token. */
  readonly basicAuth?: string | undefined
  readonly tls?: TlsMaterial | undefined
  /** Default: 3000. */
  readonly connectTimeoutMs?: number | undefined
  /** Timeout for each request, including the connection. Default: 13000. */
  readonly timeoutMs?: number | undefined
}
