import { nodeArgs, nodeFlags, NodeQuestion, noteOnNodes } from './node-question.ts'
import { noteOnExitCodes } from './question-flags.ts'

export default class CanIStop extends NodeQuestion {
  static override summary = 'Check that the cluster works while nodes are down.'
  static override description = `${noteOnNodes}\n\n${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i stop n2',
    '<%= config.bin %> can-i stop --zone eu-west.a',
    '<%= config.bin %> can-i stop --kube-node worker-3 -n restate',
    '<%= config.bin %> can-i stop --max',
  ]
  static override strict = false
  static override args = nodeArgs
  static override flags = nodeFlags

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(CanIStop)
    await this.answer('stop', argv, flags)
  }
}
