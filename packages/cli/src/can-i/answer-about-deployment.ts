import { type DeploymentReads, withDeploymentFacts } from '@restate-preflight/cluster/deployments'
import type { LoadedConfig, Settings } from '@restate-preflight/config'
import type { Gateway } from '@restate-preflight/core/host'
import {
  canIDeployment,
  type CanIDeploymentReport,
  type SnapshotSource,
  systemClock,
} from '@restate-preflight/engine'
import { canIDeploymentPretty } from '@restate-preflight/reporters'
import { adminOptionsOf } from '../admin-options.ts'
import type { ClusterFlags } from '../cluster-flags.ts'
import { startRun } from '../command-run.ts'
import { durationOf } from '../flag-values.ts'
import { gatewayOf } from '../gateway.ts'
import { parseOutputs } from '../outputs.ts'
import { customChecksOf } from './custom-checks.ts'
import type { DeploymentFlags } from './deployment-flags.ts'
import { deploymentQuestion } from './deployment-question.ts'
import type { Subject } from './subject.ts'

interface Flags extends DeploymentFlags, ClusterFlags {
  readonly wait?: string | undefined
  readonly output?: readonly string[] | undefined
  readonly verbose: boolean
  readonly 'no-color': boolean
}

/** Runs `can-i register` or `can-i remove deployment`, and sets the exit code. */
export const answerAboutDeployment = async (
  subject: Subject,
  flags: Flags,
  settings: Settings,
  loaded: LoadedConfig,
  tool: CanIDeploymentReport['tool'],
): Promise<void> => {
  const { question, reads } = deploymentQuestion(subject, flags, settings.adminUrl)
  const outputs = parseOutputs(flags.output ?? [], ['pretty', 'json'])
  const waitMs = durationOf('wait', flags.wait, '5m') ?? 0
  const custom = question.step === 'register' ? await customChecksOf(loaded, settings) : null
  using run = startRun(flags, settings, { prepared: custom, timeoutMs: settings.timeoutMs + waitMs })
  await using cluster = await run.open()
  await using gateway = await gatewayOf(settings)
  const report = await canIDeployment({
    tool,
    source: alsoReading(cluster, reads, settings, gateway),
    question: { ...question, ...(custom && { checks: custom.checks, waivers: custom.waivers }) },
    waitMs,
    signal: run.signal,
    clock: systemClock,
    onProgress: ({ because, leftMs }) => run.progress.blocked(because, leftMs),
  })
  run.finish(report, { outputs, exitCode: report.exitCode, pretty: canIDeploymentPretty })
}

/** The cluster, with the fact that the question needs. */
const alsoReading = (
  cluster: SnapshotSource,
  reads: DeploymentReads,
  settings: Settings,
  gateway: Gateway<AbortSignal> | undefined,
): SnapshotSource => {
  const options = adminOptionsOf(settings, gateway)
  return {
    live: true,
    collect: async (request) =>
      withDeploymentFacts(await cluster.collect(request), reads, options, request.signal),
  }
}
