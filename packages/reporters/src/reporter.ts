import type { AllClustersReport, Report } from '@restate-preflight/engine'

/** Display options. They determine how much of a report is shown and how, but not its content. */
export interface ReporterOptions {
  /** Width of the terminal. Default 100, minimum 60. */
  readonly width?: number
  /** Whether to use ANSI colors. Default false. Colors only repeat what symbols and words show. */
  readonly color?: boolean
  /** Also shows all checks, all findings, their evidence, times and numbers. */
  readonly verbose?: boolean
  /** Only shows problems. */
  readonly problemsOnly?: boolean
  /** Leaves out the last line, because the caller prints the result. */
  readonly withoutResult?: boolean
  /** The program that `gate` runs if the report passes. Its arguments may be secrets. */
  readonly program?: string | undefined
  /** The documentation of checks with findings as Markdown, by ID, for formats that include it. */
  readonly pages?: ReadonlyMap<string, string>
}

/**
 * A pure function that converts a report to a text with a final newline. The report already contains the verdict and the exit code.
 */
export type Reporter = (report: Report, options?: ReporterOptions) => string

/** The same for the reports of all clusters. */
export type AllClustersReporter = (report: AllClustersReport, options?: ReporterOptions) => string
