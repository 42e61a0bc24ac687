import type { Settings } from '@restate-preflight/config'
import { type Check, counted } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { PlannedCheck, Report } from '@restate-preflight/engine'
import { findRuleRow, listReleasedServices, ruleTable } from '@restate-preflight/engine/parts'
import { listCustomChecks } from './custom-plugins.ts'
import type { Prepared } from './prepare.ts'
import { reviewReleasedServices } from './released-services.ts'
import { findWaysOut } from './ways-out.ts'

type RuleDecision = NonNullable<NonNullable<Report['customChecks']>['rows']>[number]

interface Origin {
  /** Whether the report is that of an earlier run. Default false. */
  readonly isSaved?: boolean
  /** The names of all registered services, if they are known. */
  readonly registered?: readonly string[] | undefined
}

/**
 * Adds how many custom checks ran, why each blocks or not, and the ways past those that stop a gate. Without custom plugins, the report stays
 * as it is.
 * @throws PreflightError RP1007 if a name of `--service` is probably misspelled.
 */
export const describeCustomChecks = (
  report: Report,
  { plugins, plan }: Pick<Prepared, 'plugins' | 'plan'>,
  settings: Settings,
  { isSaved = false, registered }: Origin = {},
): Report => {
  const all = listCustomChecks(plugins)
  if (all.length === 0) return report
  const ran = all.filter(({ id }) =>
    report.checks.some((one) => one.id === id && one.targets.judged > 0),
  ).length
  const notes = [`${ran === all.length ? '' : `${ran} of `}${counted(all.length, 'custom check')} ran.`]
  const firstRelease = reviewReleasedServices(settings, report, registered)
  const planned = [...plan.planned, ...(plan.ofStep ?? [])].filter(({ check }) => all.includes(check))
  const rows = all.flatMap((check) =>
    listDecisions(
      check,
      planned.find((one) => one.check === check),
      report,
      settings,
    ),
  )
  return {
    ...report,
    customChecks: {
      ran,
      notes,
      ...(firstRelease !== null && { firstRelease }),
      rows,
      ...findWaysOut(planned, report, settings, isSaved),
    },
  }
}

/** The rows of a check: one for each way in which its findings are treated, or else the row that a finding would get. */
const listDecisions = (
  check: Check,
  planned: PlannedCheck | undefined,
  { checks, findings }: Report,
  settings: Settings,
): readonly RuleDecision[] => {
  const rule = { check, terms: planned?.terms, released: listReleasedServices(settings) }
  const own = findings.filter((one) => one.check === check.id && one.confirmation !== 'transient')
  if (own.length === 0) {
    const isWaived = checks.some(({ id, waiver }) => id === check.id && waiver !== undefined)
    return [{ check: check.id, row: findRuleRow({ ...rule, isWaived }), findings: [] }]
  }
  const byRow = Map.groupBy(own, (finding) => {
    const row = findRuleRow({ ...rule, services: finding.services, isWaived: finding.waiver !== null })
    // A finding still counts if it stands for an outage of the cluster, or for consequences that count.
    return ruleTable[row] === 'warns' && isCounted(finding) ? 'default' : row
  })
  return [...byRow].map(([row, same]) => ({ check: check.id, row, findings: same.map(({ id }) => id) }))
}
