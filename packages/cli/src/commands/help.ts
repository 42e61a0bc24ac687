import * as Args from '@oclif/core/args'
import { Command } from '@oclif/core/command'
import { TaskHelp } from '../help/task-help.ts'

export default class Help extends Command {
  static override summary = 'Show help for a command.'
  static override examples = ['<%= config.bin %> help gate', '<%= config.bin %> help can-i register']
  static override strict = false
  static override args = {
    command: Args.string({ ignoreStdin: true, description: 'command to show help for', required: false }),
  }

  override async run(): Promise<void> {
    const { argv } = await this.parse(Help)
    await new TaskHelp(this.config).showHelp([...argv.map(String), '--help'])
  }
}
