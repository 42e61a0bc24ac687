import { type Action, agree, counted, type ErrorRecord, list, nodeName } from '@restate-preflight/core'
import { capitalized } from '@restate-preflight/core/host'
import { describeComparison, historyFailureTexts, type Report } from '@restate-preflight/engine'
import { listed } from '../screen/layout.ts'
import { nodesOutOfReach } from './plugin-lines.ts'

/** Something that the user has asked for, and that the run has not done or not counted. */
export interface Omission {
  /** In sentences. */
  readonly text: string
  /** Further lines, such as errors. */
  readonly details?: readonly string[]
  readonly steps?: readonly Action[]
  /** The configuration with which it would stop the gate. */
  readonly setting?: { readonly advice: string; readonly lines: readonly string[] }
  /** Set if it describes the configuration or a new history, and nothing that has failed. */
  readonly isAboutSetup?: true
  /** Set if it shows the way past a check that has stopped the gate. */
  readonly isAboutGate?: true
}

/** What a run has left out because of its connection, its configuration or its history. */
export const findOmissions = (report: Report, isVerbose: boolean): readonly Omission[] => [
  ...ofNodes(report, isVerbose),
  ...ofCustomChecks(report, isVerbose),
  ...ofHistory(report),
  ...ofConnection(report),
  ...describeBlockedFix(report),
]

/** An error that has kept checks from running, with its steps. */
export const describeError = ({ message, code, actions = [] }: ErrorRecord): Omission => ({
  text: `${message} (${code})`,
  steps: actions,
})

/** The omissions in a few words each, for the last line. Those that decide the gate are already its reason. */
export const nameOmissions = (report: Report): readonly string[] => {
  const { history, skippedRequired, requiredWithoutResult, gate, verdict } = report
  const decisive = verdict === 'inconclusive' ? gate.reasons[0]?.rule : undefined
  const parts: string[] = []
  if (history !== undefined && decisive !== 'require-history') parts.push(historyFailureTexts[history.failed])
  if (skippedRequired !== undefined && skippedRequired.configuration.length > 0) {
    const { checks } = skippedRequired
    parts.push(`${list(checks)} ${agree(checks.length, 'was', 'were')} skipped`)
  }
  if (requiredWithoutResult !== undefined) parts.push(`${listed(requiredWithoutResult, 5)} had no result`)
  return parts
}

/** What a run has not seen in a few words each, for a single line that stands for the whole report. */
export const nameGaps = (report: Report): readonly string[] => {
  const parts: string[] = []
  const away = nodesOutOfReach(report)
  if (away.length > 0) parts.push(`without ${listed(away.map(nodeName))}`)
  if (report.firstRecordedRun) parts.push('no earlier run to compare with')
  return parts
}

const firstRunText = 'Nothing was compared, because the history has no earlier run of this cluster.'

const maxReasons = 3

const ofNodes = (report: Report, isVerbose: boolean): readonly Omission[] => {
  const away = nodesOutOfReach(report)
  if (away.length === 0) return []
  const left = report.checks.filter(({ outOfReach = [] }) => outOfReach.length > 0)
  const them = agree(away.length, 'it', 'them')
  const names = isVerbose ? `: ${left.map(({ id }) => id).join(', ')}` : ''
  const reasons = new Set(away.flatMap(({ error }) => error?.failedLayer ?? []))
  return [
    {
      text: `This machine cannot reach ${listed(away.map(nodeName))}. The cluster sees ${them} as alive. ${counted(left.length, 'check')} ${agree(left.length, 'does', 'do')} not cover ${them}${names}.`,
      details: [...reasons].slice(0, maxReasons),
      steps: away[0]?.error?.actions ?? [],
    },
  ]
}

const ofCustomChecks = ({ customChecks }: Report, isVerbose: boolean): readonly Omission[] => {
  if (customChecks === undefined) return []
  const { notes, configuration: lines } = isVerbose ? customChecks : (customChecks.brief ?? customChecks)
  // A single note only has the number of checks, which the line of their plugin shows.
  if (notes.length < 2) return []
  const advice = 'To let these checks stop the gate, set this in the configuration:'
  return [
    { text: notes.join(' '), isAboutSetup: true, ...(lines !== undefined && { setting: { advice, lines } }) },
  ]
}

const ofHistory = ({ history, firstRecordedRun, comparedWith }: Report): readonly Omission[] => {
  if (comparedWith !== undefined) return [{ text: describeComparison(comparedWith), isAboutSetup: true }]
  if (history === undefined) return firstRecordedRun ? [{ text: firstRunText, isAboutSetup: true }] : []
  const { failed, error, notChecked } = history
  const cause = `${capitalized(historyFailureTexts[failed])}: ${error.message.replace(/\.$/u, '')} (${error.code}).`
  return [{ text: notChecked.length === 0 ? cause : `${cause} Not checked: ${list(notChecked)}.` }]
}

const ofConnection = ({ skippedRequired, checks }: Report): readonly Omission[] => {
  if (skippedRequired === undefined) return []
  const skipped = checks.filter(({ id }) => skippedRequired.checks.includes(id))
  const sentences = [...Map.groupBy(skipped, ({ reason }) => reason)].map(([reason, same]) => {
    const predicate = agree(same.length, 'is required, but was skipped', 'are required, but were skipped')
    return `${list(same.map(({ id }) => id))} ${predicate}: ${reason}.`
  })
  const lines = skippedRequired.configuration
  const advice = 'To stop the gate in this case, set this in the configuration:'
  return [{ text: sentences.join(' '), ...(lines.length > 0 && { setting: { advice, lines } }) }]
}

const describeBlockedFix = ({ customChecks }: Report): readonly Omission[] => {
  if (customChecks?.blockedFix === undefined) return []
  const { checks, advice } = customChecks.blockedFix
  const text = `${listed(checks)} ${agree(checks.length, 'checks', 'check')} the services that are already registered, and would also stop the release with the fix.`
  return [{ text, isAboutSetup: true, isAboutGate: true, steps: [{ text: advice }] }]
}
