import * as Flags from '@oclif/core/flags'
import { loadWaiverEditing } from '@restate-preflight/config'
import { selectCluster } from '@restate-preflight/engine'
import { PreflightCommand } from '../../running/base-command.ts'
import { acceptanceFlags, configFlags, outputFlags } from '../../flags/flags.ts'
import { parseOutputs, writeReport } from '../../output/outputs.ts'
import { readReport } from '../../connect/source.ts'
import { standardStreams } from '../../output/streams.ts'
import { listedWaivers } from './listed-waivers.ts'
import { readWaiverFile, waiverFileOf } from '../../settings/waiver-file.ts'

export default class WaiverList extends PreflightCommand {
  static override summary = 'List waivers and their state.'
  static override examples = ['<%= config.bin %> waiver list']
  static override description = `A waiver is active, expiring (within 7 days) or expired. With the JSON report of a check that used these waivers, the list also shows which waivers are unused, outgrown (the finding got worse) or could not be evaluated. With --cluster, the waivers of the other configured clusters are marked.`
  static override flags = {
    ...configFlags,
    waivers: acceptanceFlags.waivers,
    from: Flags.string({ description: 'show their state in this JSON report', helpValue: 'REPORT' }),
    output: outputFlags.output,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(WaiverList)
    const loaded = await this.readConfig(flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const settings = this.settingsFrom(loaded, flags)
    const file = waiverFileOf(loaded, settings)
    const { readWaiverSet } = await loadWaiverEditing()
    const now = new Date()
    const all = readWaiverSet(readWaiverFile(file), file.label, {
      checkIds: null,
      nowMs: now.getTime(),
    })
    const report = flags.from === undefined ? null : await readReport(flags.from)
    const waivers = flags.cluster === undefined ? all : selectCluster(all, settings)
    const listed = listedWaivers(waivers, report, now.toISOString(), settings.clusterNames)
    const { waiversPretty } = await import('@restate-preflight/reporters')
    writeReport(outputs, standardStreams(flags['no-color']).stdout, listed, waiversPretty)
  }
}
