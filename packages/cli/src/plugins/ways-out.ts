import type { Settings } from '@restate-preflight/config'
import { type Action, agree, type Finding, list, preflight } from '@restate-preflight/core'
import { isAboutStep, isCounted, shellWord, toAction } from '@restate-preflight/core/host'
import { matchesSelector, type PlannedCheck, type Report } from '@restate-preflight/engine'
import { canWaiveResult, fails, readsServices } from '@restate-preflight/engine/parts'

type WaysOut = Pick<NonNullable<Report['customChecks']>, 'actions' | 'blockedFix'>

/** Further findings get no command of their own. */
const maxWaivers = 3

/** The ways past the custom checks that stop `pre-deploy` or `maintenance`, the narrowest first. */
export const findWaysOut = (
  custom: readonly PlannedCheck[],
  report: Report,
  settings: Settings,
  isSaved: boolean,
): WaysOut => {
  if (settings.gate === null || report.gate.passed) return {}
  const byId = new Map(custom.filter(({ check }) => !isAboutStep(check)).map((one) => [one.check.id, one]))
  const blocking = report.findings.filter(
    (one) =>
      byId.has(one.check) && isCounted(one) && fails(one.severity, settings.failOn) && !one.keepNodesRunning,
  )
  const unknown = report.gate.reasons
    .flatMap(({ rule, checks }) => (rule === 'fail-on-unknown' ? checks : []))
    .flatMap((id) => byId.get(id) ?? [])
  const actions = [
    ...suggestServiceFlag(blocking, settings),
    ...suggestWaivers(blocking, byId, isSaved),
    ...suggestWithoutResult(unknown, report, settings, isSaved),
  ]
  const ofServices = [...byId.values()].filter(({ check }) =>
    blocking.some((one) => one.check === check.id && (one.services !== undefined || readsServices(check))),
  )
  const blockedFix = findBlockedFix(ofServices, settings, isSaved)
  return { ...(actions.length > 0 && { actions }), ...(blockedFix && { blockedFix }) }
}

const suggestServiceFlag = (
  blocking: readonly Finding[],
  { gate, services }: Settings,
): readonly Action[] => {
  const blamed = [...new Set(blocking.flatMap((finding) => finding.services ?? []))]
  if (gate !== 'pre-deploy' || services.length > 0 || blamed.length === 0) return []
  const names = blamed.length > maxWaivers ? 'these services' : list(blamed, 'or')
  return [{ text: `If you do not release ${names}, name your service with \`--service <NAME>\`.` }]
}

const suggestWaivers = (
  blocking: readonly Finding[],
  byId: ReadonlyMap<string, PlannedCheck>,
  isSaved: boolean,
): readonly Action[] => {
  const steps = blocking.slice(0, maxWaivers).map(({ check, fingerprint, key, severity, magnitude }) => {
    const planned = byId.get(check)
    const limits = [
      ...(severity === (planned?.severity ?? planned?.check.severity) ? [] : ['--severity', severity]),
      ...(magnitude > 1 ? ['--max-magnitude', String(Math.ceil(magnitude))] : []),
    ]
    const what = blocking.length === 1 ? 'the finding' : `${check}${key === null ? '' : ` for ${key}`}`
    return toAction({
      text: `To accept ${what} for a week, give a reason${isSaved ? ', and create the report again' : ''}`,
      command: preflight('waiver', 'add', fingerprint, ...limits, '--for', '7d', '--reason', '<REASON>'),
    })
  })
  if (blocking.length <= maxWaivers) return steps
  const text =
    'For the other findings, save the report with `-o json=report.json`, and pass it to `waiver add --from`.'
  return [...steps, { text }]
}

/** A rule that has no result because of a finding gets the way out of that finding. */
const suggestWithoutResult = (
  unknown: readonly PlannedCheck[],
  { checks }: Report,
  settings: Settings,
  isSaved: boolean,
): readonly Action[] => {
  const unexplained = unknown.filter(({ check }) =>
    checks.some(({ id, unknown: gaps }) => id === check.id && gaps.some(({ causedBy }) => causedBy === null)),
  )
  if (unexplained.length === 0) return []
  const skip = writeSkipFlag(unexplained, settings, isSaved)
  const waivers = unexplained
    .filter(({ check }) => canWaiveResult(check))
    .slice(0, maxWaivers)
    .map(({ check: { id } }) =>
      toAction({
        text: `To let all pipelines go without ${id} for a day, give a reason`,
        command: preflight('waiver', 'add', id, '--for', '1d', '--reason', '<REASON>'),
      }),
    )
  const result = agree(unexplained.length, 'its result', 'their results')
  return skip === null ? waivers : [{ text: `To go without ${result} once, add \`${skip}\`.` }, ...waivers]
}

/** A gate sees the registered services, so a rule about them also stops the release with the fix. Undefined if no such rule does. */
const findBlockedFix = (
  blocking: readonly PlannedCheck[],
  settings: Settings,
  isSaved: boolean,
): WaysOut['blockedFix'] => {
  if (settings.gate !== 'pre-deploy' || blocking.length === 0) return undefined
  const skip = writeSkipFlag(blocking, settings, isSaved)
  return {
    checks: blocking.map(({ check }) => check.id),
    advice:
      skip === null
        ? 'To deploy the fix, accept the findings with `restate-preflight waiver add`, and check again.'
        : `To deploy the fix, add \`${skip}\` for that release only.`,
  }
}

/** Null if the checks cannot be skipped. The flag replaces the list of the profile. */
const writeSkipFlag = (
  skipped: readonly PlannedCheck[],
  { policy, skip }: Settings,
  isSaved: boolean,
): string | null => {
  const { requiredChecks = [] } = policy
  const mustRun = skipped.some(({ check }) => requiredChecks.some((one) => matchesSelector(one, check)))
  if (mustRun || isSaved) return null
  return `--skip ${shellWord([...skip, ...skipped.map(({ check }) => check.id)].join())}`
}
