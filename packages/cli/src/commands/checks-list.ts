import * as Flags from '@oclif/core/flags'
import { checkCostText } from '@restate-preflight/core/host'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, judgementFlags, outputFlags } from '../flags/flags.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { prepare } from '../check/prepare.ts'
import { standardStreams } from '../output/streams.ts'

export default class ChecksList extends PreflightCommand {
  static override summary = 'List the checks of all loaded plugins.'
  static override flags = {
    ...configFlags,
    select: judgementFlags.select,
    skip: judgementFlags.skip,
    output: outputFlags.output,
    verbose: Flags.boolean({ char: 'v', description: 'show the requests that each check needs' }),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(ChecksList)
    const loaded = await this.readConfig(flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const { planned } = (await prepare(loaded, this.settingsFrom(loaded, flags), { all: true })).plan
    const rows = planned
      .map(({ check, severity, required }) => ({
        id: check.id,
        severity: severity ?? check.severity,
        required,
        per: check.per,
        tags: check.tags ?? [],
        summary: check.should,
        cost: checkCostText(check),
      }))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
    const width = Math.max(...rows.map(({ id }) => id.length))
    const lines = rows.map(
      ({ id, severity, summary, cost }) =>
        `${id.padEnd(width)}  ${severity.padEnd(8)}  ${summary}\n${flags.verbose ? `${' '.repeat(width + 12)}${cost}\n` : ''}`,
    )
    writeReport(outputs, standardStreams().stdout, rows, () => lines.join(''))
  }
}
