/**
 * Commands that stop nodes compare with the history only to find a reason against restarts. No other result may depend on it, so it is not
 * among the facts of their snapshots, and is never saved with them.
 * @packageDocumentation
 */

import {
  derived,
  type ErrorRecord,
  facts,
  type RecordedHistory,
  type Snapshot,
} from '@restate-preflight/core'
import {
  collectedAt,
  ofCluster,
  secondOf,
  withEarlierSnapshot,
  withFacts,
} from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'

/** What was compared with to find a reason against restarts. */
export interface HistoryComparison {
  /** The file, or the URL without its password. */
  readonly history: string
  /** The end of the recorded run; null if nothing was compared. */
  readonly runAt: Instant | null
  /** Why nothing was compared; null if something was. */
  readonly error: ErrorRecord | null
  /** Set if the history could not be read. Missing if it only lacks this cluster. */
  readonly isUnreadable?: true
}

/** What a history has of a cluster. */
export interface BanHistory {
  readonly comparison: HistoryComparison
  /** `policy.requireHistory` for restarts. */
  readonly requireHistory?: boolean | undefined
  /** Set in a run whose result must not depend on the history. */
  readonly isOnlyForAdvice?: boolean
  /** The snapshot of the last recorded run. */
  readonly earlier?: Snapshot | undefined
  /** Missing unless a check needs it. */
  readonly recorded?: RecordedHistory | undefined
}

/** Copies of a snapshot keep a symbol, and JSON drops it. */
const key = Symbol('history for bans')

type Carrier = Snapshot & { readonly [key]?: BanHistory }

export const attachBanHistory = (snapshot: Snapshot, history: BanHistory): Carrier => ({
  ...snapshot,
  [key]: history,
})

/** Undefined if the command has no history. */
export const findBanHistory = (snapshot: Carrier): BanHistory | undefined => snapshot[key]

/** The error that leaves a restart in doubt; otherwise null. By default, a history that lacks the cluster is like no history. */
export const findComparisonError = (
  { error, isUnreadable }: HistoryComparison,
  requireHistory: boolean | undefined,
): ErrorRecord | null => ((requireHistory ?? isUnreadable === true) ? error : null)

/** The same for the history of a snapshot. */
export const findMissingComparison = (snapshot: Snapshot): ErrorRecord | null => {
  const history = findBanHistory(snapshot)
  return history === undefined ? null : findComparisonError(history.comparison, history.requireHistory)
}

/** The snapshot as a recorded run would see it; undefined if there is nothing to compare with. */
export const compareForBans = derived((snapshot: Snapshot): Snapshot | undefined => {
  const { earlier, recorded, isOnlyForAdvice } = findBanHistory(snapshot) ?? {}
  if (earlier === undefined || isOnlyForAdvice === true) return undefined
  const compared = withEarlierSnapshot(snapshot, earlier)
  if (recorded === undefined) return compared
  return withFacts(compared, ofCluster(facts.history, collectedAt(recorded, snapshot.endedAt)))
})

/** In one sentence. */
export const describeComparison = ({ history, runAt, error }: HistoryComparison): string => {
  if (error === null) return `Compared with the run of ${secondOf(runAt ?? '')} in ${history}.`
  return `Not compared with the history: ${error.message.replace(/\.$/u, '')} (${error.code}).`
}
