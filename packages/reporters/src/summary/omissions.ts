import { type Action, agree, counted, type ErrorRecord, list, nodeName } from '@restate-preflight/core'
import { actionsFor, capitalized, formatUtcMinute } from '@restate-preflight/core/host'
import { describeComparison, historyFailureTexts, isUnreached, type Report } from '@restate-preflight/engine'
import { listed } from '../screen/layout.ts'
import { nodesOutOfReach } from './plugin-lines.ts'

/** Something that the user has asked for, and that the run has not done or not counted. */
export interface Omission {
  /** In sentences. */
  readonly text: string
  /** Further lines, such as errors. */
  readonly details?: readonly string[]
  readonly steps?: readonly Action[]
  /** Set if it describes the configuration or a new history, and nothing that has failed. */
  readonly isAboutSetup?: true
  /** Set if it shows the way past a check that has stopped the gate. */
  readonly isAboutGate?: true
}

/** What a run has left out because of its connection, its configuration or its history. */
export const findOmissions = (report: Report, isVerbose: boolean): readonly Omission[] => [
  ...ofNodes(report, isVerbose),
  ...ofHistory(report),
  ...ofConnection(report),
  ...describeFirstRelease(report),
  ...describeWaivedResults(report),
  ...describeWaysOut(report),
  ...describeBlockedFix(report),
]

/** An error that has kept checks from running, with its steps. */
export const describeError = ({ message, code, actions = [] }: ErrorRecord): Omission => ({
  text: `${message} (${code})`,
  steps: actions,
})

/** The omissions in a few words each, for the last line. Those that decide the gate are already its reason. */
export const nameOmissions = (report: Report): readonly string[] => {
  const { history, requiredWithoutResult, gate, verdict } = report
  const decisive = verdict === 'inconclusive' ? gate.reasons[0]?.rule : undefined
  const parts: string[] = []
  if (history !== undefined && decisive !== 'require-history') parts.push(historyFailureTexts[history.failed])
  if (requiredWithoutResult !== undefined && decisive !== 'required-results')
    parts.push(`${listed(requiredWithoutResult, 5)} had no result`)
  const waived = report.checks.flatMap(({ id, waiver }) => (waiver === undefined ? [] : id))
  if (waived.length > 0) parts.push(`${listed(waived, 5)} waived without a result`)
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

const ofHistory = ({ history, firstRecordedRun, comparedWith, gate, run }: Report): readonly Omission[] => {
  const isRefused = gate.reasons.some(({ rule }) => rule === 'require-history')
  const steps = isRefused ? listHistorySteps(history?.error ?? comparedWith?.error, run.profile) : []
  if (comparedWith !== undefined)
    return [{ text: describeComparison(comparedWith), steps, ...(!isRefused && { isAboutSetup: true }) }]
  if (history === undefined) return firstRecordedRun ? [{ text: firstRunText, isAboutSetup: true }] : []
  const { failed, error, notChecked } = history
  const cause = `${capitalized(historyFailureTexts[failed])}: ${error.message.replace(/\.$/u, '')} (${error.code}).`
  return [{ text: notChecked.length === 0 ? cause : `${cause} Not checked: ${list(notChecked)}.`, steps }]
}

const listHistorySteps = (error: ErrorRecord | null | undefined, profile: string): readonly Action[] => [
  ...(error ? actionsFor(error) : []),
  { text: `To go without the history, set \`policy: { requireHistory: false }\` in the profile ${profile}.` },
]

const ofConnection = ({ requiredWithoutResult = [], checks, scope }: Report): readonly Omission[] => {
  const unreached = checks.filter(
    (check) => requiredWithoutResult.includes(check.id) && isUnreached(check, scope),
  )
  return [...Map.groupBy(unreached, ({ reason }) => reason)].map(([reason, same]) => {
    const ids = same.map(({ id }) => id)
    const them = agree(ids.length, 'it', 'them')
    return {
      text: `${list(ids)} ${agree(ids.length, 'is', 'are')} required, but ${reason ?? 'this machine cannot reach all nodes'}.`,
      steps: [
        {
          text: 'Pass a node with `-s` and the Admin API with `--admin-url`, on a machine that reaches them.',
        },
        {
          text: `To go without ${them} here, add \`--skip ${ids.join()}\`, or the same \`skip\` to the profile.`,
        },
      ],
    }
  })
}

const describeFirstRelease = ({ customChecks }: Report): readonly Omission[] =>
  customChecks?.firstRelease === undefined ? [] : [{ text: customChecks.firstRelease, isAboutSetup: true }]

const describeWaivedResults = ({ checks }: Report): readonly Omission[] =>
  checks.flatMap(({ id, waiver }) =>
    waiver === undefined
      ? []
      : {
          text: `${id} had no result. The waiver ${waiver.id} accepts this until ${formatUtcMinute(waiver.expiresAt)}: ${waiver.reason}`,
          isAboutSetup: true,
        },
  )

const describeWaysOut = ({ customChecks }: Report): readonly Omission[] => {
  if (customChecks?.actions === undefined) return []
  const text = 'To go on before this is fixed:'
  return [{ text, isAboutSetup: true, isAboutGate: true, steps: customChecks.actions }]
}

const describeBlockedFix = ({ customChecks }: Report): readonly Omission[] => {
  if (customChecks?.blockedFix === undefined) return []
  const { checks, advice } = customChecks.blockedFix
  const text = `${listed(checks)} ${agree(checks.length, 'checks', 'check')} the services that are already registered, and would also stop the release with the fix.`
  return [{ text, isAboutSetup: true, isAboutGate: true, steps: [{ text: advice }] }]
}
