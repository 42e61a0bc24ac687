import type { ClusterPlan, NodePlan } from './plan.ts'
import type { FabricTls } from './types.ts'
import type { RunnableVersion } from './versions.ts'

/** The addresses of the servers of a node: `host:port` to listen on, and the advertised address. */
export interface NodeSockets {
  readonly fabric: string
  readonly ingress: string
  readonly admin: string
  /** Its fabric address, as seen by the other nodes. */
  readonly address: string
}

/** The environment of a server. Only PATH is inherited, so that a proxy or RESTATE_* variables have no effect. */
export function serverEnvironment(
  plan: ClusterPlan,
  node: NodePlan,
  sockets: NodeSockets,
  metadataAddresses: readonly string[],
  dataDir: string,
): Readonly<Record<string, string>> {
  return {
    PATH: process.env['PATH'] ?? '/usr/bin:/bin',
    DO_NOT_TRACK: '1',
    RESTATE_DISABLE_TELEMETRY: 'true',
    // Restate 1.6 looks for a newer release at each start, and has no setting against it.
    HTTPS_PROXY: 'http://127.0.0.1:1',
    RESTATE_LOG_DISABLE_ANSI_CODES: 'true',
    // The default takes gigabytes per node. This is the minimum with which the server works well.
    RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '256MB',
    // Otherwise, the first node would provision a cluster on its own.
    RESTATE_AUTO_PROVISION: 'false',
    RESTATE_CLUSTER_NAME: plan.clusterName,
    RESTATE_NODE_NAME: node.name,
    RESTATE_BASE_DIR: dataDir,
    // Killed servers leave folders there.
    TMPDIR: dataDir,
    RESTATE_BIND_ADDRESS: sockets.fabric,
    RESTATE_ADVERTISED_ADDRESS: node.advertisedAddress ?? sockets.address,
    RESTATE_INGRESS__BIND_ADDRESS: sockets.ingress,
    RESTATE_ADMIN__BIND_ADDRESS: sockets.admin,
    RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify(node.metadataAddresses ?? metadataAddresses),
    ...(plan.tls && tlsEnvironment(plan.tls)),
    ...(node.roles && { RESTATE_ROLES: JSON.stringify(node.roles) }),
    ...plan.env,
    ...node.env,
  }
}

export const listServerFlags = (version: RunnableVersion): readonly string[] =>
  ['1.3.2', '1.5.3'].includes(version) ? [] : ['--no-logo']

const tlsEnvironment = ({
  mode = 'require',
  ca,
  cert,
  key,
}: FabricTls): Readonly<Record<string, string>> => ({
  RESTATE_TLS__MODE: mode,
  RESTATE_TLS__CA_FILES: JSON.stringify([ca]),
  RESTATE_TLS__CERT_FILE: cert,
  RESTATE_TLS__KEY_FILE: key,
  RESTATE_TLS__REQUIRE_CLIENT_AUTH: String(mode === 'require'),
  RESTATE_TLS__ALLOWED_SUBJECT_NAMES: '["*"]',
  RESTATE_TLS__REFRESH_INTERVAL: '1s',
})

/** The addresses of the metadata servers, for nodes without their own setting. */
export function defaultMetadataAddresses(plan: ClusterPlan, addresses: readonly string[]): readonly string[] {
  return addresses.filter((_, index) => hasRole(plan.nodes[index], 'metadata-server'))
}

function hasRole(node: NodePlan | undefined, role: 'metadata-server'): boolean {
  return node !== undefined && (node.roles === undefined || node.roles.includes(role))
}
