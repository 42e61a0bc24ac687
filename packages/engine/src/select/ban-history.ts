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
  formatUtcSecond,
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
  /** The snapshot of the last recorded run. */
  readonly earlier?: Snapshot | undefined
  /** Missing unless a check needs it. */
  readonly recorded?: RecordedHistory | undefined
}

/** Finds the last recorded run of a cluster. */
export interface BanHistorySource {
  /** Loads the driver of the history while the cluster is read. */
  readonly prepare?: () => void
  /** Undefined if the snapshot does not show which cluster it is. Never rejects. */
  readonly read: (snapshot: Snapshot, signal: AbortSignal) => Promise<BanHistory | undefined>
}

/** The error that leaves the answer about a restart unknown; otherwise null. By default, a history that lacks the cluster is like no history. */
export const findComparisonError = (
  { error, isUnreadable }: { readonly error: ErrorRecord | null; readonly isUnreadable?: true | undefined },
  requireHistory: boolean | undefined,
): ErrorRecord | null => ((requireHistory ?? isUnreadable === true) ? error : null)

/** The snapshot as a recorded run would see it; undefined if there is nothing to compare with. */
export const compareForBans = (snapshot: Snapshot, history: BanHistory | undefined): Snapshot | undefined =>
  history && prepareComparison(history)?.(snapshot)

/** All checks get the same snapshot, so that they share what is derived from it. */
const prepareComparison = derived(
  ({ earlier, recorded }: BanHistory) =>
    earlier &&
    derived((snapshot: Snapshot): Snapshot => {
      const compared = withEarlierSnapshot(snapshot, earlier)
      if (recorded === undefined) return compared
      return withFacts(compared, ofCluster(facts.history, collectedAt(recorded, snapshot.endedAt)))
    }),
)

/** In one sentence. */
export const describeComparison = ({ history, runAt, error }: HistoryComparison): string => {
  if (error === null) return `Compared with the run of ${formatUtcSecond(runAt ?? '')} in ${history}.`
  return `Not compared with the history: ${error.message.replace(/\.$/u, '')} (${error.code}).`
}
