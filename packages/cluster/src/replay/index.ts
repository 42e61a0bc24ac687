/**
 * Reads the journals of open calls, and sends them to a copy of their service. It has its own entry point, which plugins do not get.
 * @packageDocumentation
 */
export { decodeError } from './answer.ts'
export { controlTypes, framesIn } from './frames.ts'
export { type OpenReplayer, openReplayer } from './replayer.ts'
