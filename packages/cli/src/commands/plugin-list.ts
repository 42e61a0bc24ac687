import { exitCodes, loadPlugins, type PluginHost, type PluginSpecifier } from '@restate-preflight/engine'
import { counted, type ErrorRecord } from '@restate-preflight/core'
import { actionsFor, actionText, collectorsOf, toErrorRecord } from '@restate-preflight/core/host'
import { PreflightCommand } from '../running/base-command.ts'
import { configFlags, outputFlags } from '../flags/flags.ts'
import { parseOutputs, writeReport } from '../output/outputs.ts'
import { pluginHost } from '../plugins/configured-plugins.ts'
import { fitLine } from '../output/fit-line.ts'
import { standardStreams, type StreamTraits } from '../output/streams.ts'

/** A plugin in the list: its properties, or the reason why it cannot be loaded. */
interface Row {
  readonly specifier: string
  readonly origin: 'built in' | 'configuration'
  readonly name: string | null
  readonly version: string | null
  readonly namespace: string | null
  readonly apiVersion: number | null
  readonly checks: readonly string[]
  /** The custom facts that it reads. */
  readonly facts: readonly string[]
  readonly error: ErrorRecord | null
}

export default class PluginList extends PreflightCommand {
  static override summary = 'List the loaded plugins and their checks.'
  static override examples = ['<%= config.bin %> plugin list']
  static override description = `Loads each plugin separately, so that a plugin that cannot be loaded does not hide the others.

Exit codes: 0 all plugins were loaded, 2 a plugin could not be loaded.`
  static override flags = { ...configFlags, output: outputFlags.output }

  override async run(): Promise<void> {
    const { flags } = await this.parse(PluginList)
    const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
    const settings = this.settingsFrom(await this.readConfig(flags), flags)
    const host = pluginHost(settings)
    const rows = await Promise.all(settings.plugins.map((specifier) => rowOf(specifier, host)))
    const { stdout } = standardStreams()
    writeReport(outputs, stdout, rows, (shown) => linesOf(shown, stdout))
    if (rows.some(({ error }) => error !== null)) process.exitCode = exitCodes.usage
  }
}

const rowOf = async (specifier: PluginSpecifier, host: PluginHost): Promise<Row> => {
  const label = typeof specifier === 'string' ? specifier : specifier.name
  const row = { specifier: label, origin: originOf(specifier, host) }
  try {
    const [plugin] = await loadPlugins([specifier], host)
    return {
      ...row,
      name: plugin?.name ?? null,
      version: plugin?.version ?? null,
      namespace: plugin?.namespace ?? null,
      apiVersion: plugin?.apiVersion ?? null,
      checks: plugin?.checks.map(({ id }) => id) ?? [],
      facts: plugin === undefined ? [] : collectorsOf(plugin.checks).map(({ fact }) => fact.id),
      error: null,
    }
  } catch (thrown) {
    const error = toErrorRecord(thrown)
    return {
      ...row,
      name: null,
      version: null,
      namespace: null,
      apiVersion: null,
      checks: [],
      facts: [],
      error,
    }
  }
}

const originOf = (specifier: PluginSpecifier, { builtin }: PluginHost): Row['origin'] =>
  typeof specifier === 'string' && Object.hasOwn(builtin, specifier) ? 'built in' : 'configuration'

const linesOf = (rows: readonly Row[], stream: StreamTraits): string => {
  const width = Math.max(...rows.map(({ specifier }) => specifier.length))
  const headOf = ({ specifier, origin }: Row): string => `${specifier.padEnd(width)}  ${origin.padEnd(13)}  `
  const fits = rows.every((row) => textsOf(row).every((text) => (headOf(row) + text).length <= stream.width))
  const lines = rows.flatMap((row) =>
    fits || !stream.isTerminal
      ? headOf(row) + textsOf(row).join(`\n${' '.repeat(headOf(row).length)}`)
      : [`${row.specifier} (${row.origin})`, ...textsOf(row).map((text) => fitLine('  ', text, stream))],
  )
  return lines.map((line) => `${line}\n`).join('')
}

const textsOf = ({ specifier, name, version, namespace, checks, facts, error }: Row): readonly string[] => {
  if (error !== null)
    return [`✗ ${error.code} ${error.message}`, `→ ${actionsFor(error).map(actionText).join(' ')}`]
  const alias = name === specifier ? '' : `${name} `
  return [
    `${alias}${version}, ${counted(checks.length, 'check')} in ${namespace}/${facts.length === 0 ? '' : `, collects ${facts.join(', ')}`}`,
  ]
}
