import { maxJsonBytesPerCharacter, measureJson } from '@restate-preflight/core/host'

const mebibyte = 2 ** 20

/**
 * Whether one input may take this much memory. Node.js aborts a process whose heap is full, and sizes the heap by the memory of the
 * machine or container.
 */
export const fitsInMemory = (bytes: number): boolean =>
  bytes <= alwaysAllowed || bytes <= findMemoryAllowance()

const alwaysAllowed = 16 * mebibyte

/** The memory in bytes that one input may take. */
export const findMemoryAllowance = (): number =>
  (allowedBytes ??= Math.max(alwaysAllowed, Math.floor(heapLimit() * 0.75) - 112 * mebibyte))

let allowedBytes: number | undefined

/** Most runs do not need to load this module. */
const heapLimit = (): number => process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit

/** Whether a JSON text can be parsed. It is only measured if the worst text of its length would not fit. */
export const jsonFitsInMemory = (text: string): boolean =>
  fitsInMemory(maxJsonBytesPerCharacter * text.length) || fitsInMemory(measureJson(text).memoryBytes)

/** Follows "is", for an input that does not fit. */
export const tooLargeForMemory = 'too large for the memory of this process'
