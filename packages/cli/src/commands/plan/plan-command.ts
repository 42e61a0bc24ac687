import * as Flags from '@oclif/core/flags'
import type { InferredFlags } from '@oclif/core/interfaces'
import type { Settings } from '@restate-preflight/config'
import { dayMs } from '@restate-preflight/core/host'
import { startRun } from '../../running/command-run.ts'
import { durationOf, splitNames } from '../../flags/flag-values.ts'
import { configFlags, connectionFlags, outputFlags, recordFlags, repeatable } from '../../flags/flags.ts'
import { parseOutputs } from '../../output/outputs.ts'
import type { Prepared } from '../../plugins/prepare.ts'
import type { RunPlanInput } from './run-plan.ts'

/** The flags of all plans. */
export const planFlags = {
  ...configFlags,
  ...connectionFlags,
  run: Flags.string({
    description: 'run this shell command for each node; {name}, {id} and {address} are replaced',
    helpValue: 'COMMAND',
  }),
  wait: Flags.string({
    description:
      'how long to wait before each node until it can restart, and afterwards until it is back (default: 5m)',
    helpValue: 'TIME',
  }),
  downtime: Flags.string({
    description: 'accept that calls wait until a node is back, for at most this time per node',
    helpValue: 'TIME',
  }),
  accept: Flags.string({
    ...repeatable,
    description: 'override a refusal by the name that it shows, for example check:acme/no-freeze',
    helpValue: 'NAME',
  }),
  state: Flags.string({
    description: 'file that keeps the progress, so that an interrupted run can continue',
    default: 'restate-preflight-plan.json',
    helpValue: 'FILE',
  }),
  history: recordFlags.history,
  output: outputFlags.output,
  verbose: Flags.boolean({
    char: 'v',
    description: 'also name the custom checks that are turned off',
    helpGroup: 'OUTPUT',
  }),
  'no-color': outputFlags['no-color'],
}

const defaultWaitMs = 300_000
/** A rolling restart has no timeout of its own: each wait has one. */
const maxRunMs = dayMs

/** Shows or runs a plan, prints it, and sets the exit code. `to` is the new version; undefined for a restart. */
export const planCommand = async (
  flags: InferredFlags<typeof planFlags>,
  to: string | undefined,
  {
    settings,
    prepared,
    tool,
  }: Pick<RunPlanInput, 'tool'> & { readonly prepared: Prepared; readonly settings: Settings },
): Promise<void> => {
  const { runPlan } = await import('./run-plan.ts')
  const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
  const timeoutMs = flags.run === undefined ? settings.timeoutMs : maxRunMs
  using run = startRun(flags, settings, { prepared, timeoutMs })
  const { report, snapshot } = await runPlan(run, {
    checks: prepared.plan.planned,
    settings,
    config: prepared.config,
    tool,
    to,
    command: flags.run,
    waitMs: durationOf('wait', flags.wait, '5m') ?? defaultWaitMs,
    downtimeMs: durationOf('downtime', flags.downtime, '2m'),
    accepted: splitNames(flags.accept),
    stateFile: flags.state,
  })
  const { planPretty } = await import('@restate-preflight/maintenance')
  run.finish(report, {
    outputs,
    exitCode: report.exitCode,
    pretty: planPretty,
    snapshot,
  })
}
