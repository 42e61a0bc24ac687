import { preflight, PreflightError } from '@restate-preflight/core'
import { nodeArgs, nodeFlags, NodeQuestion, noteOnNodes } from './node-question.ts'
import { noteOnExitCodes } from './question-flags.ts'

export default class CanIRemove extends NodeQuestion {
  static override summary = 'Check that nodes can be removed permanently.'
  static override description = `${noteOnNodes} Name a node that is called "deployment" by its ID.\n\n${noteOnExitCodes}`
  static override examples = ['<%= config.bin %> can-i remove n4']
  static override strict = false
  static override args = nodeArgs
  static override flags = nodeFlags

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(CanIRemove)
    const deployment = argv.map(String).find((word) => /^dp_1[0-9A-Za-z]{22}$/.test(word))
    if (deployment !== undefined)
      throw new PreflightError('RP1007', `${deployment} is a deployment, not a node.`, {
        fix: {
          text: 'Ask about the deployment:',
          command: preflight('can-i', 'remove', 'deployment', deployment),
        },
      })
    await this.answer('remove', argv, flags)
  }
}
