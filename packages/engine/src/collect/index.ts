/** Collects custom facts. Loaded only by runs that need one. */
export type { OpenClient } from './collect-own.ts'
export { withOwnFacts } from './own-facts.ts'
export { everyRunReads } from '../source.ts'
