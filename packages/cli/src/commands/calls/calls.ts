import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { listCallIds, showCalls } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { selectionFlags, parseSelection } from './selection-flags.ts'
import { ownShell } from '../../connect/admin-token.ts'
import { forDeployments } from '../../connect/for-deployments.ts'
import { configFlags, connectionFlags, formatFlag, outputFlags } from '../../flags/flags.ts'
import { parseOutputs, writeOutput } from '../../output/outputs.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'

const formats = ['pretty', 'json'] as const

const emptySelection =
  'No open call matches this selection. If a report has counted some, they have ended or moved on since: check again.'

export default class Calls extends PreflightCommand {
  static override summary = 'Show the calls of each handler, or list the IDs of open calls.'
  static override description = `It shows the calls of the last 15 minutes, the worst handler first. For one handler, it adds the baseline, the errors, and where the open calls are. It changes nothing, and needs only the Admin API.

Exit codes: 0 the calls were read, 2 unknown service or handler, 3 they could not be read.`
  static override examples = [
    '<%= config.bin %> calls',
    '<%= config.bin %> calls Cart/add --admin-url http://localhost:9070',
    '<%= config.bin %> calls Cart --failing --deployment dp_17cW --ids',
  ]
  static override strict = false
  static override args = {
    name: Args.string({
      ignoreStdin: true,
      description:
        'SERVICE or SERVICE/HANDLER (default: all); with --ids, also NAME@DEPLOYMENT or the ID of a call',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    from: Flags.string({ description: 'read a saved snapshot instead of the cluster', helpValue: 'FILE' }),
    ids: Flags.boolean({
      description: 'print the IDs of all selected open calls, one on each line',
      helpGroup: 'SELECTION',
    }),
    summary: Flags.boolean({
      description:
        'instead of the IDs, print the number of these calls, their errors and the keys that they hold',
      exclusive: ['ids'],
      helpGroup: 'SELECTION',
    }),
    ...selectionFlags,
    children: Flags.boolean({
      description:
        'instead of these calls, the open calls and delayed sends that a kill of them would end too',
      helpGroup: 'SELECTION',
    }),
    quiet: Flags.boolean({
      char: 'q',
      description: 'print no message if no call is selected',
      helpGroup: 'SELECTION',
    }),
    output: formatFlag(formats),
    verbose: Flags.boolean({
      char: 'v',
      description: 'also list the handlers without calls',
      helpGroup: 'OUTPUT',
    }),
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(Calls)
    const selection = parseSelection(argv as string[], flags)
    const lists = flags.ids || flags.summary
    const misplaced = (
      lists ? ['from', 'output'] : [...Object.keys(selectionFlags), 'children', 'quiet']
    ).find((name) => name in flags)
    if (misplaced !== undefined)
      throw new PreflightError(
        'RP1007',
        lists
          ? `--${flags.ids ? 'ids' : 'summary'} prints plain lines from a live cluster. Remove --${misplaced}.`
          : `--${misplaced} needs --ids.`,
      )
    if (!lists && selection.places.some((place) => 'deployment' in place))
      throw new PreflightError('RP1007', 'A deployment after a name needs --ids.')
    if (!lists && selection.places.some((place) => 'call' in place))
      throw new PreflightError('RP1007', 'The ID of a call needs --ids or --summary.')
    const given = this.settingsFrom(await this.readConfig(flags), flags)
    const settings = flags.from === undefined ? forDeployments(given, ownShell()) : given
    const outputs = parseOutputs(flags.output ?? [], formats)
    const { callsPretty } = await import('@restate-preflight/reporters')
    const { readerOpener } = await import('./open-reader.ts')
    const { adminOptionsOf } = await import('../../connect/admin-options.ts')
    const { gatewayOf } = await import('../../connect/gateway.ts')
    using run = startRun(flags, settings, { prepared: null })
    await using source = await run.open()
    await using gateway = source.live ? await gatewayOf(settings) : undefined
    const openReader = readerOpener(settings, adminOptionsOf(settings, gateway), run.signal)
    const input = { tool: this.tool, source, openReader, signal: run.signal }
    const result = await (lists
      ? listCallIds(selection, input, { withSummary: flags.summary, children: flags.children })
      : showCalls(selection.places, input))
    run.progress.done()
    if ('ids' in result && result.ids.length === 0 && !flags.quiet)
      process.stderr.write(`${emptySelection}\n`)
    if ('ids' in result)
      return writeOutput(
        printable(result.summary ?? result.ids)
          .map((line) => `${line}\n`)
          .join(''),
        null,
      )
    const configured = source.live ? settings.cluster : null
    const cluster = { ...result.cluster, name: configured ?? result.cluster.name }
    const pretty: typeof callsPretty = (report, style) => callsPretty({ ...report, cluster }, style)
    if (!lists) return run.finish(result, { outputs, exitCode: result.exitCode, pretty })
    // The next command takes every line of the standard output for an ID.
    process.stderr.write(pretty(run.completed(result), run.streams.stderr))
    process.exitCode = result.exitCode
  }
}
