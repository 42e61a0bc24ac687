import * as Flags from '@oclif/core/flags'
import { PreflightCommand } from '../../running/base-command.ts'
import { planCommand, planFlags } from './plan-command.ts'
import { prepareForRestart } from '../../plugins/prepare.ts'
import { withNodes } from '../../connect/with-nodes.ts'

export default class PlanUpgrade extends PreflightCommand {
  static override summary = 'Plan or run an upgrade of all nodes, one at a time.'
  static override description = `Shows in which order to upgrade the nodes, and what cannot be undone. With --run, upgrades them as plan rolling-restart does. Nodes that already run the version are skipped. Restate cannot skip a minor version.

Exit codes: 0 planned or complete, 1 a command failed, 3 unknown, 4 not now, 5 no.`
  static override examples = [
    '<%= config.bin %> plan upgrade --to 1.8.1',
    `<%= config.bin %> plan upgrade --to 1.8.1 --run 'ssh {name} "sudo ./install-restate 1.8.1 && sudo systemctl restart restate"'`,
  ]
  static override flags = {
    ...planFlags,
    to: Flags.string({
      required: true,
      description: 'the new version, for example 1.8.1',
      helpValue: 'VERSION',
    }),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(PlanUpgrade)
    const { parseVersionFlag } = await import('../../flags/version-value.ts')
    const to = parseVersionFlag('to', flags.to)
    const loaded = await this.readConfig(flags)
    const settings = withNodes(this.settingsFrom(loaded, flags))
    const prepared = await prepareForRestart(loaded, settings)
    await planCommand(flags, to, { settings, prepared, tool: this.tool })
  }
}
