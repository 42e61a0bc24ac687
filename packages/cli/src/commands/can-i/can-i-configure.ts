import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { repeatable } from '../../flags/flags.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { fromFlag, noteOnExitCodes, questionFlags } from './question-flags.ts'

export default class CanIConfigure extends PreflightCommand {
  static override summary = 'Check that Restate reads every setting of a file.'
  static override description = `Checks whether the version of Restate in --server reads every setting of FILE and of --extra-file. It needs no cluster. With one, it also compares the names of the node and the cluster.\n\n${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i configure restate.toml --server ./restate-server',
    '<%= config.bin %> can-i configure restate.toml -e restate.env',
  ]
  static override args = {
    file: Args.string({
      ignoreStdin: true,
      description: 'file with the settings; with -, the output of docker compose config or helm template',
    }),
  }
  static override flags = {
    ...questionFlags,
    server: Flags.string({
      description: 'the program of Restate, or a command that runs it (default: restate-server)',
      helpValue: 'COMMAND',
    }),
    // Not --env-file: Node.js takes that flag, and runs the NODE_OPTIONS of the file.
    'extra-file': Flags.string({
      char: 'e',
      ...repeatable,
      description: 'a file with RESTATE_* variables, or an override; may be repeated',
      helpValue: 'FILE',
    }),
    accept: Flags.string({
      ...repeatable,
      description: 'accept the problem of this key; may be repeated',
      helpValue: 'KEY',
    }),
    from: fromFlag,
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(CanIConfigure)
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const { answerAboutConfiguration } = await import('./answer-about-configuration.ts')
    await answerAboutConfiguration(args.file, flags, settings, this.tool)
  }
}
