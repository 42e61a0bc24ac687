import type { Check } from '@restate-preflight/core'
import { compareSeverity, isAboutStep, isCustomCheck } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'
import { canForbidRestarts } from '../select/plan.ts'
import { waivedBy } from '../waive/cover.ts'
import { concernsCheck, type Waiver } from '../waive/waiver.ts'
import type { CheckReport, Report } from './report.ts'
import { isUnreached } from './required-results.ts'

/** Whether a waiver can accept that a check has no result. A check that could forbid a restart or another step must be heard. */
export const canWaiveResult = (check: Check): boolean =>
  isCustomCheck(check.id) && !canForbidRestarts(check) && !isAboutStep(check)

/** The waiver that accepts a missing result of a check. A waiver with any limit does not, because the result could have exceeded it. */
export const findResultWaiver = (
  { check, severity = check.severity, messages = {} }: Pick<JudgedCheck, 'check' | 'severity' | 'messages'>,
  waivers: readonly Waiver[],
): Waiver | undefined => {
  if (!canWaiveResult(check)) return undefined
  const usual = [severity, ...Object.values(messages)]
  return waivers
    .filter((one) => one.message === null && one.targets === null && one.maxMagnitude === null)
    .filter((one) => usual.every((own) => compareSeverity(own, one.severity ?? own) <= 0))
    .toSorted((a, b) => Date.parse(b.expiresAt) - Date.parse(a.expiresAt))
    .find((waiver) => concernsCheck(waiver, check.id))
}

/** Adds the waiver that accepts the missing result of a check, if there is one. */
export const waiveResult = (
  report: CheckReport,
  judged: JudgedCheck,
  waivers: readonly Waiver[],
  scope: Report['scope'],
): CheckReport => {
  if (report.unknown.length === 0 && !isUnreached(report, scope)) return report
  const waiver = findResultWaiver(judged, waivers)
  return waiver === undefined ? report : { ...report, waiver: waivedBy(waiver) }
}
