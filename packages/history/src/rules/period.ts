import type { HistoryEventKind } from '@restate-preflight/engine'

/**
 * What periods are about. `services`: the runs of a profile have examined the services. `routine`: a number of routine changes of the
 * metadata. These two are not events.
 */
export type PeriodKind = HistoryEventKind | 'services' | 'routine'

/** The time during which a subject had the same value in all runs. */
export interface Period {
  readonly kind: PeriodKind
  readonly subject: string
  readonly value: string
  readonly label: string
  /** Its start. That is `since`, unless the calls show that an outage began before that run. */
  readonly began: number
  /** The first run that showed the value. */
  readonly since: number
  /** The last run that showed it. */
  readonly until: number
  /** The first run that showed something else; null if there is none. */
  readonly ended: number | null
  /** The highest magnitude so far, which the label describes. */
  readonly magnitude?: number
}

/** What one run shows about a subject. */
export interface SubjectState {
  readonly kind: PeriodKind
  /** The node ID; empty for the cluster. For a finding, `CHECK/MESSAGE#KEY NODE`. For others, see `call-observations.ts`. */
  readonly subject: string
  readonly value: string
  /** The name of the cluster or node, or the title of an outage or of a finding that counts and adds to the outages. Empty if there is none. */
  readonly label: string
  /** The size of an outage. */
  readonly magnitude?: number
  /** The start of an outage, if the cluster shows it. */
  readonly began?: number
}
