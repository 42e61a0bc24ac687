/**
 * A run that fails with an outage also runs the costly checks that could explain it, whatever its profile.
 * @packageDocumentation
 */

import type { FactDefinition, Snapshot } from '@restate-preflight/core'
import { compareSeverity, neededFacts } from '@restate-preflight/core/host'
import { listFoundDrafts, judgeSnapshot } from '../../judge/judge.ts'
import type { JudgedCheck } from '../../judge/judged-check.ts'
import { checksFor, type PlannedCheck } from '../../select/plan.ts'
import { failingIn } from '../confirm/next-recheck.ts'
import { confirmedChecks, startConfirming } from '../confirm/rechecks.ts'
import type { RunPlan, RunSituation } from './situation.ts'

/** The facts that these checks need, and that were not read. */
export const unreadForCauses = (situation: RunSituation, plan: RunPlan): readonly FactDefinition<unknown>[] =>
  neededFacts(explainingChecks(situation, plan).map(({ check }) => check)).filter(
    ({ id }) => !(id in situation.snapshot.facts),
  )

/** The results of a run, and of those further checks that have found something severe. The gate has failed, so they are not re-checked. */
export const checksWithCauses = (situation: RunSituation, plan: RunPlan): readonly JudgedCheck[] => {
  const { lifecycle, judged, findings } = situation
  const snapshot = withFurtherFacts(situation.snapshot, situation)
  const causes = judgeSnapshot(explainingChecks(situation, plan), snapshot, lifecycle).filter((one) =>
    listFoundDrafts([one]).some(({ draft }) => compareSeverity(draft.severity, 'high') >= 0),
  )
  return confirmedChecks({
    ...situation,
    judged: [...judged, ...causes],
    findings: [...findings, ...startConfirming(snapshot, causes).findings],
  }).map((check, index) => (index < judged.length ? check : { ...check, onlyInOutage: true }))
}

export const withFurtherFacts = (snapshot: Snapshot, { furtherFacts }: RunSituation): Snapshot =>
  furtherFacts === undefined ? snapshot : { ...snapshot, facts: { ...furtherFacts, ...snapshot.facts } }

/** None if the state already explains the outage. Without the metadata store, a read would also wait for its timeout. */
const explainingChecks = (situation: RunSituation, plan: RunPlan): readonly PlannedCheck[] => {
  const { state, outages } = situation.lifecycle
  const isOut =
    state !== 'metadata-unavailable' &&
    state !== 'split' &&
    outages.some(({ kind }) => kind === 'partitions' || kind === 'ingress')
  return isOut && failingIn(situation, plan).length > 0
    ? checksFor(plan.explaining ?? [], situation.snapshot)
    : []
}
