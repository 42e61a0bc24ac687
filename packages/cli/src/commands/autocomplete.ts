import * as Args from '@oclif/core/args'
import { PreflightCommand } from '../running/base-command.ts'
import { completionScript } from '../help/completion-script.ts'

/** zsh has the functions for bash completion, but does not load them. */
const zshSetup = `whence compdef >/dev/null || { autoload -Uz compinit && compinit; }
autoload -Uz bashcompinit && bashcompinit
`

export default class Autocomplete extends PreflightCommand {
  static override summary = 'Print a script that completes commands in a shell.'
  static override description = `The script completes commands, flags and file names. Load it in ~/.bashrc or ~/.zshrc.`
  static override args = {
    shell: Args.string({
      ignoreStdin: true,
      required: true,
      options: ['bash', 'zsh'],
      description: 'shell that runs the script',
    }),
  }
  static override examples = [
    'source <(<%= config.bin %> autocomplete bash)',
    'source <(<%= config.bin %> autocomplete zsh)',
  ]

  override async run(): Promise<void> {
    const { args } = await this.parse(Autocomplete)
    this.log(
      `${args.shell === 'zsh' ? zshSetup : ''}${completionScript(this.config.commands.filter(({ hidden }) => !hidden))}`,
    )
  }
}
