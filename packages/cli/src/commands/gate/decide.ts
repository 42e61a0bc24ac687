import type { Settings } from '@restate-preflight/config'
import { gateAgain, type GatePolicy, needsHistory, type Report, systemClock } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { onSameCluster } from '../../advice/same-cluster.ts'
import { type CheckRequest, checkTarget } from '../../check/check-target.ts'
import { prepareForCheck, wantedOf } from '../../plugins/prepare.ts'
import { findHistory } from '../../history/ban-history.ts'
import { expectedIn } from '../../stored/files.ts'
import { readReport } from '../../connect/source.ts'
import { type ChosenSettings, chooseTarget } from '../../connect/with-nodes.ts'
import { describeCustomChecks } from '../../plugins/custom-results.ts'
import { refuseOtherReport, refuseOtherSnapshot } from './named-cluster.ts'

interface GateRequest extends CheckRequest {
  readonly flags: CheckRequest['flags'] & { readonly problems?: boolean }
  readonly policy: GatePolicy
}

/** The command probably deploys to the cluster of Restate's CLI, so that must pass too. Returns the report that decides. */
export const checkTargets = async (
  given: Settings,
  request: GateRequest,
  waitMs: number | undefined,
): Promise<Report> => {
  const { loaded, flags, prepared, policy } = request
  const startedMs = performance.now()
  const waits = waitMs !== undefined
  const { elsewhere, ...settings }: ChosenSettings =
    flags.from === undefined ? await chooseTarget(prepared.plan, given, { waits }) : given
  // With -q, a gate that passes in the end prints nothing.
  const onObstacle = waits && flags.problems !== true ? await loadObstaclePrinter() : undefined
  const wait = waits ? { forMs: waitMs, onObstacle } : undefined
  const { report } = await checkTarget(settings, { ...request, wait })
  if (flags.from !== undefined) refuseOtherSnapshot(report, flags.from, settings)
  if (elsewhere === undefined || !report.gate.passed) return report
  const leftMs = Math.round((waitMs ?? 0) - (performance.now() - startedMs))
  const ofOther = await prepareForCheck(loaded, elsewhere)
  const other = await checkTarget(elsewhere, {
    ...request,
    flags: { ...flags, record: false },
    // The Admin API alone cannot give results for the checks of nodes.
    prepared: { ...ofOther, plan: { ...ofOther.plan, required: [] } },
    policy: { ...policy, policy: { ...policy.policy, requiredChecks: [] } },
    wait: leftMs > 0 ? { forMs: leftMs, onObstacle } : undefined,
  })
  return other.report.gate.passed ? report : other.report
}

/** Applies the rules of the gate to the report of an earlier run. */
export const judgeSavedReport = async (
  file: string,
  settings: Settings,
  { loaded, flags, prepared, policy }: GateRequest,
): Promise<Report> => {
  const saved = await readReport(file)
  refuseOtherReport(saved, file, settings, loaded.config)
  const report = gateAgain(saved, policy, {
    plan: prepared.plan,
    hasHistory: findHistory(settings) !== null && needsHistory(policy),
    nowMs: systemClock.now(),
    wanted: expectedIn(saved, wantedOf(prepared), { named: settings.select, config: loaded.config }),
  })
  const { count, listed = [] } = saved.cluster.services ?? {}
  const registered = count === listed.length ? listed.map(({ name }) => name) : undefined
  const described = describeCustomChecks(report, prepared, settings, { isSaved: true, registered })
  return onSameCluster(described, flags, settings)
}

const loadObstaclePrinter = async (): Promise<(report: Report) => void> => {
  const { describeObstacle } = await import('@restate-preflight/reporters')
  return (report) =>
    void process.stderr.write(`… gate not passed yet: ${printable(describeObstacle(report))}\n`)
}
