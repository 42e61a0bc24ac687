import * as Args from '@oclif/core/args'
import { ownShell } from '../../connect/admin-token.ts'
import { forDeployments } from '../../connect/for-deployments.ts'
import { registerFlags } from '../../flags/deployment-flags.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { noteOnExitCodes, questionFlags, waitFlag } from './question-flags.ts'

export default class CanIRegister extends PreflightCommand {
  static override summary = 'Check that a deployment breaks no calls.'
  static override description = `Checks whether Restate accepts a service deployment, and whether it would break recent callers or waiting calls, or reset settings. It needs only the Admin API.\n\n${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i register http://cart-v8:9080 --admin-url http://localhost:9070',
    '<%= config.bin %> can-i register http://cart:9080 --force --manifest http://localhost:9081',
  ]
  static override args = {
    deployment: Args.string({
      ignoreStdin: true,
      description: 'URL or ARN of the deployment; optional with --manifest',
    }),
  }
  static override flags = { ...questionFlags, ...registerFlags, wait: waitFlag }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(CanIRegister)
    const loaded = await this.readConfig(flags)
    const settings = forDeployments(this.settingsFrom(loaded, flags), ownShell())
    const { askToRegister } = await import('./deployment-question.ts')
    const { answerAboutDeployment } = await import('./answer-about-deployment.ts')
    await answerAboutDeployment(
      askToRegister(args.deployment, flags, settings.adminUrl, process.env),
      flags,
      settings,
      loaded,
      this.tool,
    )
  }
}
