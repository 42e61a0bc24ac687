import { agree, list } from '@restate-preflight/core'
import { capitalized } from '@restate-preflight/core/host'
import { historyFailureTexts, type Report } from '@restate-preflight/engine'

/** Something that the user has asked for, and that the run has not done or not counted. */
export interface Omission {
  /** In sentences. */
  readonly text: string
  /** The configuration with which it would stop the gate. */
  readonly setting?: { readonly advice: string; readonly lines: readonly string[] }
}

/** What a run has left out because of its history or its connection. */
export const findOmissions = (report: Report): readonly Omission[] => [
  ...ofHistory(report),
  ...ofConnection(report),
]

/** The omissions in a few words each, for the last line. Those that decide the gate are already its reason. */
export const nameOmissions = ({ history, skippedRequired, gate, verdict }: Report): readonly string[] => {
  const decisive = verdict === 'inconclusive' ? gate.reasons[0]?.rule : undefined
  const parts: string[] = []
  if (history !== undefined && decisive !== 'require-history') parts.push(historyFailureTexts[history.failed])
  if (skippedRequired !== undefined && skippedRequired.configuration.length > 0) {
    const { checks } = skippedRequired
    parts.push(`${list(checks)} ${agree(checks.length, 'was', 'were')} skipped`)
  }
  return parts
}

const ofHistory = ({ history }: Report): readonly Omission[] => {
  if (history === undefined) return []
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
