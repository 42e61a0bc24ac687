import * as Flags from '@oclif/core/flags'
import { downtimeFlag, nodeArgs, nodeFlags, NodeQuestion, noteOnNodes } from './node-question.ts'
import { noteOnExitCodes } from './question-flags.ts'

export default class CanIUpgrade extends NodeQuestion {
  static override summary = 'Check that nodes can change their version now.'
  static override description = `${noteOnNodes}\n\n${noteOnExitCodes}`
  static override examples = ['<%= config.bin %> can-i upgrade n2 --to 1.8.1']
  static override strict = false
  static override args = nodeArgs
  static override flags = {
    to: Flags.string({ description: 'the new version', helpValue: 'VERSION' }),
    downtime: downtimeFlag,
    ...nodeFlags,
  }

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(CanIUpgrade)
    await this.answer('upgrade', argv, flags)
  }
}
