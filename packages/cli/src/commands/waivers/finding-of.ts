import { PreflightError, type Finding } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'

/**
 * Finds a finding of a report by ID, by fingerprint, or by a check with a single finding.
 * @throws PreflightError RP1017
 */
export const findingOf = ({ findings }: Report, word: string): Finding => {
  const exact = findings.find(({ id, fingerprint }) => id === word || fingerprint === word)
  if (exact !== undefined) return exact
  const ofCheck = findings.filter(({ check }) => check === word)
  const [only] = ofCheck
  if (only !== undefined && ofCheck.length === 1) return only
  const known = (ofCheck.length > 0 ? ofCheck : findings)
    .slice(0, maxNamed)
    .map(({ fingerprint }) => fingerprint)
  const hint = known.length === 0 ? ' It has no findings.' : ` Its findings are ${known.join(', ')}.`
  const message =
    ofCheck.length > 1
      ? `The report has ${ofCheck.length} findings of ${word}.${hint}`
      : `The report has no finding "${word}".${hint}`
  throw new PreflightError('RP1017', message, { target: word })
}

const maxNamed = 5

/** The fields of a waiver for a finding: its fingerprint, and the accepted severity and magnitude. */
export const buildWaiverFields = ({
  fingerprint,
  severity,
  magnitude,
  note,
}: Finding): Readonly<Record<string, unknown>> => ({
  fingerprint,
  // Informational findings do not count. If the severity is from consequences, it would also accept later outages.
  ...(severity === 'info' || note !== null ? {} : { severity }),
  maxMagnitude: magnitude,
})

/** What a user may not expect of the waiver for a finding. `acceptedSeverity` is the value of `--severity`. */
export const noteWaiverEffects = (
  { check, message, key, severity, note }: Finding,
  acceptedSeverity: string | undefined,
): readonly string[] => [
  ...(note === null || acceptedSeverity !== undefined
    ? []
    : [
        `${check} still counts while it is ${note}. To accept this too, remove the waiver and add it with --severity ${severity}.`,
      ]),
  ...(message === 'reported' && key === null
    ? [
        `The finding of ${check} has no key, so the waiver also covers findings of this check with a different title. To tell them apart, pass a \`key\` to \`report\` in the check.`,
      ]
    : []),
]
