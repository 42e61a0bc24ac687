import type { Settings } from '@restate-preflight/config'
import { agree, type Check, counted, type Finding, list } from '@restate-preflight/core'
import { compareSeverity, type Judgement, pluginOf, standingOf } from '@restate-preflight/core/host'
import { type CustomNotes, type PlannedCheck, refusesFrom, type Report } from '@restate-preflight/engine'
import type { Prepared } from './prepare.ts'
import { findBlockedFix } from './blocked-fix.ts'
import { customChecksIn, enforcesCustomChecks, isGateProfile, readsServices } from './custom-plugins.ts'
import { isLeftOutOnPurpose } from './left-out.ts'
import { type PowerlessCheck, stoppingSettings } from './stopping-settings.ts'

/** Adds to the report of `check` or `gate` which custom checks ran and count. Without custom plugins, it stays as it is. */
export const withCustomNotes = (
  report: Report,
  prepared: Prepared,
  settings: Settings,
  { isSaved = false }: { readonly isSaved?: boolean } = {},
): Report => {
  const all = customChecksIn(prepared.plugins)
  if (all.length === 0) return report
  const ran = report.checks.filter(
    ({ id, targets }) => targets.judged > 0 && all.some((one) => one.id === id),
  ).length
  const gaps = all.flatMap((check) => gapInGate(check, report, prepared, settings) ?? [])
  const notesOn = (shown: readonly GateGap[]): CustomNotes => {
    const notes = notesAbout(all, ran, (check) => shown.find((one) => one.check === check) ?? null)
    const powerless = shown.filter(({ isConfigurable }) => isConfigurable)
    const configuration = stoppingSettings(powerless, settings, prepared.config)
    return { notes, ...(configuration.length > 0 && { configuration }) }
  }
  const shown = gaps.filter(
    ({ check, isIntended }) => !isIntended && !report.skippedRequired?.checks.includes(check.id),
  )
  const brief = shown.length < gaps.length ? { brief: notesOn(shown) } : {}
  const blockedFix = findBlockedFix(all, report, settings, isSaved)
  return { ...report, customChecks: { ran, ...notesOn(gaps), ...brief, ...(blockedFix && { blockedFix }) } }
}

interface GateGap extends Gap, PowerlessCheck {
  /** Whether the team has chosen that the check does not run here, or only warns. */
  readonly isIntended: boolean
}

const gapInGate = (check: Check, report: Report, prepared: Prepared, settings: Settings): GateGap | null => {
  const { planned: ofCluster, ofDeployment = [] } = prepared.plan
  const asked = ofDeployment.find((one) => one.check === check)
  const planned = asked ?? ofCluster.find((one) => one.check === check)
  const findings = report.findings.filter((one) => one.check === check.id && couldCount(one))
  // Such a finding stops the gate, whatever is selected and whatever its severity is.
  const forbidsRestarts = report.findings.some((one) => one.check === check.id && one.keepNodesRunning)
  if (forbidsRestarts && settings.gate === 'maintenance') return null
  if (planned === undefined)
    return {
      ...whyNotPlanned(check, prepared, settings),
      check,
      findings,
      isSelected: false,
      isIntended: isLeftOutOnPurpose(check, prepared, settings),
    }
  const limit = asked === undefined ? settings.failOn : refusesFrom
  const missing = explainMissingResult(check, report)
  if (missing !== null) return { what: missing, check, findings, isSelected: true, isIntended: false }
  const gap = whyNotCounted(planned, findings, limit)
  if (gap === null) return null
  const isExempt = planned.advisory === true && settings.checks[check.id]?.required === false
  const isIntended = isExempt || isMeantToWarn(planned, findings, limit)
  return { ...gap, check, findings, isSelected: true, isIntended }
}

/** Medium is the default severity, so it only shows an intention if it is configured. */
const isMeantToWarn = (
  planned: PlannedCheck,
  [worst]: readonly Finding[],
  limit: Settings['failOn'],
): boolean => {
  if (worst === undefined || limit === 'never' || compareSeverity(worst.severity, limit) >= 0) return false
  const configured = planned.messages?.[worst.message] ?? planned.severity
  return configured === undefined
    ? compareSeverity(worst.severity, 'medium') < 0
    : configured === worst.severity
}

/** Whether only its severity or the profile can keep a finding from counting. */
const couldCount = (finding: Finding): boolean =>
  ['counted', 'advisory', 'info'].includes(standingOf(finding))

/** The checks for a question of `can-i` or `plan`, and a function that adds to the answer which custom ones have run. */
export interface TrackedChecks {
  readonly checks: readonly PlannedCheck[]
  readonly noted: <Answer extends { readonly notes: readonly string[] }>(answer: Answer) => Answer
  /** Shortens the result of `noted` for people: checks that are turned off only show with `-v`. */
  readonly shorten: <Answer extends { readonly notes: readonly string[] }>(
    answer: Answer,
    isVerbose?: boolean,
  ) => Answer
}

