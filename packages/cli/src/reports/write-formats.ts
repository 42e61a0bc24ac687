import { list, type Plugin } from '@restate-preflight/core'
import type { AllClustersReport, Report } from '@restate-preflight/engine'
import type { ReporterOptions } from '@restate-preflight/reporters'
import {
  type AllClustersFormat,
  allClustersFormats,
  type FormatName,
  formatOf,
  formats,
  printable,
} from '@restate-preflight/reporters/formats'
import { checkPage } from '../help/check-page.ts'
import { formatCommandError, chooseErrorExitCode } from '../running/errors.ts'
import type { OutputFlags } from '../flags/flags.ts'
import { writeOutput, type Output } from '../output/outputs.ts'
import { standardStreams, type StreamTraits } from '../output/streams.ts'

interface FormatContext {
  readonly flags: OutputFlags
  readonly stdout: StreamTraits
  readonly plugins: readonly Plugin[]
  readonly env: Readonly<Record<string, string | undefined>>
  /** The program that `gate` did not run. */
  readonly program?: string | undefined
}

/** Sets the exit code of a report, and writes it in all requested formats. Prints and returns the errors. */
export const publishReport = async (
  outputs: readonly Output<FormatName>[],
  report: Report,
  context: Omit<FormatContext, 'stdout' | 'env'>,
): Promise<readonly unknown[]> => {
  const { stdout, stderr } = standardStreams(context.flags['no-color'])
  process.exitCode = report.gate.exitCode
  const failures = await writeFormats(outputs, report, { ...context, stdout, env: process.env })
  printWriteErrors(failures, stderr)
  return failures
}

/** Writes a report in all requested formats and returns the errors. A failed format does not prevent the others. */
export const writeFormats = (
  outputs: readonly Output<FormatName>[],
  report: Report,
  context: FormatContext,
): Promise<readonly unknown[]> => writeEach(outputs, (output) => writeFormat(output, report, context))

/** The same for the reports of all clusters. */
export const writeAllClusters = (
  outputs: readonly Output<AllClustersFormat>[],
  report: AllClustersReport,
  context: Omit<FormatContext, 'plugins' | 'env'>,
): Promise<readonly unknown[]> =>
  writeEach(outputs, async ({ format, file }) => {
    const reporter = await allClustersFormats[format]()
    writeOutput(reporter(report, optionsFor(file, context)), file)
  })

/** Prints the report of `gate`, whose stdout belongs to its command. */
export const writeToStderr = async (
  report: Report,
  { flags, stderr, program }: Pick<FormatContext, 'flags' | 'program'> & { readonly stderr: StreamTraits },
): Promise<void> => {
  const pretty = await formats.pretty.load()
  process.stderr.write(pretty(report, optionsFor(null, { flags, stdout: stderr, program })))
}

/** Whether an output goes to stdout or stderr. */
export const isShown = ({ file }: Output<string>): boolean =>
  file === null || file === '/dev/stdout' || file === '/dev/stderr'

/** If all outputs are files, prints the problems of a run that has not passed, its result and the files. With `-q`, a pass prints nothing. */
export const printResultIfOnlyFiles = async (
  outputs: readonly Output<string>[],
  report: Report | AllClustersReport,
  { flags, failures }: { readonly flags: OutputFlags; readonly failures: readonly unknown[] },
): Promise<void> => {
  const hasPassed = 'reports' in report ? report.exitCode === 0 : report.gate.passed
  if (outputs.some(isShown) || (hasPassed && flags.problems)) return
  const { allPretty, allResultText, gradedResultText, nameGaps, pretty } =
    await import('@restate-preflight/reporters')
  if (!hasPassed) {
    const { width, color } = standardStreams(flags['no-color']).stderr
    const options: ReporterOptions = { width, color, problemsOnly: true }
    const problems =
      'reports' in report ? allPretty(report, options) : pretty(report, { ...options, withoutResult: true })
    process.stderr.write(`${problems}\n`)
  }
  const result =
    'reports' in report ? allResultText(report) : [gradedResultText(report), ...nameGaps(report)].join(' · ')
  // The errors name the files that were not written.
  const files = failures.length > 0 ? '' : ` · wrote ${list(outputs.flatMap(({ file }) => file ?? []))}`
  process.stderr.write(`${printable(result + files)}\n`)
}

const writeEach = async <Format extends string>(
  outputs: readonly Output<Format>[],
  write: (output: Output<Format>) => Promise<void>,
): Promise<readonly unknown[]> => {
  const failures: unknown[] = []
  for (const output of outputs) await write(output).catch((error: unknown) => failures.push(error))
  return failures
}

/** Reports the formats that could not be written. This only changes the exit code if it would be 0. */
export const printWriteErrors = (failures: readonly unknown[], stderr: StreamTraits): void => {
  for (const failure of failures) {
    process.exitCode ||= chooseErrorExitCode(failure)
    process.stderr.write(formatCommandError(failure, [], stderr))
  }
}

const writeFormat = async (
  { format, file }: Output<FormatName>,
  report: Report,
  context: FormatContext,
): Promise<void> => {
  const { load, withPages = false } = formatOf(format)
  const reporter = await load()
  const options = optionsFor(file, context)
  const pages = withPages ? await pagesOf(report, context.plugins) : new Map<string, string>()
  writeOutput(reporter(report, { ...options, pages }), file)
  const summary = context.env['GITHUB_STEP_SUMMARY'] ?? ''
  if (format === 'github' && summary !== '') {
    const { appendStepSummary } = await import('./step-summary.ts')
    appendStepSummary(report, summary)
  }
}

/** Files are written without colors. */
const optionsFor = (
  file: string | null,
  { flags, stdout, program }: Pick<FormatContext, 'flags' | 'stdout' | 'program'>,
): ReporterOptions => ({
  width: stdout.width,
  color: stdout.color && file === null,
  verbose: flags.verbose,
  problemsOnly: flags.problems,
  program,
})

/** The pages of checks that have findings. */
const pagesOf = async (
  { findings }: Report,
  plugins: readonly Plugin[],
): Promise<ReadonlyMap<string, string>> => {
  const ids = [...new Set(findings.map(({ check }) => check))]
  const pages = await Promise.all(ids.map(async (id) => [id, await checkPage(plugins, id)] as const))
  return new Map(pages.flatMap(([id, page]) => (page === null ? [] : [[id, page] as const])))
}
