import { counted } from '@restate-preflight/core'
import { formatTime } from '@restate-preflight/core/host'
import type { AllClustersStatus, StatusReport } from '@restate-preflight/engine'
import { watch, watchLine } from '../metadata/watch.ts'
import { statusChanges } from './changes.ts'
import { openScreen } from './screen.ts'

type Status = StatusReport | AllClustersStatus

interface WatchedStatus {
  readonly read: () => Promise<Status>
  readonly intervalMs: number
  readonly signal: AbortSignal
}

/** Shows the current status in the terminal, in place of the previous one. */
export const showInPlace = async (
  watched: WatchedStatus,
  textOf: (status: Status) => string,
): Promise<void> => {
  using screen = openScreen(process.stdout)
  const timed = (status: Status) =>
    `${formatTime(new Date().toISOString(), 'hh:mm:ss')} UTC\n\n${textOf(status)}`
  await watch({
    ...watched,
    begin: (status) => screen.show(timed(status)),
    changes: (_, status) => [{ text: timed(status), data: status }],
    onChange: ({ text }) => screen.show(text),
  })
}

/** Prints each change on one line. */
export const printChanges = (watched: WatchedStatus, asJson: boolean): Promise<void> =>
  watch({
    ...watched,
    begin: (status) => {
      const count = 'reports' in status ? status.reports.length : 1
      process.stderr.write(`watching ${counted(count, 'cluster')}\n`)
    },
    changes: statusChanges,
    onChange: (change) => process.stdout.write(watchLine(new Date().toISOString(), change, asJson)),
  })
