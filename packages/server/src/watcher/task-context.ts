import type { History } from '@restate-preflight/history'
import type { EarlierAlerts } from '../alerts/earlier-file.ts'
import type { Receiver } from '../alerts/receivers.ts'
import type { ServeClock } from '../clock.ts'
import type { Ledger } from '../fleet/ledger.ts'
import type { Outlines } from '../fleet/outline.ts'
import type { LiveClusters } from '../live.ts'
import type { SelfReport } from '../self-report.ts'

/** What the tasks about clusters use. */
export interface TaskContext extends Ledger {
  readonly live: LiveClusters
  readonly history: History
  /** Whether other processes work on the same tasks. Then only the history decides about alerts. */
  readonly isShared: boolean
  readonly clock: ServeClock
  /** The configurations of all serve workers, as this one has last read them. */
  readonly outlines: () => Outlines
  readonly earlierAlerts: EarlierAlerts
  readonly receivers: readonly Receiver[]
  /** The address of the dashboard, without a slash at its end. */
  readonly url: string
  readonly self: SelfReport
  readonly log: (line: string) => void
}
