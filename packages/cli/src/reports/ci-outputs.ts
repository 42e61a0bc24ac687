import { appendFileSync } from 'node:fs'
import type { Snapshot } from '@restate-preflight/core'
import type { CiResult } from '@restate-preflight/reporters'
import { orNotWritten } from '@restate-preflight/core/host'
import type { CommandRun } from '../running/command-run.ts'
import { type Output, writeOutput, writeReport } from '../output/outputs.ts'
import type { StreamTraits } from '../output/streams.ts'
import { printWriteErrors } from './write-formats.ts'

/** The formats of a command that judges, but runs no checks. The default comes first. */
export const ciFormatNames = ['pretty', 'json', 'junit', 'markdown', 'github'] as const

interface End<Report> {
  readonly outputs: readonly Output<(typeof ciFormatNames)[number]>[]
  readonly exitCode: number
  readonly pretty: (report: Report, style: StreamTraits) => string
  readonly ci: (report: Report) => CiResult
  readonly snapshot?: Snapshot
}

/** Like `run.finish`, with the CI formats. A format that cannot be written does not prevent the others. */
export const finishForCi = async <Report extends object>(
  run: CommandRun,
  original: Report,
  { outputs, exitCode, pretty, ci, snapshot }: End<Report>,
): Promise<void> => {
  const { ciFormats } = await import('@restate-preflight/reporters')
  run.progress.done()
  process.exitCode = exitCode
  const report = run.completed(original, snapshot)
  const summary = process.env['GITHUB_STEP_SUMMARY'] ?? ''
  for (const { format, file } of outputs) {
    try {
      if (format === 'pretty' || format === 'json')
        writeReport([{ format, file }], run.streams.stdout, report, pretty)
      else writeOutput(ciFormats[format](ci(report)), file)
      if (format === 'github' && summary !== '')
        orNotWritten(summary, () => appendFileSync(summary, ciFormats.markdown(ci(report))))
    } catch (error) {
      printWriteErrors([error], run.streams.stderr)
    }
  }
}
