import { inspectConfig } from '@restate-preflight/config'
import { counted } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { validConfig } from '../plugins/config-problems.ts'
import { configFlags } from '../flags/flags.ts'
import { policyWords } from '../settings/policy-words.ts'
import { prepare, loadRunWaivers } from '../plugins/prepare.ts'
import { keepStdoutForOutput } from '../output/standard-streams.ts'

export default class ConfigValidate extends PreflightCommand {
  static override summary = 'Validate the configuration, its plugins and the options of its checks.'
  static override examples = [
    '<%= config.bin %> config validate',
    '<%= config.bin %> config validate --config ci.yaml',
  ]
  static override flags = { ...configFlags }

  override async run(): Promise<void> {
    const { flags } = await this.parse(ConfigValidate)
    keepStdoutForOutput()
    const loaded = await validConfig(
      await inspectConfig({ cwd: process.cwd(), env: process.env, path: flags.config }),
    )
    const selected = this.settingsFrom(loaded, flags)
    // A required option may only be set for each cluster.
    const settings = this.settingsFrom(loaded, { cluster: selected.cluster ?? selected.clusterNames[0] })
    const { plugins, plan } = await prepare(loaded, settings, { forStep: true })
    const waivers = await loadRunWaivers(loaded, settings, plugins)
    const { planned } = plan
    const checks = plugins.flatMap((plugin) => plugin.checks).length
    this.log(
      `${loaded.file ?? 'No configuration found, using defaults'}: valid. ${counted(plugins.length, 'plugin')}, ${counted(checks, 'check')}, ${planned.length} enabled.`,
    )
    if (waivers !== undefined)
      this.log(`${waivers.file}: valid, ${counted(waivers.waivers.length, 'waiver')}.`)
    for (const name of Object.keys(loaded.config.profiles ?? {})) {
      const words = policyWords(this.settingsFrom(loaded, flags, name))
      this.log([`\nGate of profile ${name}:`, ...words.map((line) => `  ${line}`)].join('\n'))
    }
  }
}
