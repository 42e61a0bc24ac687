import type { Letter } from './grade.ts'

/** The result of the checks of one plugin. */
export interface PluginReport {
  readonly name: string
  /** The highest severity of its findings that are not waived: A none, B low, C medium, D high, F critical. Null if `reason` is set. */
  readonly grade: Letter | null
  /** Why it has no grade; null if it has one. */
  readonly reason: string | null
  /** IDs of the nodes that the grade leaves out, because a finding explains why they were not read. */
  readonly unreadNodes?: readonly string[]
  /** Set if the profile shows the findings of all its checks without counting them. */
  readonly advisory?: true
  /** Its checks by result. Each check is counted once. */
  readonly counts: CheckCounts
}

/** Numbers of checks. A check has the first result that applies to it. */
export interface CheckCounts {
  /** The highest severity of its counted findings is critical. */
  readonly critical: number
  readonly high: number
  readonly medium: number
  readonly low: number
  /** It failed, or could not run for some targets. */
  readonly unknown: number
  /** It was not selected, or does not apply. */
  readonly skipped: number
  /** It has a finding that the profile shows without counting it. */
  readonly advisory: number
  /** It has a finding that a waiver covers. */
  readonly waived: number
  /** It has a finding that another finding causes. */
  readonly consequence: number
  /** It had a finding that was gone on the re-check. */
  readonly transient: number
  /** It has an info finding. */
  readonly note: number
  readonly passed: number
}

/** The result under which a check is counted. */
export type CheckResult = keyof CheckCounts
