/** What the tests and tools of this repository use, and the package does not export. */
export * from './pages.ts'
export { sampleClusters } from './sample-clusters.ts'
export { encodeMetadataValue } from './simulation/answers/metadata-values.ts'
