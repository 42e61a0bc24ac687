import type { ReportSchemaVersion } from '../report/report.ts'
import { propertyText } from '@restate-preflight/core/host'
import type { NameOf } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'

/** What a difference is about, in the order of the report. */
export const differenceAreas = [
  'setting',
  'cluster',
  'node',
  'partition',
  'log',
  'metadata-key',
  'check',
  'finding',
] as const
/** What a difference is about; the order of `differenceAreas` is that of the report. */
export type DifferenceArea = (typeof differenceAreas)[number]

/** One difference. */
export interface Difference {
  readonly area: DifferenceArea
  /** `cluster`, `N3`, a partition, a log, a metadata key, a check ID or the fingerprint of a finding. */
  readonly id: string
  /** The property, for example `state`, `storage state` or `segment 3`; for a finding, its title. */
  readonly what: string
  /** The earlier value, as human-readable text. Null if it did not exist. */
  readonly before: string | null
  /** The later value. Null if it no longer exists. */
  readonly after: string | null
}

/** One of the two compared states. */
export interface ComparedSide {
  /** A description for people. */
  readonly name: string
  readonly kind: 'report' | 'snapshot' | 'cluster'
  readonly takenAt: Instant
  readonly cluster: { readonly name: string | null; readonly fingerprint: string | null }
  readonly verdict: string
}

/** The differences between two reports, snapshots or clusters. Within a major version, fields are only added. */
export interface DiffReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly before: ComparedSide
  readonly after: ComparedSide
  /** Compared by fingerprint; null if a fingerprint is unknown. */
  readonly sameCluster: boolean | null
  /** The nodes of both sides with their latest names; empty if the names cannot be compared. */
  readonly nodes: readonly { readonly id: string; readonly name: string | null; readonly address: string }[]
  /** At most 1000. */
  readonly differences: readonly Difference[]
  /** Number of differences that are not listed. */
  readonly omitted: number
  /** What was not compared, and why. */
  readonly notCompared: readonly string[]
}

/** `n1 (N3): state serving → unreachable`; for a finding `new: Node is down: N3 (high)`. */
export const differenceText = (difference: Difference, nameOf: NameOf): string => {
  const { area, id, what, before, after } = difference
  if (area === 'finding') return findingText(difference)
  return propertyText({ kind: area, id }, [what, before, after], nameOf)
}

const findingText = ({ what, before, after }: Difference): string => {
  if (before === null) return `new: ${what} (${after})`
  if (after === null) return `gone: ${what} (was ${before})`
  return `changed: ${what} (${before} → ${after})`
}
