import type { Instant } from '@restate-preflight/core/model'

/** Something that does not work for callers. Outages of partitions, and of paths to them, are combined. */
export interface OutageReport {
  /** `service` is an outage that only a check has reported. */
  readonly kind: 'cluster' | 'partitions' | 'ingress' | 'metadata' | 'handler' | 'service'
  /** A clause: `all calls to Cart/add fail`. */
  readonly problem: string
  /** The impact on callers, in sentences. */
  readonly effect: string
  /** IDs of the nodes that cause it. */
  readonly nodes: readonly string[]
  /** When it began; null if the cluster does not show it. With a history, it stays the same in all runs that show the outage. */
  readonly since: Instant | null
  /** Set for the kind `handler`. */
  readonly service?: string
  readonly handler?: string
  readonly deployment?: string | null
  /** Set if all calls of the handler are affected. */
  readonly affectsAll?: true
  /** Set if the run ended before the outage had lasted long enough to count. It then has no finding. */
  readonly isUnconfirmed?: true
  /** Missing in reports of earlier versions. */
  readonly level?: OutageLevel | undefined
}

/** How bad the calls of a handler are. A later report is compared with it, to see whether they have recovered. */
export interface OutageLevel {
  /** What becomes of the bad calls: `failed`, `refused`, `retried`, `stuck` or `late`. */
  readonly result: string
  /** Their share, from 0 to 1. */
  readonly share: number
  /** The median duration of the late calls that have ended. */
  readonly slowMs?: number
}

/** The words for one or more outages. */
export type Wording = Pick<OutageReport, 'problem' | 'effect' | 'nodes'>
