import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import { type Alert, alertAfter } from './alert.ts'
import { contentWithoutRun } from './content.ts'
import { stableId } from './state.ts'

/** The alert about the database that several processes share: that it is not available, or after `last`, that it is back. */
export const databaseAlert = (
  problem: string | null,
  last: Alert | null,
  url: string,
  now: string,
): Alert => {
  const text =
    problem === null
      ? {
          answer: `restate-preflight on ${hostname()} can use its database again`,
          effect: 'Clusters are checked again.',
          fix: null,
        }
      : {
          answer: `restate-preflight on ${hostname()} cannot use its database`,
          effect: `This process checks no cluster. ${problem}`,
          fix: 'Start the database, or restore the connection to it.',
        }
  return alertAfter(
    last ?? { incident: stableId(randomUUID()), revision: 0, since: now, severity: null },
    { cluster: 'restate-preflight', profile: 'serve', url },
    problem === null
      ? { status: 'resolved', change: 'resolved', severity: 'critical' }
      : { status: 'firing', change: 'opened', severity: 'critical' },
    { ...contentWithoutRun(text, now), verdict: problem === null ? 'ok' : 'inconclusive' },
  )
}
