import type { Finding } from '@restate-preflight/core'
import type { PlannedCheck } from '../select/plan.ts'
import { findRuleRow, ruleTable } from '../select/rule-table.ts'
import type { GatePolicy } from './verdict.ts'

/** Marks a name that only looks like a mistake. */
export const newServicePrefix = 'new:'

/** The services of the release. Only `pre-deploy` has any, so that a variable of a pipeline weakens no audit. */
export const listReleasedServices = ({ gate, services = [] }: GatePolicy): readonly string[] =>
  gate === 'pre-deploy'
    ? services.map((name) => (name.startsWith(newServicePrefix) ? name.slice(newServicePrefix.length) : name))
    : []

/** Decides for each finding that names services whether it is advisory. A saved report may have been made for another release. */
export const blameServices = (
  findings: readonly Finding[],
  planned: readonly PlannedCheck[],
  policy: GatePolicy,
): readonly Finding[] => {
  const released = listReleasedServices(policy)
  const byId = new Map(planned.map((one) => [one.check.id, one]))
  const onlyWarns = ({ check: id, services, advisory }: Finding): boolean => {
    const own = byId.get(id)
    if (services === undefined || own?.terms === undefined) return advisory === true
    return ruleTable[findRuleRow({ check: own.check, terms: own.terms, services, released })] === 'warns'
  }
  // A cause stands for its consequences in the gate, so it must count if one of them would.
  const binding = new Set(
    findings.flatMap((one) => (one.causedBy === null || onlyWarns(one) ? [] : one.causedBy)),
  )
  return findings.map((finding) => {
    if (finding.services === undefined) return finding
    const { advisory: _, ...counting } = finding
    return onlyWarns(finding) && !binding.has(finding.id) ? { ...counting, advisory: true } : counting
  })
}
