import type { Lifecycle, Snapshot } from '@restate-preflight/core'
import type { JudgedCheck } from '../../judge/judged-check.ts'

/** What a run has examined. Its result applies only to these parts. */
export interface Scope {
  /** The nodes, through their fabric port. */
  readonly nodes: ScopePart
  /** The path of a call to each partition, through the ingress port. */
  readonly calls: ScopePart
  /** Services and their invocations, through the Admin API. */
  readonly services: ScopePart
}

/** Whether a part of the cluster was examined. */
export type ScopePart =
  | {
      readonly status: 'examined'
      /** What was not examined within this part, in sentences. Missing if nothing was left out. */
      readonly leftOut?: string
      /** Set if what was left out may be failing, so that the part is not known to work. */
      readonly isInDoubt?: true
      /** Set for `calls` if the configured ingress has refused probes, as a clause with their number and status. */
      readonly refusals?: string
    }
  | {
      readonly status: 'not-examined'
      /** A clause that can follow "because": `port 8080 is closed to this machine`. */
      readonly reason: string
    }

/** What a run has seen of one part of the scope. */
export interface ExaminedPart {
  readonly scope: ScopePart
  /** What works, as a sentence: `1,204 calls succeeded in the last 15 min.` */
  readonly summary?: string | undefined
}

/** What an examination is derived from. A status report has no checks. */
export interface Observations {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  readonly checks: readonly JudgedCheck[]
}

export const unexaminedPart = (reason: string): ExaminedPart => ({
  scope: { status: 'not-examined', reason },
})
