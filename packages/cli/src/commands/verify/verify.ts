import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { ownShell } from '../../connect/admin-token.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { ciFormatNames, finishForCi } from '../../reports/ci-outputs.ts'
import { startRun } from '../../running/command-run.ts'
import { splitAtDashes } from '../../flags/dashes.ts'
import { countInFlag, durationOf } from '../../flags/flag-values.ts'
import { configFlags, connectionFlags, formatFlag, outputFlags } from '../../flags/flags.ts'
import { forDeployments } from '../../connect/for-deployments.ts'
import { parseOutputs, writeOutput } from '../../output/outputs.ts'
import { parseSince } from '../../flags/since.ts'

const formats = [...ciFormatNames, 'sh'] as const
const defaultForMs = 120_000
const defaultMinCalls = 20

export default class Verify extends PreflightCommand {
  static override summary = 'Watch the calls of a new deployment, and compare them with the one before.'
  static override description = `Run it after restate deployments register, or with --since after any rollout. It compares the failures and durations of each handler with the previous revision of its service, and ends as soon as the result is clear. It sends no calls, changes nothing, and needs only the Admin API.

For a service with little traffic, put a smoke test after --. It runs after the overlap and prints to stderr. The release passes if the test succeeds, at least one call reaches the new code, and these calls do well.

With -o sh=FILE, it writes the rollback as a shell script, to be run after exit code 1. After a pass or an error, that script does nothing.

Exit codes: 0 no clear rise in failed or late calls, 1 it does worse, does not work or fails the smoke test, 2 invalid usage or the smoke test cannot start, 3 too few calls, they could not be read, its endpoint differs from its registration, or the smoke test outlasts --for.`
  static override examples = [
    '<%= config.bin %> verify',
    '<%= config.bin %> verify http://cart-v8:9080 --admin-url http://localhost:9070',
    '<%= config.bin %> verify http://cart-v8:9080 -o sh=rollback.sh -- ./smoke-test',
    '<%= config.bin %> verify http://cart:9080 --since 2m --overlap 30s',
    '<%= config.bin %> verify Cart --since 2026-01-31T14:30:00Z --wait 10m',
    '<%= config.bin %> verify dp_17cW --for 10m --min-calls 500 -o pretty -o junit=verify.xml',
  ]
  static override args = {
    deployment: Args.string({
      ignoreStdin: true,
      description: 'ID, URL or ARN of the deployment, or one of its services (default: the newest)',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    timeout: Flags.string({
      description: 'time that the run may take beyond --wait, --overlap and --for (default: 2m)',
      helpValue: 'TIME',
      helpGroup: connectionFlags.timeout.helpGroup ?? '',
    }),
    since: Flags.string({
      description: 'when the rollout began (default: at the registration)',
      helpValue: 'TIME|DURATION',
    }),
    wait: Flags.string({
      description: 'wait this long for a registration after --since, or else for the next one',
      helpValue: 'TIME',
    }),
    overlap: Flags.string({
      description: 'how long old code may still answer; only later calls can pass the release',
      helpValue: 'TIME',
    }),
    for: Flags.string({ description: 'watch for at most this time (default: 2m)', helpValue: 'TIME' }),
    'min-calls': Flags.string({
      description: `number of calls that must have ended or reached their usual wait (default: ${defaultMinCalls}, or 1 with a smoke test)`,
      helpValue: 'N',
    }),
    output: formatFlag(formats),
    verbose: Flags.boolean({
      char: 'v',
      description: 'show all handlers with their baselines, and optional steps',
      helpGroup: 'OUTPUT',
    }),
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { own, command } = splitAtDashes(this.argv)
    const { disarmScripts, scriptOf, withScriptStep } = await import('./script-output.ts')
    disarmScripts(own)
    const { flags, args } = await this.parse(Verify, own)
    if (command[0] === '')
      throw new PreflightError(
        'RP1007',
        'The command after -- is empty. Name a smoke test, for example: -- ./smoke-test',
      )
    const settings = forDeployments(this.settingsFrom(await this.readConfig(flags), flags), ownShell())
    const given = flags.output ?? []
    // A script in a file is not a report, so it does not replace the screen.
    const lacksReport = given.every((output) => /^sh=(?!\/dev\/)/.test(output))
    const outputs = parseOutputs(lacksReport ? ['pretty', ...given] : given, formats)
    const forMs = durationOf('for', flags.for, '5m') ?? defaultForMs
    const minCalls = countInFlag('min-calls', flags['min-calls'])
    const since = flags.since === undefined ? undefined : parseSince(flags.since, Date.now())
    const waitMs = durationOf('wait', flags.wait, '5m')
    const overlapMs = durationOf('overlap', flags.overlap, '30s')
    const timeoutMs = settings.timeoutMs + (waitMs ?? 0) + (overlapMs ?? 0) + forMs
    const { verifyDeployment } = await import('./verify-deployment.ts')
    const { verifyForCi, verifyPretty } = await import('@restate-preflight/deployments')
    using run = startRun(flags, settings, { prepared: null, timeoutMs })
    const report = await verifyDeployment(
      run,
      settings,
      { name: args.deployment, command },
      { tool: this.tool, forMs, since, waitMs, overlapMs },
      (hasSmokeTest) => minCalls ?? (hasSmokeTest ? 1 : defaultMinCalls),
    )
    const scripts = outputs.filter(({ format }) => format === 'sh')
    const script = flags.verbose ? undefined : scripts[0]?.file
    run.progress.done()
    for (const { file } of scripts) writeOutput(scriptOf(report, flags, settings), file)
    await finishForCi(run, report, {
      outputs: outputs.flatMap(({ format, file }) => (format === 'sh' ? [] : { format, file })),
      exitCode: report.exitCode,
      pretty: (shown, style) =>
        verifyPretty(script == null ? shown : withScriptStep(shown, script), {
          ...style,
          verbose: flags.verbose,
        }),
      ci: verifyForCi,
    })
  }
}
