/**
 * The test kit for authors of checks: test cases, a cluster builder, recorded snapshots, unavailable facts, and tests for whole
 * plugins.
 * @packageDocumentation
 */
export { beforeFirstLeader } from './before-first-leader.ts'
export { cachedAt } from './cached-at.ts'
export type { Case, CheckTable, ExpectedFinding, FindingCase, Input, SkippedCase } from './check-table.ts'
export { testCheck, type TestRunner } from './check-tester.ts'
export * from './cluster-builder.ts'
export { withExternalMetadata } from './external-metadata.ts'
export { faultCatalogue, withFault, type Fault } from './fault-catalogue.ts'
export { faults } from './faults.ts'
export * from './pages.ts'
export { testPlugin, type AsyncTestRunner, type PluginTestOptions } from './plugin-tester.ts'
export { recorded } from './recorded.ts'
export { sampleClusters } from './sample-clusters.ts'
export { seeingDead } from './seeing-dead.ts'
export * from './service-builders.ts'
export { stability } from './stability.ts'
export { step } from './step.ts'
export { withLocalLogs } from './local-logs.ts'
export { type MeanTimes, memberReads, type MembersShape } from './member-reads.ts'
