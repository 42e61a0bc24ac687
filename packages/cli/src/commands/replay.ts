import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { defaultReplayLimit } from '@restate-preflight/deployments/replay-limit'
import { ownShell } from '../connect/admin-token.ts'
import { PreflightCommand } from '../running/base-command.ts'
import { ciFormatNames, finishForCi } from '../reports/ci-outputs.ts'
import { startRun } from '../running/command-run.ts'
import { countInFlag } from '../flags/flag-values.ts'
import { configFlags, connectionFlags, formatFlag, outputFlags, repeatable } from '../flags/flags.ts'
import { forDeployments } from '../connect/for-deployments.ts'
import { gatewayOf } from '../connect/gateway.ts'
import { parseOutputs, writeOutput } from '../output/outputs.ts'

export default class Replay extends PreflightCommand {
  static override summary = 'Check whether new code can continue the open calls.'
  static override description = `Code outside of steps does run, as in each retry, and it gets the payloads of real calls. No step is executed, and Restate only gets queries.

It reads the journals of open calls through the Admin API, and replays them on a copy of the service at URL. A registered address is refused. It needs Restate 1.7 or later, and a tested version of an SDK.

Exit codes: 0 all calls can continue, 1 some cannot, 3 unknown. With --ids: 0, or 3 if the replay did not finish.`
  static override examples = [
    '<%= config.bin %> replay http://localhost:9081',
    '<%= config.bin %> replay http://localhost:9081 --deployment dp_14Ls --admin-url http://restate:9070',
    '<%= config.bin %> replay http://localhost:9081 --service Order -o pretty -o junit=replay.xml',
  ]
  static override args = {
    url: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'URL of a copy of the service, with the new code',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    deployment: Flags.string({
      description: 'only the calls that are pinned to this deployment; shows how to move those that fit',
      helpValue: 'ID|URL',
    }),
    service: Flags.string({
      ...repeatable,
      description: 'only the calls of this service; may be repeated (default: the services of the copy)',
      helpValue: 'NAME',
    }),
    limit: Flags.string({
      description: `number of calls to replay, unless there are more distinct sequences of steps (default: ${defaultReplayLimit})`,
      helpValue: 'N',
    }),
    'extra-header': Flags.string({
      ...repeatable,
      description: 'a header to send to the copy; may be repeated',
      helpValue: 'NAME=VALUE',
    }),
    'risk-executing-steps': Flags.boolean({
      description: 'also replay on an SDK that is not tested, which may execute steps',
    }),
    ids: Flags.boolean({
      description:
        'print the IDs of the replayed calls that fit, one on each line; the report goes to stderr',
    }),
    output: formatFlag(ciFormatNames),
    verbose: Flags.boolean({
      char: 'v',
      description: 'show all groups of calls, with their IDs',
      helpGroup: 'OUTPUT',
    }),
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags, args } = await this.parse(Replay)
    const settings = forDeployments(this.settingsFrom(await this.readConfig(flags), flags), ownShell())
    const outputs = parseOutputs(flags.output ?? [], ciFormatNames)
    const limit = countInFlag('limit', flags.limit)
    const services = flags.service?.flatMap((value) => value.split(',').map((name) => name.trim()))
    // An empty variable in a script must not select all calls.
    if (flags.deployment?.trim() === '')
      throw new PreflightError('RP1007', 'Missing value for --deployment. Use an ID or a URL.')
    if (flags.ids && flags.output !== undefined)
      throw new PreflightError('RP1007', '--ids prints plain lines. Remove --output.')
    const { copyAt, repeatedArguments, replayConnections } = await import('./can-i/replay-input.ts')
    const { parseDeploymentWord } = await import('./can-i/deployment-question.ts')
    const { adminOptionsOf } = await import('../connect/admin-options.ts')
    const { replay, replayForCi, replayPretty } = await import('@restate-preflight/deployments')
    const copy = copyAt(args.url, flags['extra-header'])
    const deployment = parseDeploymentWord(flags.deployment)
    using run = startRun(flags, settings, { prepared: null })
    await using source = await run.open()
    await using gateway = await gatewayOf(settings)
    const report = await replay(source, {
      ...replayConnections(run, copy, adminOptionsOf(settings, gateway)),
      tool: this.tool,
      deployment,
      services,
      limit,
      allowsUntestedSdk: flags['risk-executing-steps'],
      repeatWith: repeatedArguments(copy, flags),
    })
    if (flags.ids) {
      run.progress.done()
      const isFinished = report.error === null && !run.signal.aborted
      const shown = run.completed(isFinished ? { ...report, nextSteps: [] } : report)
      process.stderr.write(replayPretty(shown, { ...run.streams.stderr, verbose: flags.verbose }))
      // A signal keeps its own exit code.
      process.exitCode = isFinished ? 0 : Math.max(report.exitCode, 3)
      const ids = report.groups.flatMap(({ verdict, calls }) =>
        isFinished && verdict === 'fits' ? calls : [],
      )
      return writeOutput(ids.map((id) => `${id}\n`).join(''), null)
    }
    await finishForCi(run, report, {
      outputs,
      exitCode: report.exitCode,
      pretty: (shown, style) => replayPretty(shown, { ...style, verbose: flags.verbose }),
      ci: replayForCi,
    })
  }
}
