import { PreflightError } from '@restate-preflight/core'
import type { DiffReport, Report } from '@restate-preflight/engine'
import type { History, RecordedCluster } from '../store/history.ts'
import { compareRuns } from './compare-runs.ts'

/**
 * What has changed from a time to the last run. It starts with the last run before that time, or else with the first report that is kept.
 * @throws PreflightError RP1224 if the last run has no report.
 */
export const comparePeriod = async (
  history: History,
  { id, name }: RecordedCluster,
  from: number,
): Promise<DiffReport> => {
  const [last] = await history.runs(id, { from: 0, limit: 1 })
  const diff = last && (await compareProfile(history, id, last.profile, from))
  if (diff === undefined)
    throw new PreflightError('RP1224', `The history has no report of ${name}.`, { target: name })
  // Only audits look for some findings.
  const ofAudits = last?.profile === 'audit' ? undefined : await compareProfile(history, id, 'audit', from)
  if (ofAudits === undefined) return diff
  const known = new Set(diff.lines.map(({ text }) => text))
  const listed = new Set(diff.differences.map((one) => one.id))
  return {
    ...diff,
    differences: [
      ...diff.differences,
      ...ofAudits.differences.filter((one) => one.kind === 'finding' && !listed.has(one.id)),
    ],
    lines: [
      ...diff.lines,
      ...ofAudits.lines.filter(({ kind, text }) => kind === 'finding' && !known.has(text)),
    ],
  }
}

const compareProfile = async (
  history: History,
  cluster: number,
  profile: string,
  from: number,
): Promise<DiffReport | undefined> => {
  const readReport = async (query: {
    readonly before?: number
    readonly isEarliestFirst?: boolean
  }): Promise<Report | null> => {
    const [run] = await history.runs(cluster, { from: 0, reportsOf: profile, limit: 1, ...query })
    return run === undefined ? null : history.report(run.id)
  }
  const after = await readReport({})
  const before = (await readReport({ before: from + 1 })) ?? (await readReport({ isEarliestFirst: true }))
  return before === null || after === null ? undefined : compareRuns(history, before, after)
}
