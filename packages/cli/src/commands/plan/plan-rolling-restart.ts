import { PreflightCommand } from '../../running/base-command.ts'
import { planCommand, planFlags } from './plan-command.ts'
import { prepareForRestart } from '../../plugins/prepare.ts'
import { withNodes } from '../../connect/with-nodes.ts'

export default class PlanRollingRestart extends PreflightCommand {
  static override summary = 'Plan or run a restart of all nodes, one at a time.'
  static override description = `Shows in which order to restart the nodes. With --run, restarts them: before each node, it waits until the cluster can do without it, and afterwards until the node is back. It stops if a node cannot be restarted safely.

Exit codes: 0 planned or complete, 1 a command failed, 3 unknown, 4 not now, 5 no.`
  static override examples = [
    '<%= config.bin %> plan rolling-restart',
    "<%= config.bin %> plan rolling-restart --run 'ssh {name} sudo systemctl restart restate'",
  ]
  static override flags = planFlags

  override async run(): Promise<void> {
    const { flags } = await this.parse(PlanRollingRestart)
    const loaded = await this.readConfig(flags)
    const settings = withNodes(this.settingsFrom(loaded, flags))
    const prepared = await prepareForRestart(loaded, settings)
    await planCommand(flags, undefined, { settings, prepared, tool: this.tool })
  }
}
