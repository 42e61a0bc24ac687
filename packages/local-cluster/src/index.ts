export { selectedDriver } from './driver.ts'
export { startClusterAnywhere } from './start-anywhere.ts'
export { startCluster } from './start-cluster.ts'
export type {
  LocalCluster,
  LocalNode,
  NodeOptions,
  NodeRole,
  LocalClusterOptions,
  ProvisionOptions,
  StartOptions,
  DriverName,
} from './types.ts'
export { defaultVersion, serverVersions, type RunnableVersion, type ServerVersion } from './versions.ts'
export { createAuthority, type CertificateOptions } from './certificates.ts'
export { findFreePorts } from './free-ports.ts'
export { availableVersions, lacksServer, restateBinary, restatectlBinary, serverBinary } from './binaries.ts'
export type { StoredValue } from './types.ts'
export { keepEvidence } from './evidence.ts'
export { getMetadata } from './raw-metadata.ts'
export { failed } from './restatectl.ts'
export { whyNoContainers } from './containers/engine.ts'
export { buildServerImage } from './containers/image.ts'
export { mountDisk, type Disk } from './small-disk.ts'
export { serveRestarts, type RestartService } from './restart-service.ts'
export {
  developerAt,
  serveEndpoint,
  serveServices,
  type Developer,
  type Place,
  type ServiceEndpoint,
} from './services.ts'
export { type Postgres, startPostgres, whyNoPostgres } from './postgres.ts'
export { startServiceContainer } from './containers/service-container.ts'
export { skippedFor } from './skip.ts'
