/**
 * The reads of `calls`, `can-i register` and `can-i remove deployment`. They have their own entry point, which plugins do not get.
 * @packageDocumentation
 */
export { parseProxy } from '../http/proxy.ts'
export { readBothManifests } from './both-manifests.ts'
export { openCallReader } from './call-reader.ts'
export { type Candidate, parseDeploymentAddress } from './candidate.ts'
export { parseManifest, type UncheckedManifest } from './manifest.ts'
export { predictOptions } from './planned-options.ts'
export type { ManifestSource } from './registration.ts'
export { throughTunnel } from './tunnel.ts'
export {
  findAdminEndpoint,
  type AdminOptions,
  type DeploymentReads,
  withDeploymentFacts,
} from './with-deployment-facts.ts'
