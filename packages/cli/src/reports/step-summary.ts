import { appendFileSync } from 'node:fs'
import type { Report } from '@restate-preflight/engine'
import { stepSummary } from '@restate-preflight/reporters'
import { orNotWritten } from '@restate-preflight/core/host'

/**
 * Appends the report to the summary of a step in GitHub Actions, which may already have content.
 * @throws PreflightError RP1205
 */
export const appendStepSummary = (report: Report, file: string): void =>
  orNotWritten(file, () => appendFileSync(file, stepSummary(report)))
