/**
 * The test kit for authors of checks: test cases, a cluster builder, recorded snapshots, unavailable facts, and tests for whole
 * plugins.
 * @packageDocumentation
 */
export { beforeFirstLeader } from './before-first-leader.ts'
export { cachedAt } from './cached-at.ts'
export type { Case, CheckTable, ExpectedFinding, FindingCase, Input, SkippedCase } from './check-table.ts'
export * from './cluster-builder.ts'
export { withExternalMetadata } from './external-metadata.ts'
export { faults } from './faults.ts'
export { pageProblems } from './pages.ts'
export type { PluginTestOptions } from './plugin-tester.ts'
export { recorded } from './recorded.ts'
export { seeingDead } from './seeing-dead.ts'
export * from './service-builders.ts'
export { step } from './step.ts'
export { withLocalLogs } from './local-logs.ts'
export { type MeanTimes, memberReads, type MembersShape } from './member-reads.ts'
