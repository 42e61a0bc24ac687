/**
 * What would stop working if nodes stopped.
 * @packageDocumentation
 */
export * from './component.ts'
export { type BrokenConnection, brokenConnections } from './connections.ts'
export { componentsOf } from './components.ts'
export * from './largest-sets.ts'
export { segmentAfter } from './next-segment.ts'
export { type ClusterParts, partsOf } from './parts-of.ts'
export { beforeStep } from './partitions.ts'
export { isHidden } from './readiness.ts'
export { remediesFor, spareLogServer, unfreezeElections } from './remedies.ts'
export { destinationOf } from './partition-snapshots.ts'
export * from './tolerance.ts'
export * from './without.ts'
