import type { Finding, Severity } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { WaiverState, WaiverUse } from '../waive/waiver-use.ts'

/** The waivers of a run and their state. */
export interface WaiversReport {
  /** The waiver file. */
  readonly file: string
  readonly entries: readonly WaiverReport[]
}

/** A waiver and its state in a run. */
export interface WaiverReport {
  readonly id: string
  readonly state: WaiverState
  /** Why it has this state. */
  readonly because: string
  /** Set if it is for another cluster, which may be this one under another address or fingerprint, and matches a finding. */
  readonly wouldCover?: true
  /** The check ID or glob. */
  readonly check: string
  /** The name, address or fingerprint of its cluster. Missing if it applies to all clusters. */
  readonly cluster?: string
  readonly reason: string
  readonly owner: string | null
  readonly ticket: string | null
  readonly severity: Severity | null
  readonly maxMagnitude: number | null
  readonly expiresAt: Instant
  /** IDs of the findings that do not count because of it. */
  readonly findings: readonly string[]
}

/** The waivers of a run, in the order of their file. */
export const waiversReport = (
  file: string,
  uses: readonly WaiverUse[],
  findings: readonly Finding[],
): WaiversReport => ({
  file,
  entries: uses.map(({ waiver, state, because, wouldCover }) => ({
    id: waiver.id,
    state,
    because,
    ...(wouldCover && { wouldCover }),
    check: waiver.check,
    ...(waiver.cluster !== null && { cluster: waiver.cluster }),
    reason: waiver.reason,
    owner: waiver.owner,
    ticket: waiver.ticket,
    severity: waiver.severity,
    maxMagnitude: waiver.maxMagnitude,
    expiresAt: waiver.expiresAt,
    findings: findings.filter((finding) => finding.waiver?.id === waiver.id).map(({ id }) => id),
  })),
})
