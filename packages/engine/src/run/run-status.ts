import { errorCodes, hasCode, isCounted } from '@restate-preflight/core/host'
import type { CheckReport, StatusReport } from '../report/report.ts'
import { fails } from '../report/verdict.ts'
import type { RunInput } from './run-types.ts'
import { runChecks } from './run.ts'
import { isAwaited } from '../report/gate.ts'

/**
 * The state of a cluster. It is a check that does not wait, so the two cannot contradict each other about the same reads. A recording
 * already contains its re-checks, so they are used.
 */
export const runStatus = async (input: RunInput): Promise<StatusReport> => {
  const { report } = await runChecks({
    ...input,
    settleMs: 0,
    confirm: input.source.live ? 'off' : input.confirm,
  })
  const { schemaVersion, tool, run, scope, cluster, errors, findings } = report
  const failures = findings
    .filter((finding) => isCounted(finding) && fails(finding.severity, input.policy.failOn))
    .map(({ check, severity, summary, targets }) => ({ check, severity, summary, targets }))
  const unreached = report.gate.reasons.flatMap(({ rule, checks }) =>
    rule === 'required-results' ? checks : [],
  )
  const unknownChecks = report.checks
    .filter((check) => unreached.includes(check.id) || (isAwaited(check, report) && !onlyNeedsTime(check)))
    .map(({ id }) => id)
  return {
    schemaVersion,
    tool,
    run,
    scope,
    cluster,
    failures,
    ...(unknownChecks.length > 0 && { unknownChecks }),
    errors,
  }
}

/** Whether nothing has failed to be read, and the check only waits for a later read. */
const onlyNeedsTime = ({ outcome, unknown }: CheckReport): boolean =>
  outcome !== 'error' &&
  unknown.every(({ error }) => hasCode(error, errorCodes.stuckOrBusy, errorCodes.notKnownYet))
