import type { Report } from '@restate-preflight/engine'
import type { History } from '@restate-preflight/history'
import type { ServeClock } from '../clock.ts'
import type { Outline } from './outline.ts'
import type { FleetMember } from './roster.ts'

/** What a process offers to a scheduler that it shares with others. */
export interface SchedulerHost {
  readonly history: History
  readonly clock: ServeClock
  /** Ends the server. */
  readonly signal: AbortSignal
  readonly log: (line: string) => void
  /** The host and port of this process. */
  readonly name: string
  /** Its current configuration. */
  readonly outline: () => Outline
  /** Shows the latest run of a schedule, which any process may have recorded. Unknown schedules are ignored. */
  readonly showRecorded: (cluster: string, schedule: string, report: Report, ageMs: number) => void
  /** Reports the workers of the database, each time they were read. */
  readonly onMembers: (members: readonly FleetMember[]) => Promise<void>
  /** Reports why the database is not available, or with null, that it is. Only changes have an effect. */
  readonly onDatabase: (problem: string | null) => void
}
