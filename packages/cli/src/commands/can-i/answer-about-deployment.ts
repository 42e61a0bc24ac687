import { withDeploymentFacts } from '@restate-preflight/cluster/deployments'
import type { LoadedConfig, Settings } from '@restate-preflight/config'
import {
  canIDeployment,
  canIDeploymentForCi,
  canIDeploymentPretty,
  type CanIDeploymentReport,
  withReplay,
} from '@restate-preflight/deployments'
import { type SnapshotSource, systemClock } from '@restate-preflight/engine'
import { adminOptionsOf } from '../../connect/admin-options.ts'
import type { ClusterFlags } from '../../flags/cluster-flags.ts'
import { startRun } from '../../running/command-run.ts'
import { durationOf, splitNames } from '../../flags/flag-values.ts'
import { gatewayOf } from '../../connect/gateway.ts'
import { ciFormatNames, finishForCi } from '../../reports/ci-outputs.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { copyAt, replayConnections } from './replay-input.ts'
import { planCustomChecks } from './custom-checks.ts'
import type { DeploymentFlags } from '../../flags/deployment-flags.ts'
import type { QuestionWithReads } from './deployment-question.ts'

interface Flags extends DeploymentFlags, ClusterFlags {
  readonly wait?: string | undefined
  readonly output?: readonly string[] | undefined
  readonly verbose: boolean
  readonly 'no-color': boolean
}

/** Runs `can-i register` or `can-i remove deployment`, and sets the exit code. */
export const answerAboutDeployment = async (
  { question, reads }: QuestionWithReads,
  flags: Flags,
  settings: Settings,
  loaded: LoadedConfig,
  tool: CanIDeploymentReport['tool'],
): Promise<void> => {
  const replayOn = flags['replay-on']
  const copy = replayOn === undefined ? undefined : copyAt(replayOn, flags['extra-header'])
  const outputs = parseOutputs(flags.output ?? [], ciFormatNames)
  const waitMs = durationOf('wait', flags.wait, '5m') ?? 0
  const custom = await planCustomChecks(loaded, settings, question.step !== 'register')
  using run = startRun(flags, settings, { prepared: custom, timeoutMs: settings.timeoutMs + waitMs })
  await using cluster = await run.open()
  await using gateway = await gatewayOf(settings)
  const options = adminOptionsOf(settings, gateway)
  const allowsUntestedSdk = flags['risk-executing-steps'] === true
  const replay = copy && { ...replayConnections(run, copy, options), tool, allowsUntestedSdk }
  const collect: SnapshotSource['collect'] = async (request) => {
    const snapshot = await withDeploymentFacts(await cluster.collect(request), reads, options, request.signal)
    return replay === undefined ? snapshot : withReplay(snapshot, replay)
  }
  const report = await canIDeployment({
    tool,
    source: { live: true, collect },
    question: {
      accept: splitNames(flags.accept),
      ...question,
      ...(custom && { checks: custom.checks, waivers: custom.waivers }),
    },
    waitMs,
    signal: run.signal,
    clock: systemClock,
    onProgress: ({ because, leftMs }) => run.progress.blocked(because, leftMs),
  })
  await finishForCi(
    run,
    { ...report, notes: [...(custom?.notes ?? []), ...report.notes] },
    {
      outputs,
      exitCode: report.exitCode,
      pretty: canIDeploymentPretty,
      ci: canIDeploymentForCi,
    },
  )
}
