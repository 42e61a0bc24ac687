import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { checkCostText, pluginOf } from '@restate-preflight/core/host'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, judgementFlags, outputFlags } from '../flags/flags.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { prepare } from '../plugins/prepare.ts'
import { standardStreams } from '../output/streams.ts'

export default class ChecksList extends PreflightCommand {
  /** `checks` has only this command. */
  static override hiddenAliases = ['checks']
  static override summary = 'List the checks of all loaded plugins.'
  static override examples = [
    '<%= config.bin %> checks list',
    '<%= config.bin %> checks list health tag:metadata',
    '<%= config.bin %> checks list consistency -v',
  ]
  static override strict = false
  static override args = {
    what: Args.string({
      ignoreStdin: true,
      description: 'a profile, or checks selected by ID, glob, plugin or tag:NAME',
      name: 'PROFILE|CHECK…',
    }),
  }
  static override flags = {
    ...configFlags,
    select: judgementFlags.select,
    skip: judgementFlags.skip,
    output: outputFlags.output,
    verbose: Flags.boolean({ char: 'v', description: 'show the requests that each check needs' }),
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(ChecksList)
    const loaded = await this.readConfig(flags)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const settings = this.settingsFromArgs(loaded, flags, argv)
    // For a named profile, the list has the checks that it runs.
    const { plan, plugins } = await prepare(loaded, settings, { all: argv[0] !== settings.profile })
    const rows = plan.planned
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
    const { checkListPretty } = await import('@restate-preflight/reporters')
    const inOrder = plugins.flatMap(({ namespace }) => rows.filter(({ id }) => pluginOf(id) === namespace))
    writeReport(outputs, standardStreams().stdout, rows, (_, style) =>
      checkListPretty([...new Set(inOrder)], { ...style, verbose: flags.verbose }),
    )
  }
}
