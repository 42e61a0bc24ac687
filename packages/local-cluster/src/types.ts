import type { RunnableVersion } from './versions.ts'

/** How to run the servers: as child processes on 127.0.0.1, or as Docker containers in a separate network. */
export type DriverName = 'processes' | 'containers'

export type NodeRole = 'admin' | 'worker' | 'log-server' | 'metadata-server' | 'http-ingress'

export interface NodeOptions {
  /** Unique in the cluster; default n1, n2, … by position. The ID of n2 can differ from N2: see `nodeIds()`. */
  readonly name?: string
  readonly version?: RunnableVersion
  /** Default: all roles. */
  readonly roles?: readonly NodeRole[]
  /** Additional RESTATE_* settings. They override the defaults. */
  readonly env?: Readonly<Record<string, string>>
  /** Default: the addresses of all nodes with the metadata-server role. With an unreachable address, the node becomes an orphan. */
  readonly metadataAddresses?: readonly string[]
  /**
   * The host in its address: `127.0.0.1` (default), `[::1]`, or a name that leads to 127.0.0.1. With `unix`, its address is the socket in
   * its data directory (processes driver only).
   */
  readonly host?: string
  /** The group ID of its process, for example to filter its packets (processes driver only, requires root). */
  readonly gid?: number
  /** The address that the node advertises. Default: its actual address. */
  readonly advertisedAddress?: string
  /** Prepared with the others, so its address is known, but only started by `node.start()`. */
  readonly deferred?: boolean
}

/**
 * TLS on the fabric ports, with client certificates. All nodes, restatectl and this process use the same files, in PEM format. The nodes
 * read the files again every second.
 */
export interface FabricTls {
  /** `require` only accepts TLS, and only from clients with a certificate. `prefer` also accepts plaintext. Default `require`. */
  readonly mode?: 'prefer' | 'require'
  readonly ca: string
  readonly cert: string
  readonly key: string
}

export interface LocalClusterOptions {
  /** Default: the variable `PREFLIGHT_DRIVER`, or else processes. Name a driver only if the test needs it. */
  readonly driver?: DriverName
  /** The number of nodes, or the options of each one. Default 3. */
  readonly nodes?: number | readonly NodeOptions[]
  /** For nodes without a version. Default 1.8.1. */
  readonly version?: RunnableVersion
  /** Default: a random name, so that clusters on the same machine cannot be confused. */
  readonly clusterName?: string
  /** Settings for all nodes. The settings of a node override them. */
  readonly env?: Readonly<Record<string, string>>
  /** Default: plaintext. Since Restate 1.7.3 (processes driver only). */
  readonly tls?: FabricTls
  /** Stops the cluster when aborted, even while it is starting. */
  readonly signal?: AbortSignal
  /** The parent of the cluster's temporary directory. Default: the one of the system. */
  readonly baseDir?: string
  /** Whether to keep data and logs after the cluster has stopped. Default false. Logs of containers are always removed with them. */
  readonly keep?: boolean
  /** Timeout until all nodes answer /health. Default 60 s. */
  readonly startTimeoutMs?: number
}

export interface ProvisionOptions {
  /** The name of the node to provision. Default: the first running one. */
  readonly node?: string
  /** Number of copies of each log record, or their distribution, such as `{zone: 2}`. Default 2, or 1 with one node. */
  readonly logReplication?: number | string
  /** Number of copies of each partition, or their distribution. Default 2, or 1 with one node. */
  readonly partitionReplication?: number | string
  /** Default 4. */
  readonly partitions?: number
  /** Default 60 s. */
  readonly timeoutMs?: number
}

export interface ServingOptions {
  /** Default 2 minutes. */
  readonly timeoutMs?: number
  /**
   * Whether to wait until the leaders have taken over their logs and nothing changes, which takes about 20 s after provisioning.
   * Otherwise, only waits until all partitions have a leader, which takes about 9 s. Default true.
   */
  readonly settled?: boolean
  /** How long nothing may change until the cluster counts as settled. Default 3 s. */
  readonly stableForMs?: number
  /** The names of the nodes that must be alive. Default: all running nodes that are not paused. */
  readonly nodes?: readonly string[]
}

/** See `whileNothingMoves`. */
export interface StillOptions {
  /** Default 2 minutes. */
  readonly timeoutMs?: number
  /** Whether leaders must have taken over their logs, which can take some 10 s more. Default true. */
  readonly settled?: boolean
}

export interface RestatectlOptions {
  /** Timeout for the whole command. Default 60 s. */
  readonly timeoutMs?: number
  /** The name of the node to contact first. Default: all running nodes that are not paused. */
  readonly node?: string
}

export interface RestatectlResult {
  readonly exitCode: number | undefined
  readonly stdout: string
  readonly stderr: string
  readonly timedOut: boolean
  readonly durationMs: number
}

/** `restatectl config set`. Only the given settings are changed. */
export interface ClusterSettings {
  readonly logReplication?: number
  readonly partitionReplication?: number
}

/** The stored bytes of a metadata value: the version of the envelope, and the codec byte with the data. */
export interface StoredValue {
  readonly version: number
  readonly bytes: Uint8Array
}

