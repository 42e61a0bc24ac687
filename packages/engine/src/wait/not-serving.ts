import { agree, facts, type Lifecycle, type Snapshot, valueOf } from '@restate-preflight/core'
import { wasExamined } from '@restate-preflight/core/helpers'
import {
  isIngressDenied,
  factOf,
  isWithoutNodes,
  outagesIn,
  waitingLeaders,
  wasCutShort,
} from '@restate-preflight/core/host'
import { listFactsToRecheck, withDerivedFacts } from '../run/confirm/derived-facts.ts'
import { whyWritesMayFail } from './recent-writes.ts'
import { findEvidence, noEvidence } from '../report/evidence.ts'
import { hasFailed, unreadText } from '../report/scope/unread.ts'
import { examineCalls } from '../report/scope/calls.ts'

/**
 * Why calls may not get through the cluster; null if they do. A wait is stricter than a check: it goes on until records have been seen to
 * move since the previous snapshot, however recent that is. The snapshots must be read with `derivedFacts`.
 */
export const whyCallsWait = (
  snapshot: Snapshot,
  lifecycle: Lifecycle,
  before: Snapshot | undefined,
): string | null =>
  whyMetadataIsUnread(snapshot) ??
  whyProbesAreOpen(snapshot) ??
  whyWritesMayFail(snapshot) ??
  whyLeadersAreIdle(snapshot, before) ??
  whyCallsFail(snapshot, lifecycle, before)

const whyMetadataIsUnread = (snapshot: Snapshot): string | null => {
  const needed = [facts.nodesConfiguration, facts.partitionTable, facts.logs]
  const unread = needed.find((fact) => hasFailed(factOf(snapshot, fact)))
  return unread === undefined ? null : `${unread.id} could not be read`
}

const whyLeadersAreIdle = (snapshot: Snapshot, before: Snapshot | undefined): string | null => {
  const idle = new Set(
    waitingLeaders(snapshot, before)
      .filter(({ progress }) => progress === 'stuck' || progress === 'unproven')
      .map(({ partition }) => partition),
  )
  if (idle.size === 0) return null
  return `no progress yet in ${agree(idle.size, 'partition', 'partitions')} ${[...idle].join(', ')}`
}

/** An outage, or the lack of a sign that calls get through. */
const whyCallsFail = (
  snapshot: Snapshot,
  lifecycle: Lifecycle,
  before: Snapshot | undefined,
): string | null => {
  const compared = withDerivedFacts(
    snapshot,
    before === undefined ? [] : [{ snapshot: before, isConclusive: true }],
  )
  const outage = outagesIn(compared, lifecycle).find(({ kind }) => kind !== 'handler')
  if (outage !== undefined) return outage.problem
  if (findEvidence(snapshot, lifecycle, lifecycle.outages) === null) return noEvidence
  return listFactsToRecheck(compared).length > 0
    ? 'records are waiting, and have not been seen to move yet'
    : null
}

/** A closed port may be normal. But probes that were still running at the deadline may have been about to show an outage. */
export const whyProbesAreOpen = (snapshot: Snapshot): string | null => {
  const probes = factOf(snapshot, facts.probes)
  const attempts = probes.status === 'unavailable' ? [probes] : probes.value.ingresses
  const areOpen = attempts.some(({ error }) => error != null && wasCutShort(error))
  return areOpen ? 'the ingress has not answered yet' : null
}

/** Why the configured ingress could not be tried; null if it could, or if none is configured. A proxy that asks for a token has answered. */
export const whyIngressIsUnusable = (snapshot: Snapshot): string | null => {
  const ingress = valueOf(snapshot, facts.probes)?.ingresses.find(({ node }) => node === null)
  if (ingress?.error == null || wasExamined(ingress)) return null
  return isIngressDenied(ingress.error) ? null : ingress.error.message
}

/** What a cluster that serves was not seen to do, in sentences. */
export const caveatsOfServing = (snapshot: Snapshot, lifecycle: Lifecycle): readonly string[] => {
  if (isWithoutNodes(snapshot) && valueOf(snapshot, facts.probes) === undefined) return []
  const { scope } = examineCalls({ snapshot, lifecycle, checks: [] })
  const calls = scope.status === 'examined' ? scope.leftOut : `Calls were not tried, because ${scope.reason}.`
  return [calls, unreadText(snapshot)].filter((text) => text != null)
}
