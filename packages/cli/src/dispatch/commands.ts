import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { loadWaiverEditing } from '@restate-preflight/config'
import { counted, PreflightError } from '@restate-preflight/core'
import { useByClock } from '@restate-preflight/engine'
import { json, printable } from '@restate-preflight/reporters/formats'
import { PreflightCommand } from '../running/base-command.ts'
import { acceptanceFlags, configFlags, outputFlags } from '../flags/flags.ts'
import { parseOutputs, writeOutput, writeReport } from '../output/outputs.ts'
import { readReport, readSourceText } from '../connect/source.ts'
import { standardStreams } from '../output/streams.ts'
import { waiverFileOf } from '../settings/waiver-file.ts'
import { type Baseline, baselineOf, parseBaseline } from '../compat/baseline.ts'

class BaselineWrite extends PreflightCommand {
  static override args = { report: Args.string({ ignoreStdin: true }) }
  static override flags = { from: Flags.string(), output: Flags.string({ char: 'o' }) }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(BaselineWrite)
    const [file, second] = [args.report, flags.from].filter((each) => each !== undefined)
    if (file === undefined || second !== undefined)
      throw new PreflightError('RP1007', 'Give one report: baseline write REPORT.')
    const baseline = baselineOf(await readReport(file))
    writeOutput(json(baseline), flags.output ?? null)
    if (flags.output !== undefined) this.log(`${flags.output}: ${titleOf(baseline)}.`)
  }
}

class BaselineShow extends PreflightCommand {
  static override args = { file: Args.string({ ignoreStdin: true, required: true }) }
  static override flags = { output: outputFlags.output, 'no-color': outputFlags['no-color'] }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(BaselineShow)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const baseline = parseBaseline(await readSourceText(args.file), args.file)
    const lines = [
      `${titleOf(baseline)} at ${baseline.takenAt}`,
      ...baseline.findings.map(({ severity, check, symptom }) => `${severity} ${check} ${symptom}`),
    ]
    writeReport(outputs, standardStreams().stdout, baseline, () => `${printable(lines).join('\n')}\n`)
  }
}

const titleOf = ({ findings, cluster }: Baseline): string =>
  `${counted(findings.length, 'finding')} of ${cluster.name ?? 'a cluster without a name'}`

/** Unlike `waiver remove --expired`, it has a dry run, and can remove the waivers that a report did not use. */
class WaiverPrune extends PreflightCommand {
  static override flags = {
    config: configFlags.config,
    waivers: acceptanceFlags.waivers,
    from: Flags.string(),
    'dry-run': Flags.boolean(),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(WaiverPrune)
    const loaded = await this.readConfig(flags)
    const { text, label, path } = waiverFileOf(loaded, this.settingsFrom(loaded, flags))
    const { readWaivers, withoutWaivers } = await loadWaiverEditing()
    const now = new Date()
    const context = { checkIds: null, nowMs: now.getTime() }
    const uses = flags.from === undefined ? [] : ((await readReport(flags.from)).waivers?.entries ?? [])
    const ids = readWaivers(text, label, context)
      .waivers.filter(
        (waiver) =>
          useByClock(waiver, now.toISOString()).state === 'expired' ||
          uses.some(({ id, state }) => id === waiver.id && state === 'unused'),
      )
      .map(({ id }) => id)
    if (ids.length === 0) return this.log(`${label}: nothing to remove.`)
    if (!flags['dry-run']) writeOutput(withoutWaivers(text, label, new Set(ids), context), path)
    this.log(`${label}: ${flags['dry-run'] ? 'would remove' : 'removed'} ${ids.join(', ')}.`)
  }
}

/** Commands of earlier versions. oclif does not know them, so they are not in the help. */
export const earlierCommands = {
  'baseline write': BaselineWrite,
  'baseline show': BaselineShow,
  'waiver prune': WaiverPrune,
}
