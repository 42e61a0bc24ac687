import type { ChangeKind } from '../change.ts'
import type { ReportSchemaVersion } from '../../report/report.ts'
import type { Action, ErrorRecord } from '@restate-preflight/core'
import type { Instant, Json } from '@restate-preflight/core/model'
import type {
  MetadataNode,
  MetadataReading,
  MetadataSummary,
  MetadataChange,
} from '@restate-preflight/core/host'
import type { VersionRow } from './versions.ts'

/** The output of `metadata get`. */
export interface MetadataGetReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly reading: MetadataReading
  /** Null if the key does not exist or could not be read. `error` has the reason. */
  readonly summary: MetadataSummary | null
  readonly redacted: boolean
  /** The body as stored, or with `--from` as checks see it; 64-bit numbers beyond 2⁵³ are decimal strings. Null if it is compressed. */
  readonly value: Json
  /** The first bytes of a value that cannot be decoded, as lines of a hex dump. Empty if the key may contain secrets. */
  readonly dump: readonly string[]
  readonly error: ErrorRecord | null
}

/** A key in `metadata list`: its source, and a summary of its value or the reason why there is none. */
export interface MetadataListRow {
  readonly reading: MetadataReading
  readonly summary: MetadataSummary | null
  readonly error: ErrorRecord | null
}

/** The output of `metadata list`. */
export interface MetadataListReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly keys: readonly MetadataListRow[]
  /** Why epoch keys are missing; set if the partition table could not be read. */
  readonly withoutEpochs: string | null
  /** Set while the cluster has no metadata yet: its state, and what to do. */
  readonly beforeProvisioning?: { readonly because: string; readonly nextSteps: readonly Action[] }
  readonly rpcs: number
}

/** A member of the metadata store, as it sees itself. */
export interface RaftMemberRow {
  readonly node: string
  readonly status: string | null
  readonly leader: string | null
  readonly term: string | null
  readonly applied: string | null
  readonly committed: string | null
  readonly snapshotIndex: string | null
  readonly error: ErrorRecord | null
}

/** The output of `metadata versions`. */
export interface MetadataVersionsReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly takenAt: Instant
  readonly nodes: readonly MetadataNode[]
  readonly keys: readonly VersionRow[]
  readonly members: readonly RaftMemberRow[]
  /** Why no member answered; null if at least one did. */
  readonly error: ErrorRecord | null
  readonly rpcs: number
}

/** A difference of the metadata. */
export interface DescribedChange extends MetadataChange {
  readonly kind: ChangeKind
  /** The change in one line, for people. */
  readonly text: string
}

/** The output of `metadata diff`. */
export interface MetadataDiffReport {
  readonly schemaVersion: ReportSchemaVersion
  /** The compared source, as text. */
  readonly before: string
  readonly after: string
  /** The known nodes, for their names. */
  readonly nodes: readonly MetadataNode[]
  readonly keys: readonly string[]
  readonly changes: readonly DescribedChange[]
  /** The keys whose content was not compared in full, because it is compressed in at least one place. Missing if there are none. */
  readonly compressed?: readonly {
    readonly key: string
    readonly before: MetadataSummary
    readonly after: MetadataSummary
  }[]
  /** Keys that could not be compared. */
  readonly unread: readonly { readonly key: string; readonly place: string; readonly error: ErrorRecord }[]
}
