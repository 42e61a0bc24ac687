import { type Config, PreflightError } from '@restate-preflight/core'
import { parseReport, type Report } from '@restate-preflight/engine'
import { notify } from '../output/notices.ts'
import { unknownToWriter } from './added-checks.ts'
import type { ReportV1 } from './report-v1.ts'

const upgraded = new WeakSet<Report>()

/**
 * Parses a report of the current format or of 1.x.
 * @throws PreflightError RP1202 or RP1214.
 */
export const parseAnyReport = async (text: string, file: string): Promise<Report> => {
  const current = /"schemaVersion":\s*"1\./u.test(text) ? await upgradedText(text, file) : null
  const report = parseReport(current ?? text, file)
  if (current === null) return report
  upgraded.add(report)
  return report
}

/** Null if the text is not a report 1.x after all. */
const upgradedText = async (text: string, file: string): Promise<string | null> => {
  const { upgradeReport } = await import('./report-v1.ts')
  try {
    const report = JSON.parse(text) as ReportV1
    return String(report.schemaVersion).startsWith('1.') ? JSON.stringify(upgradeReport(report)) : null
  } catch (cause) {
    if (cause instanceof SyntaxError) return null
    throw new PreflightError('RP1214', `${file} is not a valid report: it is incomplete`, {
      target: file,
      cause,
    })
  }
}

/** The checks that a gate can require of a report. It cannot contain checks that were added later, so these count only if `named` has their ID. */
export const expectedIn = (
  report: Report,
  wanted: readonly string[],
  { named, config }: { readonly named: readonly string[]; readonly config: Config },
): readonly string[] => {
  const later = upgraded.has(report)
    ? wanted.filter((id) => report.checks.every((check) => check.id !== id))
    : unknownToWriter(report, config)
  const lacking = wanted.filter((id) => later.includes(id) && !named.includes(id))
  // If the report knows none of the selected checks, it says nothing about them.
  if (lacking.length === 0 || lacking.length === wanted.length) return wanted
  notify(
    `The report is from an earlier release, and lacks ${lacking.join(', ')}. The gate decides without them.`,
  )
  return wanted.filter((id) => !lacking.includes(id))
}
