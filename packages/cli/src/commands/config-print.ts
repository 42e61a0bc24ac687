import * as Args from '@oclif/core/args'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, connectionFlags, judgementFlags, releaseFlags, outputFlags } from '../flags/flags.ts'
import { parseOutputs, writeOutput } from '../output/outputs.ts'
import {
  inColumns,
  printedSettings,
  shownServe,
  valuesByFile,
  hideSecretSettings,
} from '../settings/printed-settings.ts'

export default class ConfigPrint extends PreflightCommand {
  static override summary = 'Print the effective settings and where each one comes from.'
  static override examples = [
    '<%= config.bin %> config print',
    '<%= config.bin %> config print pre-deploy --cluster shop',
  ]
  static override args = { profile: Args.string({ ignoreStdin: true, description: 'profile to apply' }) }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    ...judgementFlags,
    ...releaseFlags,
    output: outputFlags.output,
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(ConfigPrint)
    const { output: _, ...rest } = flags
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFrom(loaded, rest, args.profile)
    const {
      origins,
      pluginDirectory: _directory,
      importDirectories: _imports,
      gate: _gate,
      hasBuiltinSelection: _selection,
      withholdsToken: _withholds,
      listedBy: _listedBy,
      clusterNames: _names,
      clusterError: _error,
      ...values
    } = settings
    const text = [
      `configuration: ${loaded.file ?? 'none found, using defaults'}`,
      `profile: ${settings.profile} (${origins.profile})`,
      '',
      inColumns(printedSettings(settings, loaded)),
      ...valuesByFile(loaded),
    ].join('\n')
    const json = {
      file: loaded.file,
      files: loaded.files,
      settings: values,
      origins,
      serve: shownServe(loaded.config),
    }
    for (const { format, file } of outputs) {
      writeOutput(format === 'json' ? `${JSON.stringify(json, hideSecretSettings, 2)}\n` : text, file)
    }
  }
}