export interface StartOptions {
  /** Timeout until /health answers. Default: the one of the cluster. */
  readonly timeoutMs?: number
  /** The new version, for an upgrade or downgrade. */
  readonly version?: RunnableVersion
  /** RESTATE_* settings for this start only, for example a wrong address. */
  readonly env?: Readonly<Record<string, string>>
  /** Whether to use the `env` of the last start again. Default false. */
  readonly keepsEnv?: boolean
}

export interface LocalNode {
  readonly name: string
  /** The version of the last or next start. */
  readonly version: RunnableVersion
  /** The actual fabric address, e.g. http://127.0.0.1:21234, without a trailing slash. */
  readonly address: string
  readonly adminUrl: string
  readonly ingressUrl: string
  /** The IP address at which the node reaches this machine. Services of a test listen there. */
  readonly hostAddress: string
  /** The process ID of the running server on this machine. */
  readonly pid: number | undefined
  /** The container of the last start (containers driver). */
  readonly containerId: string | undefined
  /** The data of the server on this machine. Change it only while the node is stopped. */
  readonly dataDir: string
  /** Whether the process exists, even if it is paused. */
  readonly running: boolean
  readonly paused: boolean
  /** Starts the node again with the same data and ports. Resolves when /health answers. */
  start(options?: StartOptions): Promise<void>
  /** Sends SIGKILL, and resolves when the process has exited. */
  kill(): Promise<void>
  /** Sends SIGTERM. Throws if the process does not exit within the timeout (default 60 s). */
  stopGracefully(options?: { readonly timeoutMs?: number }): Promise<void>
  /** Waits until the server exits on its own. Throws if it is still running after the timeout (default 60 s). */
  untilGone(options?: { readonly timeoutMs?: number }): Promise<void>
  /** Sends SIGSTOP or freezes the container. The node then accepts connections, but does not answer. */
  pause(): Promise<void>
  resume(): Promise<void>
  /**
   * Disconnects the node from all others, but not from this process (containers driver only, requires root; the processes driver
   * throws).
   */
  isolate(): Promise<void>
  rejoin(): Promise<void>
  /** The output to stdout and stderr of all its runs. Restate does not flush its log when it exits, so the last lines can be missing. */
  logs(): Promise<string>
}

export interface LocalCluster extends AsyncDisposable {
  readonly driver: DriverName
  readonly name: string
  readonly nodes: readonly LocalNode[]
  /** Fabric addresses of all nodes, in order, reachable from this process. */
  readonly addresses: readonly string[]
  /** The IP address at which the nodes reach this machine. Services of a test listen there. */
  readonly hostAddress: string
  /** Throws if the node does not exist. */
  node(name: string): LocalNode
  /** Provisions the cluster through one node, and verifies the result. */
  provision(options?: ProvisionOptions): Promise<void>
  /**
   * Waits until the nodes are alive, every partition has one leader and a log, and (by default) nothing changes. The first wait also gives
   * each log all of its log servers.
   */
  waitUntilServing(options?: ServingOptions): Promise<void>
  /**
   * Repeats `see` until nothing has changed during a run, and returns its result: the tables of the cluster are the same before and
   * after it, and (by default) leaders have taken over their logs. Throws after the timeout.
   */
  whileNothingMoves<T>(see: () => Promise<T>, options?: StillOptions): Promise<T>
  /** Node name → node ID, e.g. n2 → N3. Requires a provisioned cluster. */
  nodeIds(): Promise<ReadonlyMap<string, string>>
  /**
   * Removes a node as described in the documentation of Restate: drains its worker, makes its log server read-only, and removes it
   * from the metadata store and nodes_config. Throws if restatectl rejects a step. Its process keeps running.
   */
  removeNode(name: string, options?: { readonly timeoutMs?: number }): Promise<void>
  /** Runs restatectl on this cluster. Never throws because of the exit code. Note that restatectl returns 0 for many failures. */
  restatectl(args: readonly string[], options?: RestatectlOptions): Promise<RestatectlResult>
  /** The rows of a SQL query on the tables of the cluster. Throws if the query fails. */
  sql(query: string, options?: RestatectlOptions): Promise<readonly Readonly<Record<string, unknown>>[]>
  /** Damages the cluster on purpose: applies an RFC 6902 patch (JSON text) to a metadata value. Throws if it is rejected. */
  patchMetadata(key: string, jsonPatch: string, options?: RestatectlOptions): Promise<void>
  /** The stored bytes of a metadata value; undefined if the key does not exist. */
  getMetadata(key: string): Promise<StoredValue | undefined>
  /** Damages the cluster on purpose: writes any bytes with any version, even if restatectl would reject them. */
  putMetadata(key: string, value: StoredValue): Promise<void>
  /** Damages the cluster on purpose: deletes a key. */
  deleteMetadata(key: string): Promise<void>
  configure(settings: ClusterSettings, options?: RestatectlOptions): Promise<void>
  /** Stops all servers and removes everything that the cluster created. Idempotent. */
  stop(): Promise<void>
}
