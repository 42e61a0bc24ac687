import { downtimeFlag, nodeArgs, nodeFlags, NodeQuestion, noteOnNodes } from './node-question.ts'
import { noteOnExitCodes } from './question-flags.ts'

export default class CanIRestart extends NodeQuestion {
  static override summary = 'Check that nodes can restart now.'
  static override description = `${noteOnNodes}\n\n${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i restart n2 --wait 5m && ssh n2 sudo systemctl restart restate',
    '<%= config.bin %> can-i restart n1 --downtime 2m',
  ]
  static override strict = false
  static override args = nodeArgs
  static override flags = { downtime: downtimeFlag, ...nodeFlags }

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(CanIRestart)
    await this.answer('restart', argv, flags)
  }
}
