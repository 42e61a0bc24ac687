import type { MessageValue, Severity, Snapshot } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import type { ClusterBuilder } from './cluster-builder.ts'

/** A snapshot to check, or its builder. */
export type Input = Snapshot | ClusterBuilder

/** A test case: a snapshot and a name. */
export interface Case {
  /** Reads as the rest of "it …". */
  readonly name: string
  readonly snapshot: Input
  /** The earlier snapshot that a run with `--since` compares with. */
  readonly previous?: Input
  readonly options?: { readonly [name: string]: unknown }
}

/** An expected finding, by message ID and data. Its texts are not compared, because they can change. */
export interface ExpectedFinding {
  /** The ID of the message; the text itself if the check has no messages. */
  readonly message: string
  /** IDs of the targets, sorted. Default: `['cluster']`. */
  readonly targets?: readonly string[]
  /** Default: the severity of the check. */
  readonly severity?: Severity
  /** The service that it names. Compared only if it is set. */
  readonly service?: string
  /** Compared only if it is set. */
  readonly magnitude?: number
  /** The findings that cause it, as `check target`. Compared only if it is set. */
  readonly follows?: readonly string[]
  /** Values of placeholders. Only the given ones are compared. */
  readonly data?: { readonly [name: string]: MessageValue }
  /** The commands of its steps, with placeholders. Compared only if it is set. */
  readonly commands?: readonly string[]
}

/** A test case with expected findings. For a finding that the check reports as a text, use this text. */
export type FindingCase = Case & { readonly findings: readonly (ExpectedFinding | string)[] }

/** A test case in which the check is skipped, because of its phase, its `applies` setting or a call of `notApplicable`. */
export type SkippedCase = Case & {
  /** IDs of the skipped targets, if others are checked. Default: all. */
  readonly targets?: readonly string[]
  /** The complete reason in the report. Compared only if it is set. */
  readonly reason?: string
}

/** The test cases of a check. All lists except `unknown` and `skipped` need an entry. */
export interface CheckTable {
  readonly passes: readonly Case[]
  readonly finds: readonly FindingCase[]
  /** There must be no findings, and exactly the given targets must be unknown. */
  readonly unknown?: readonly (Case & { readonly targets: readonly string[] })[]
  /** All targets or the given ones must be skipped. Required if the check has an `applies` setting. */
  readonly skipped?: readonly SkippedCase[]
}

/** The snapshot of a case. */
export const snapshotOf = ({ snapshot, previous }: Case): Snapshot =>
  previous === undefined ? built(snapshot) : withEarlierSnapshot(built(snapshot), built(previous))

/** The snapshot itself, or that of a builder. */
export const built = (input: Input): Snapshot => ('build' in input ? input.build() : input)
