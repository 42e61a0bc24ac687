/**
 * Simulated calls for this repository's tests and proofs of the judge. It may change in any release.
 * @packageDocumentation
 */
export { type Behavior, type Call, groupsAt } from './groups.ts'
export { at, first, readAt, released, type Scene, second } from './scene.ts'
export { randomWorkload, type Workload } from './workload.ts'
