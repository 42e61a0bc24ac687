/** Reads and changes waiver files. A separate entry point, because it loads a YAML parser. */
export { withoutWaivers, withWaivers } from './edit-waivers.ts'
export { readWaivers, readWaiverSet } from './read-waivers.ts'
