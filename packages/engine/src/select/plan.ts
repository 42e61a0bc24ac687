import {
  type Check,
  type ErrorRecord,
  type FactDefinition,
  facts,
  type FindingDraft,
  type Message,
  type Plugin,
  PreflightError,
  type Severity,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import {
  compareSeverity,
  type EvaluationInput,
  isAboutStep,
  isCustomCheck,
  neededFacts,
  onlyForSteps,
  pluginOf,
  refuseDuplicateChecks,
  severities,
} from '@restate-preflight/core/host'
import type { BanHistory } from './ban-history.ts'
import { matchesPattern } from './matches-pattern.ts'
import type { RuleTerms } from './rule-table.ts'

/** The settings of a check in the configuration. */
export interface CheckSetting {
  readonly enabled: boolean
  readonly severity?: Severity
  readonly messages?: { readonly [id: string]: Severity } | undefined
  readonly required?: boolean
  readonly options: { readonly [name: string]: unknown }
}

export interface Selection {
  /** IDs, globs, `tag:…` or plugin names; empty selects all checks. */
  readonly select: readonly string[]
  /** The selectors in `select` that may match nothing. Default: none. */
  readonly optional?: readonly string[]
  readonly skip: readonly string[]
  /** Checks whose findings do not count. These selectors may match nothing, also in `select`. Default: none. */
  readonly advisory?: readonly string[]
  /** Exceptions from `advisory`. Default: none. */
  readonly counted?: readonly string[]
  readonly settings: { readonly [checkId: string]: CheckSetting }
  /**
   * Whether to run checks that read expensive facts. They can always be selected, but not by selecting their whole plugin. Default
   * false.
   */
  readonly costly?: boolean
  /** Expensive facts that the run reads in any case, so that their checks cost nothing more. Default: none. */
  readonly read?: readonly FactDefinition<unknown>[]
  /** IDs of checks that are not left out for their cost. Default: none. */
  readonly affordable?: readonly string[]
  /** Whether to include checks that run only on request, for example in a list of all checks. Default false. */
  readonly onRequest?: boolean
  /** Whether to include the checks that declare `facts.step`. Default false. */
  readonly forStep?: boolean
}

/** A check that will run, with its settings. */
export interface PlannedCheck {
  readonly check: Check
  readonly severity?: Severity
  /** The configured severities of single messages. */
  readonly messages?: { readonly [id: string]: Severity } | undefined
  readonly required: boolean
  /** Whether its findings are shown without counting. */
  readonly advisory?: true
  /** What the configuration says about it, if it is a custom check. */
  readonly terms?: RuleTerms
  /** Whether only its findings that forbid restarts are kept. */
  readonly isOnlyForBans?: true
  /** What it compares with only to find a ban. */
  readonly history?: BanHistory
  readonly options: { readonly [name: string]: unknown }
  /** Whether a waiver of the run may cover a finding. Default: none does. */
  readonly mayBeWaived?: (draft: FindingDraft) => boolean
  /** Returns a recent error that no code has caught, and that this check may have caused. */
  readonly findStrayError?: () => ErrorRecord | null
  /** Called for each fact that the check asks for. */
  readonly onRead?: EvaluationInput['onRead']
}

export interface Plan {
  readonly planned: readonly PlannedCheck[]
  readonly left: readonly LeftOut[]
  /** The checks that are only left out for their cost, and can find the cause of an outage. Default: none. */
  readonly explaining?: readonly PlannedCheck[]
  /** The checks that can forbid restarts, and are only left out for their cost or because they are not selected. Default: none. */
  readonly unplannedBanChecks?: readonly PlannedCheck[]
  /** The built-in checks that can forbid restarts, and are skipped. The advice still obeys them. Default: none. */
  readonly skippedBanChecks?: readonly PlannedCheck[]
  /** The checks with `facts.step` that are asked at the end of the run. Default: none. */
  readonly ofStep?: readonly PlannedCheck[]
  /** The IDs of the planned checks that the configuration requires. They need a result, also if the run does not reach what they read. Default: none. */
  readonly required?: readonly string[]
}

/** A check that the selection or the configuration excludes. */
export interface LeftOut {
  readonly check: Check
  readonly reason: keyof typeof leftOutTexts
}

/** Why a check is left out, as reports show it. */
export const leftOutTexts = {
  skipped: 'skipped by --skip or the profile',
  disabled: 'disabled in the configuration',
  'needs-step': onlyForSteps,
  'not-selected': 'not selected',
} as const

/**
 * The checks that will run.
 * @throws PreflightError RP1002 if a selector matches nothing, RP1106 if two plugins define the same check ID.
 */
export const planChecks = (plugins: readonly Plugin[], selection: Selection): Plan => {
  const checks = plugins.flatMap((plugin) => plugin.checks)
  refuseDuplicateChecks(plugins)
  const { advisory = [], counted = [], optional = [] } = selection
  for (const selector of [...selection.select.filter((one) => !optional.includes(one)), ...selection.skip])
    if (!advisory.includes(selector)) refuseUnmatched(selector, checks)
  const planned: PlannedCheck[] = []
  const explaining: PlannedCheck[] = []
  const left: LeftOut[] = []
  const unplannedBanChecks: PlannedCheck[] = []
  const skippedBanChecks: PlannedCheck[] = []
  for (const check of checks) {
    const setting = selection.settings[check.id]
    const reason = reasonToLeave(check, selection, setting)
    const waits = !isAboutStep(check) && waitsForRequest(check, selection)
    const isUnplanned = reason === 'not-selected' || (waits && reason === null)
    if (isUnplanned && check.onRequest !== true && canForbidRestarts(check))
      unplannedBanChecks.push(planOnlyForBans(plannedCheck(check, setting)))
    // `--skip` is also the way past a custom check that is broken, so that one must not run at all.
    if (
      reason === 'skipped' &&
      setting?.enabled !== false &&
      !isCustomCheck(check.id) &&
      canForbidRestarts(check)
    )
      skippedBanChecks.push(plannedCheck(check, setting))
    if (waits) {
      if (reason === null && canExplain(check))
        explaining.push({ ...plannedCheck(check, setting), required: false })
    } else if (reason !== null) left.push({ check, reason })
    else if (matchesAny(advisory, check) && !matchesAny(counted, check))
      planned.push({ ...plannedCheck(check, setting), required: false, advisory: true })
    else planned.push(plannedCheck(check, setting))
  }
  const required = planned
    .filter((one) => one.required && selection.settings[one.check.id]?.required === true)
    .map(({ check }) => check.id)
  return { planned, left, explaining, unplannedBanChecks, skippedBanChecks, required }
}

/** Checks that compare snapshots run only if there is an earlier snapshot. Those that can forbid restarts also get the history. */
export const checksFor = (
  planned: readonly PlannedCheck[],
  snapshot: Snapshot,
  history?: BanHistory,
): readonly PlannedCheck[] => {
  const hasEarlier = valueOf(snapshot, facts.earlierSnapshot) !== undefined
  return planned.flatMap((one) => {
    const canRun = hasEarlier || one.check.phase !== 'compared'
    if (history?.earlier === undefined || !canForbidRestarts(one.check)) return canRun ? one : []
    return { ...(canRun ? one : planOnlyForBans(one)), history }
  })
}

/** Whether a check can find a reason to keep all nodes running. Such a check is called a ban check. */
export const canForbidRestarts = ({ messages }: Check): boolean =>
  Object.values<Message>(messages).some(({ keepNodesRunning }) => keepNodesRunning)

/** All ban checks that are neither skipped nor disabled. */
export const listBanChecks = ({ planned, unplannedBanChecks = [] }: Plan): readonly PlannedCheck[] => [
  ...planned.filter(({ check }) => canForbidRestarts(check)),
  ...unplannedBanChecks,
]

/**
 * A ban check of which only the bans are kept. A built-in one may be without a result if it needs expensive facts or an earlier run, because
 * most saved snapshots lack these.
 */
export const planOnlyForBans = (planned: PlannedCheck): PlannedCheck => {
  const { check } = planned
  const isOptional = !isCustomCheck(check.id) && (check.phase === 'compared' || readsCostlyFacts(check))
  return { ...planned, required: planned.required && !isOptional, isOnlyForBans: true }
}

/** Whether a check needs facts that most runs do not read. */
export const readsCostlyFacts = (check: Check): boolean =>
  neededFacts([check]).some(({ costly }) => costly === true)

/** Checks that run only on request are not mentioned in other runs. */
const waitsForRequest = (
  check: Check,
  { costly, onRequest, select, settings, read = [], affordable = [] }: Selection,
): boolean =>
  ((check.onRequest === true && onRequest !== true) ||
    (costly !== true &&
      !affordable.includes(check.id) &&
      settings[check.id]?.required !== true &&
      neededFacts([check]).some((fact) => fact.costly === true && !read.includes(fact)))) &&
  !select.some((selector) => !isWholePlugin(selector) && matchesSelector(selector, check))

/** The findings of a transitional check are symptoms of an outage. */
const canExplain = ({ onRequest, transitional, severity }: Check): boolean =>
  onRequest !== true && !transitional && compareSeverity(severity, 'high') >= 0

/** `health` or `health/*`. Selecting a whole plugin does not request these checks. */
const isWholePlugin = (selector: string): boolean => /^(?:[^/:]+|[^/]+\/\*+)$/.test(selector)

const plannedCheck = (check: Check, setting: CheckSetting | undefined): PlannedCheck => ({
  check,
  required: setting?.required ?? check.required ?? true,
  options: setting?.options ?? {},
  ...(setting?.messages && { messages: setting.messages }),
  ...(setting?.severity === undefined || !severities.includes(setting.severity)
    ? {}
    : { severity: setting.severity }),
})

const reasonToLeave = (
  check: Check,
  { select, skip, forStep }: Selection,
  setting: CheckSetting | undefined,
): LeftOut['reason'] | null => {
  if (matchesAny(skip, check)) return 'skipped'
  const named = select.includes(check.id)
  if (setting?.enabled === false && !named) return 'disabled'
  if (forStep !== true && isAboutStep(check)) return 'needs-step'
  if (select.length > 0 && !matchesAny(select, check)) return 'not-selected'
  return null
}

const matchesAny = (selectors: readonly string[], check: Check): boolean =>
  selectors.some((selector) => matchesSelector(selector, check))

/** `health/node-alive`, `health/*`, `health` or `tag:gate`. */
export const matchesSelector = (selector: string, check: Check): boolean => {
  if (selector.startsWith('tag:')) return check.tags?.includes(selector.slice('tag:'.length)) ?? false
  return selector === check.id || selector === pluginOf(check.id) || matchesPattern(selector, check.id)
}

const refuseUnmatched = (selector: string, checks: readonly Check[]): void => {
  if (checks.some((check) => matchesSelector(selector, check))) return
  throw new PreflightError('RP1002', `no check matches "${selector}"`, { target: selector })
}
