/**
 * Reads live Restate clusters and never writes to them: takes addresses and returns a snapshot of facts. The only package with
 * network access.
 * @packageDocumentation
 */
export { parseAddress, parseAddresses, parseAddressMap } from './address.ts'
export { openAdminClient, type AdminClient } from './admin/admin-client.ts'
export { parseAdminUrl, parseToken, readTokenFile } from './admin/admin-url.ts'
export type { ReaderNode, MetadataReader } from './metadata/metadata-reader.ts'
export { contentOf } from './metadata/content.ts'
export type { MetadataRead } from './metadata/read.ts'
export { openCluster, type Cluster } from './open-cluster.ts'
export type { AdminEndpoint, ClusterOptions, Proxies } from './options.ts'
/** The structure of stored metadata values, for tools that display it. */
export { codecName, decodeMetadataValue, envelopeFields, toRestatectlJson } from '@restate-preflight/wire'
export { readTlsFiles, type TlsMaterial } from './tls.ts'
