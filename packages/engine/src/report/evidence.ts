/**
 * The one rule for a pass, which `check`, `gate`, `wait` and `can-i register` share. The absence of findings is no evidence.
 * @packageDocumentation
 */

import { facts, type Lifecycle, type Snapshot, valueOf } from '@restate-preflight/core'
import { isBuiltinServiceCheck, isWithoutNodes, neededFacts } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { OutageReport } from './outages/outage-report.ts'
import { partitionsOf } from './overview/partitions.ts'

/** What a run has seen of the partitions. */
export interface PartitionEvidence {
  /** What shows that they work: they answered probes or a query, or a node shows their leaders. Null if nothing does. */
  readonly source: 'probes' | 'query' | 'leaders' | null
  /** False if the run selects no check of calls. It can then pass, but does not show that the cluster works. */
  readonly isNeeded: boolean
}

/** The reason if `findEvidence` finds none, as a clause. */
export const noEvidence = 'nothing shows that the partitions work'

/** What shows that the partitions work; null if nothing does. */
export const findEvidence = (
  snapshot: Snapshot,
  lifecycle: Pick<Lifecycle, 'nodes'>,
  outages: readonly Pick<OutageReport, 'kind'>[],
): PartitionEvidence['source'] => {
  if (outages.some(({ kind }) => kind === 'cluster' || kind === 'partitions')) return null
  if (valueOf(snapshot, facts.invocations) !== undefined) return 'query'
  if (valueOf(snapshot, facts.adminApi)?.partitionsAnswer === true) return 'query'
  // Without nodes, only one partition is probed.
  if (isWithoutNodes(snapshot)) return null
  if (valueOf(snapshot, facts.probes)?.ingresses.some(({ answered }) => answered.length > 0)) return 'probes'
  const partitions = partitionsOf(snapshot, lifecycle)
  return partitions !== null && partitions.led === partitions.count ? 'leaders' : null
}

/** The evidence of a run with these checks. If they are all about services, only a query has examined what the user asked for. */
export const selectEvidence = (
  checks: readonly JudgedCheck[],
  source: PartitionEvidence['source'],
): PartitionEvidence => {
  const selected = checks.flatMap(({ check, isLeftOut }) => (isLeftOut ? [] : check))
  const isOnlyServices = selected.every(({ id }) => isBuiltinServiceCheck(id))
  return {
    source: isOnlyServices && source !== 'query' ? null : source,
    isNeeded: neededFacts(selected).some(({ id }) => id === facts.probes.id || id === facts.invocations.id),
  }
}
