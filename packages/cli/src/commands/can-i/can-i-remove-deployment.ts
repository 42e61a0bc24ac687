import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { ownShell } from '../../connect/admin-token.ts'
import { forDeployments } from '../../connect/for-deployments.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { noteOnExitCodes, questionFlags, waitFlag } from './question-flags.ts'

export default class CanIRemoveDeployment extends PreflightCommand {
  /** Restate's CLI uses the plural. */
  static override hiddenAliases = ['can-i:remove:deployments']
  static override summary = 'Check that no call needs a deployment.'
  static override description = `Checks whether calls still need a service deployment. It needs only the Admin API.\n\n${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i remove deployment dp_14Ls --wait 1h',
    '<%= config.bin %> can-i remove deployment --unused',
  ]
  static override args = {
    deployment: Args.string({
      ignoreStdin: true,
      description: 'ID or URL of the deployment; the beginning of an ID is enough',
    }),
  }
  static override flags = {
    unused: Flags.boolean({ description: 'list all deployments that can be removed' }),
    wait: waitFlag,
    ...questionFlags,
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(CanIRemoveDeployment)
    const loaded = await this.readConfig(flags)
    const settings = forDeployments(this.settingsFrom(loaded, flags), ownShell())
    const { askToRemove } = await import('./deployment-question.ts')
    const { answerAboutDeployment } = await import('./answer-about-deployment.ts')
    await answerAboutDeployment(askToRemove(args.deployment, flags), flags, settings, loaded, this.tool)
  }
}
