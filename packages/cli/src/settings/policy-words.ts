import type { Settings } from '@restate-preflight/config'
import type { Severity } from '@restate-preflight/core'
import { formatDuration } from '@restate-preflight/core/host'
import { needsHistory } from '@restate-preflight/engine'

type Judging = Pick<Settings, 'failOn' | 'failOnUnknown' | 'policy'> &
  Partial<Pick<Settings, 'gate' | 'isAudit'>>

/** The rules of a gate as sentences, for `config validate`. */
export const policyWords = ({ failOn, failOnUnknown, policy, ...profile }: Judging): readonly string[] => [
  failOn === 'never' ? 'Findings never fail the gate.' : `The gate fails on ${findingsOf(failOn)}.`,
  unknownWords[failOnUnknown],
  ...Object.entries(policy.maxFindings ?? {}).map(
    ([severity, most]) => `The gate fails on more than ${most} ${findingsOf(severity as Severity)}.`,
  ),
  ...(policy.requiredChecks === undefined || policy.requiredChecks.length === 0
    ? []
    : [`It is inconclusive if ${policy.requiredChecks.join(' or ')} is unknown.`]),
  ...(policy.minCoverage === undefined
    ? []
    : [`It is inconclusive if the coverage is below ${Math.round(policy.minCoverage * 1_000) / 10}%.`]),
  policy.maxAgeMs === undefined
    ? 'The gate command is inconclusive if the snapshot or report is older than 1h.'
    : `It is inconclusive if the snapshot or report is older than ${formatDuration(policy.maxAgeMs)}.`,
  ...(needsHistory({ policy, ...profile })
    ? ['If it uses a history, it is inconclusive if that cannot be read or written.']
    : []),
  'The gate command is inconclusive if a waiver that covers a finding has expired since the check.',
  'With gate --report, it is inconclusive if the report does not contain a required check.',
]

const findingsOf = (severity: Severity): string =>
  severity === 'critical' ? 'critical findings' : `findings of ${severity} severity or higher`

const unknownWords: Readonly<Record<Settings['failOnUnknown'], string>> = {
  required: 'It is inconclusive if a required check is unknown.',
  any: 'It is inconclusive if any check is unknown.',
  never: 'Unknown checks are ignored unless every check is unknown.',
}
