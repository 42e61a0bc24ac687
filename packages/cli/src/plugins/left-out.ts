import type { Settings } from '@restate-preflight/config'
import type { Check } from '@restate-preflight/core'
import { isAboutStep, isCustomCheck } from '@restate-preflight/core/host'
import { matchesSelector } from '@restate-preflight/engine'
import type { Prepared } from './prepare.ts'
import { enforcesCustomChecks, isGateProfile } from './custom-plugins.ts'

/** Whether the team has chosen not to run a check here. Its cost or a missing `enforceCustomChecks` is not such a choice. */
export const isLeftOutOnPurpose = (check: Check, { plan, config }: Prepared, settings: Settings): boolean => {
  const { planned, ofDeployment = [] } = plan
  if ([...planned, ...ofDeployment].some((one) => one.check === check)) return false
  const matches = (selector: string): boolean => matchesSelector(selector, check)
  if (settings.checks[check.id]?.enabled === false || settings.skip.some(matches)) return true
  if (isAboutStep(check)) return settings.gate !== 'pre-deploy' || enforcesCustomChecks(config)
  if (check.onRequest === true) return true
  if (isCustomCheck(check.id) && isGateProfile(settings)) return false
  return settings.select.length > 0 && !settings.select.some(matches)
}
