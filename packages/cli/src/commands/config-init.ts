import { existsSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { findOwnConfig } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { writeOutput } from '../output/outputs.ts'

const fileName = 'restate-preflight.config.yaml'

const schemaFile = 'schema/config-v1.schema.json'

const template = `# Settings for restate-preflight. Everything is optional; "restate-preflight config print" shows the result.

# Clusters for --cluster. Any node of a cluster is enough. \${NAME} reads an environment variable.
# Without them, commands read the local node or the cluster of Restate's CLI.
# clusters:
#   production:
#     addresses: [https://n1.example.com:5122]
#     tls: { ca: ./ca.pem }
# defaultCluster: production

# Custom checks: npm packages or paths.
# plugins: [./my-checks.ts]

# Lowest severity that fails a check: low, medium, high or critical.
failOn: high
`

export default class ConfigInit extends PreflightCommand {
  static override summary = `Create a configuration file, ${fileName}, in this folder.`
  static override examples = ['<%= config.bin %> config init']

  override async run(): Promise<void> {
    await this.parse(ConfigInit)
    const existing = await findOwnConfig(process.cwd())
    if (existing !== undefined)
      throw new PreflightError('RP1007', `A configuration already exists in ${relative('.', existing)}.`, {
        fix: 'Edit it, or remove it first.',
      })
    writeOutput(`# yaml-language-server: $schema=${findSchema()}\n${template}`, fileName)
    this.log(`Created ${fileName}. Add your clusters or plugins, then run: restate-preflight check`)
  }
}

/** The schema in the project, whose path is the same on every machine. Otherwise, the one next to this bundle. */
const findSchema = (): string => {
  for (let folder = './'; ; folder = `../${folder.replace(/^\.\//, '')}`) {
    const file = `${folder}node_modules/restate-preflight/dist/${schemaFile}`
    if (existsSync(file)) return file
    if (resolve(folder) === resolve(folder, '..')) return join(import.meta.dirname, schemaFile)
  }
}
