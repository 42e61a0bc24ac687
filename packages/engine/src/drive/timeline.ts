import type { Snapshot } from '@restate-preflight/core'
import type { BanHistory } from '../select/ban-history.ts'
import type { CollectRequest } from '../source.ts'

/** The reads of one run, oldest first. Times are milliseconds since the epoch, on the clock of the run. */
export interface Timeline {
  readonly startedMs: number
  readonly reads: readonly TimedRead[]
}

/** A snapshot with the request that it answers. */
export interface TimedRead {
  readonly request: ReadRequest
  readonly snapshot: Snapshot
  /** The last recorded run of this cluster, if the command compares with it to find a ban. */
  readonly history?: BanHistory | undefined
  readonly startedMs: number
  readonly endedMs: number
  /** Whether an interruption or a deadline ended the read early, so that facts may be missing. */
  readonly isCutShort: boolean
}

export interface ReadRequest extends Omit<CollectRequest, 'signal'> {
  /** For a re-check of the findings of an earlier read: how long after that read it is due, in milliseconds. */
  readonly recheckAfterMs?: number
  /** Whether this re-check comes early and without probes, and only counts if it leaves no doubt. */
  readonly isBrief?: true
  /** Whether it only adds the costly facts that can explain an outage to the reported read. */
  readonly isForCauses?: true
}
