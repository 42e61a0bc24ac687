import type { Check } from '@restate-preflight/core'
import { collectorsOf, isAboutStep } from '@restate-preflight/core/host'

/** The rows of the table in `docs/reference/custom-checks.md`, in their order, with what each does to a finding. */
export const ruleTable = {
  off: 'does not run',
  step: 'blocks',
  waived: 'passes',
  advisory: 'warns',
  'other-service': 'warns',
  required: 'blocks',
  maintenance: 'warns',
  relaxed: 'warns',
  default: 'blocks',
} as const

/** A row of the table that decides whether a custom check blocks. */
export type RuleRow = keyof typeof ruleTable

/** What the configuration says about a custom check in a run. */
export interface RuleTerms {
  /** Whether the list `advisory` of the profile applies to it. */
  readonly isAdvisory: boolean
  /** Whether the user has required it, or selected it by name. */
  readonly isRequired: boolean
  /** Whether the profile is one in which findings about services only warn before a restart, and the check cannot forbid restarts. */
  readonly isSparedInMaintenance: boolean
  /** Whether the configuration lets it only warn in this profile if it is about services. */
  readonly isRelaxed: boolean
}

/** A custom check, or one of its findings. */
export interface RuleCase {
  readonly check: Check
  /** Undefined if the check does not run. */
  readonly terms: RuleTerms | undefined
  readonly isWaived?: boolean
  /** The services that the finding names. */
  readonly services?: readonly string[] | undefined
  /** The services of the release, if the user has named them. */
  readonly released?: readonly string[]
}

/** The only place that decides whether a custom check blocks. The first row that applies wins. */
export const findRuleRow = ({
  check,
  terms,
  isWaived = false,
  services,
  released = [],
}: RuleCase): RuleRow => {
  if (terms === undefined) return 'off'
  if (isAboutStep(check)) return 'step'
  if (isWaived) return 'waived'
  if (terms.isAdvisory) return 'advisory'
  if (services !== undefined && released.length > 0 && !sharesName(services, released)) return 'other-service'
  if (terms.isRequired) return 'required'
  if (terms.isSparedInMaintenance && (services !== undefined || readsServices(check))) return 'maintenance'
  if (terms.isRelaxed && readsServices(check)) return 'relaxed'
  return 'default'
}

/** Whether a check or its collector reads the Admin API. */
export const readsServices = (check: Check): boolean =>
  [check, ...collectorsOf([check])].some(({ facts }) =>
    Object.values(facts).some(({ scope }) => scope === 'services'),
  )

/** A rule that spells a name in lowercase must still stop its release. */
const sharesName = (services: readonly string[], released: readonly string[]): boolean =>
  services.some((service) => released.some((name) => name.toLowerCase() === service.toLowerCase()))