export const trackCustomChecks = ({ plugins, plan }: Prepared): TrackedChecks => {
  const all = customChecksIn(plugins)
  const results = new Map<Check, readonly Judgement[]>()
  const leftOut = new Map<Check, string>()
  const hasRun = (check: Check): boolean =>
    results.get(check)?.some(({ outcome }) => outcome.kind === 'pass' || outcome.kind === 'finding') === true
  const isOff = (check: Check): boolean => plan.left.some((one) => one.check === check)
  const gapOf = (check: Check): Gap | null => {
    if (isOff(check)) return disabled(check)
    if (leftOut.has(check)) return { what: `did not run: ${leftOut.get(check)}` }
    const outcome = results.get(check)?.[0]?.outcome
    if (outcome === undefined)
      return {
        what: 'did not run for this question',
        advice: () => 'To forbid any step, a check must declare `facts.step`.',
      }
    if (hasRun(check)) return null
    return { what: outcome.kind === 'skipped' ? `did not run: ${outcome.reason}` : 'had no result' }
  }
  const writeNote = (findGap: typeof gapOf): string =>
    notesAbout(all, all.filter(hasRun).length, findGap).join(' ')
  return {
    checks: plan.planned.map((planned) =>
      all.includes(planned.check)
        ? {
            ...planned,
            onJudged: (judgements) => void results.set(planned.check, judgements),
            onLeftOut: (reason) => void leftOut.set(planned.check, reason),
          }
        : planned,
    ),
    noted: (answer) =>
      all.length === 0 ? answer : { ...answer, notes: [writeNote(gapOf), ...answer.notes] },
    shorten: (answer, isVerbose = false) => {
      if (isVerbose || all.length === 0) return answer
      const note = writeNote((check) => (isOff(check) ? null : gapOf(check)))
      return { ...answer, notes: answer.notes.with(0, note) }
    },
  }
}

/** Why a check has no say in a result. */
interface Gap {
  /** A predicate that fits one check and several. */
  readonly what: string
  /** `them` is the pronoun for the checks. */
  readonly advice?: (them: string) => string
  /** Set if `stoppingSettings` has the advice. */
  readonly isConfigurable?: boolean
}

const notesAbout = (
  all: readonly Check[],
  ran: number,
  gapOf: (check: Check) => Gap | null,
): readonly string[] => {
  const gaps = all.flatMap((check) => {
    const gap = gapOf(check)
    return gap === null ? [] : { ...gap, id: check.id }
  })
  const groups = Map.groupBy(gaps, ({ id, what }) => `${pluginOf(id)} ${what}`)
  return [
    `${ran === all.length ? '' : `${ran} of `}${counted(all.length, 'custom check')} ran.`,
    ...[...groups.values()].flatMap((group) =>
      group.slice(0, 1).map(({ id, what, advice }) => {
        const names =
          group.length > 2 ? `${group.length} checks of ${pluginOf(id)}` : list(group.map((one) => one.id))
        return `${names} ${what}. ${advice?.(agree(group.length, 'it', 'them')) ?? ''}`.trim()
      }),
    ),
  ]
}

const whyNotPlanned = (check: Check, { plan, config }: Prepared, settings: Settings): Gap => {
  if (settings.checks[check.id]?.enabled === false) return disabled(check)
  const where = (key: 'select' | 'skip'): string =>
    settings.listedBy[key] === 'caller' ? `\`--${key}\`` : `\`profiles.${settings.profile}.${key}\``
  const reason = plan.left.find((one) => one.check === check)?.reason
  if (reason === undefined)
    return {
      what: 'can only run on request',
      advice: (them) => `To run ${them}, name ${them} in ${where('select')}.`,
    }
  if (reason === 'needs-step' && (settings.gate !== 'pre-deploy' || enforcesCustomChecks(config)))
    return {
      what: 'can only run in can-i, plan, the guard, and `gate pre-deploy` with `enforceCustomChecks`',
    }
  if (reason === 'skipped') return { what: `did not run because of ${where('skip')}` }
  if (reason === 'needs-step' || isGateProfile(settings))
    return { what: 'did not run without `enforceCustomChecks`', isConfigurable: true }
  if (settings.listedBy.select === 'profile')
    return { what: `did not run because of ${where('select')}`, isConfigurable: true }
  return {
    what: 'did not run',
    advice: (them) => `To run ${them}, add \`${pluginOf(check.id)}\` to \`--select\`.`,
  }
}

const explainMissingResult = ({ id, phase }: Check, report: Report): string | null => {
  const result = report.checks.find((one) => one.id === id)
  if (result === undefined) {
    if (phase !== 'compared') return 'did not run for this report'
    return report.firstRecordedRun
      ? 'had no earlier run to compare with'
      : 'can only run with `--record` or `--since`'
  }
  if (result.targets.judged > 0) return null
  return result.outcome === 'skipped' ? `did not run: ${result.reason}` : 'had no result'
}

const whyNotCounted = (
  { check, advisory }: PlannedCheck,
  findings: readonly Finding[],
  limit: Settings['failOn'],
): Gap | null => {
  if (advisory)
    return {
      what: `can only warn here, because the profile does not count ${readsServices(check) ? 'rules about services' : 'such rules'}`,
      isConfigurable: findings.length > 0,
    }
  if (findings.length === 0 || limit === 'never') return null
  if (findings.some(({ severity }) => compareSeverity(severity, limit) >= 0)) return null
  return { what: `stayed below the severity that fails the gate (${limit})`, isConfigurable: true }
}

const disabled = ({ id }: Check): Gap => ({ what: `did not run because of \`checks: { ${id}: off }\`` })
