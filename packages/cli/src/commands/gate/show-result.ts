import type { Plugin } from '@restate-preflight/core'
import { elapsed, formatUtcMinute } from '@restate-preflight/core/host'
import { type Report, systemClock } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import type { FormatName } from '@restate-preflight/reporters/formats'
import type { OutputFlags } from '../../flags/flags.ts'
import type { Output } from '../../output/outputs.ts'
import { outputFailure } from '../../output/standard-streams.ts'
import { standardStreams } from '../../output/streams.ts'
import { isShown, publishReport, writeToStderr } from '../../reports/write-formats.ts'
import { listCustomLines } from './custom-lines.ts'
import { ruleLines } from './rule-lines.ts'

interface ResultContext {
  readonly flags: OutputFlags & {
    readonly explain: boolean
    readonly from?: string | undefined
    readonly report?: string | undefined
  }
  readonly plugins: readonly Plugin[]
  readonly program: string | undefined
}

/** Writes the outputs, and prints the report to stderr. Returns false if a pass could not be written: nothing is deployed without its record. */
export const showResult = async (
  outputs: readonly Output<FormatName>[],
  report: Report,
  { flags, plugins, program }: ResultContext,
): Promise<boolean> => {
  const { passed } = report.gate
  const failures = await publishReport(outputs, report, {
    flags,
    plugins,
    program: passed ? undefined : program,
  })
  if (passed && outputs.length > 0 && (failures.length > 0 || (await outputFailure()) !== undefined))
    return false
  const isSilent = flags.problems && passed
  const file = flags.report ?? flags.from
  if (!isSilent && file !== undefined) process.stderr.write(`${printable(describeAge(file, report))}\n`)
  if (!isSilent && !outputs.some((output) => output.format === 'pretty' && isShown(output)))
    await writeToStderr(report, { flags, stderr: standardStreams(flags['no-color']).stderr, program })
  if (flags.explain)
    process.stderr.write(`${[...ruleLines(report), ...listCustomLines(report)].join('\n')}\n`)
  return true
}

const describeAge = (file: string, { run }: Report): string => {
  const ageMs = systemClock.now() - Date.parse(run.endedAt)
  const age = ageMs < 0 ? `${elapsed(-ageMs)} ahead of this machine's clock` : `${elapsed(ageMs)} old`
  return `${file} is ${age}. It shows the cluster at ${formatUtcMinute(run.endedAt)}.`
}
