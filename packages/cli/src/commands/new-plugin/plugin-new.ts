import { dirname, join, relative } from 'node:path'
import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightCommand } from '../../running/base-command.ts'
import { builtinPlugins } from '../../plugins/builtin-plugins.ts'

export default class PluginNew extends PreflightCommand {
  static override summary =
    'Create a package for a custom plugin, with an example check, test, page and CI workflow.'
  static override description = `The folder must be new or empty. The output shows how to install and test the new package.

Exit codes: 0 created, 2 invalid usage; nothing was written.`
  static override args = {
    name: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'npm package name',
    }),
  }
  static override flags = {
    dir: Flags.string({
      description: 'folder to create (default: the package name without its scope)',
      helpValue: 'DIR',
    }),
    namespace: Flags.string({
      description: 'first part of its check IDs (default: derived from the package name)',
      helpValue: 'NAMESPACE',
    }),
  }
  static override examples = [
    '<%= config.bin %> plugin new @acme/preflight-checks --namespace acme',
    '<%= config.bin %> plugin new acme-checks --dir tools/checks',
  ]

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(PluginNew)
    const { installCommands, newPlugin } = await import('./new-plugin.ts')
    const { folder, files, check } = newPlugin({
      name: args.name,
      namespace: flags.namespace,
      dir: flags.dir,
      cwd: process.cwd(),
      template: join(import.meta.dirname, 'template'),
      packages: Object.keys(builtinPlugins),
    })
    const shown = relative(process.cwd(), folder) || '.'
    this.log(`Created ${files} files in ${shown}, with the example check ${check}. Next steps:

  cd ${shown}
  ${installCommands(dirname(import.meta.dirname), this.config.version).join('\n  ')}
  npm test`)
  }
}
