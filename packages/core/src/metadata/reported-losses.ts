/**
 * Nothing repairs a restore, a replaced cluster or the loss of all services, so their findings end after a day. That day begins with the
 * first run that reports the loss. A run that leaves out the check only passes the loss on.
 * @packageDocumentation
 */

import type { Check, LossKind } from '../checks/check.ts'
import type { Finding } from '../checks/finding.ts'
import type { EarlierSnapshot } from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import type { Instant } from '../model/index.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import { collectedAt, ofCluster, withFacts } from '../snapshot/with-facts.ts'
import { dayMs } from '../words/quantities.ts'

interface Results {
  readonly findings: readonly Pick<Finding, 'check' | 'message' | 'confirmation'>[]
  readonly checks: readonly { readonly id: string; readonly outcome: string }[]
}

/** Notes in the snapshot of a run which losses the run has reported. Waived and advisory findings are reported too. */
export const markReportedLosses = <Run extends Snapshot>(
  snapshot: Run,
  results: Results,
  checks: readonly Pick<Check, 'id' | 'reportsLosses'>[],
): Run => {
  const earlier = valueOf(snapshot, facts.earlierSnapshot)
  if (earlier === undefined) return snapshot
  const lossesByCheck = new Map(checks.map(({ id, reportsLosses }) => [id, reportsLosses]))
  const kinds = new Set<LossKind | undefined>()
  for (const { check, message, confirmation } of results.findings)
    if (confirmation !== 'transient') kinds.add(lossesByCheck.get(check)?.[message])
  // An edit that the configuration accepts never gets a finding.
  const areAccepted =
    earlier.setbacks?.every(({ fallen }) => fallen.length === 0) === true &&
    results.checks.some(
      ({ id, outcome }) => outcome === 'pass' && Object.values(lossesByCheck.get(id) ?? {}).includes('edits'),
    )
  const reported = {
    setbacks: kinds.has('versions') || kinds.has('edits') || areAccepted,
    replaced: kinds.has('cluster'),
    services: kinds.has('services'),
  }
  const marked = ofCluster(facts.earlierSnapshot, collectedAt({ ...earlier, reported }, earlier.takenAt))
  return withFacts(snapshot, marked)
}

interface Loss {
  readonly reportedAt?: Instant | undefined
}

/** A loss as `run` passes it on. Older versions have not noted their reports, so the day then begins at `assumedAt`. */
export const passOnLoss = <Own extends Loss>(
  loss: Own,
  kind: keyof NonNullable<EarlierSnapshot['reported']>,
  run: Snapshot,
  assumedAt: Instant,
): Own => {
  if (loss.reportedAt !== undefined) return loss
  const reported = valueOf(run, facts.earlierSnapshot)?.reported
  if (reported === undefined) return { ...loss, reportedAt: assumedAt }
  return reported[kind] ? { ...loss, reportedAt: run.takenAt } : loss
}

/** Undefined once the day of a loss is over. A clock that was set back does not keep it for longer than another day. */
export const dropExpired = <Own extends Loss>(loss: Own | undefined, now: Instant): Own | undefined => {
  if (loss?.reportedAt === undefined) return loss
  return Math.abs(Date.parse(now) - Date.parse(loss.reportedAt)) < dayMs ? loss : undefined
}
