import type { Subsystem } from '@restate-preflight/core'
import { exitCodes } from '../verdict.ts'

export const exitCodeByAnswer = {
  yes: exitCodes.passed,
  unknown: exitCodes.inconclusive,
  'not-now': exitCodes.waitDeadline,
  no: exitCodes.unsafe,
} as const

/** Something that prevents the step. */
export interface Blocker {
  /** `versions` for an upgrade that Restate does not support. */
  readonly subsystem: Subsystem | 'versions'
  readonly reason: string
  /** Number of affected partitions, logs or services. */
  readonly count: number
  /** IDs of affected partitions or logs, at most 10. */
  readonly examples: readonly string[]
}
