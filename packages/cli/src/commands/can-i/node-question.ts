import type { Interfaces } from '@oclif/core'
import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { systemClock } from '@restate-preflight/engine'
import type { Step } from '@restate-preflight/maintenance'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { durationOf, splitNames } from '../../flags/flag-values.ts'
import { kubernetesOf } from '../../connect/gateway.ts'
import { ciFormatNames, finishForCi } from '../../reports/ci-outputs.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { prepareForRestart } from '../../plugins/prepare.ts'
import { withNodes } from '../../connect/with-nodes.ts'
import { fromFlag, questionFlags, waitFlag } from './question-flags.ts'

/** The arguments of all questions about nodes. oclif does not parse inherited ones. */
export const nodeArgs = {
  node: Args.string({
    ignoreStdin: true,
    description: 'nodes by name, ID or address, separated by spaces or commas',
  }),
}

/** The flags of all questions about nodes. */
export const nodeFlags = {
  zone: Flags.string({
    description: 'all nodes of this region or zone, for example eu-west or eu-west.a',
    helpValue: 'LOCATION',
  }),
  'kube-node': Flags.string({
    description: 'all nodes whose pods run on this Kubernetes node',
    helpValue: 'NAME',
    exclusive: ['from'],
  }),
  max: Flags.boolean({ description: 'show the largest sets of nodes that can stop together' }),
  wait: waitFlag,
  from: fromFlag,
  ...questionFlags,
}

/** The flag of the questions about nodes that come back. */
export const downtimeFlag = Flags.string({
  description: 'accept that calls wait until the nodes are back, for at most this time',
  helpValue: 'TIME',
})

/** What each question about nodes examines. */
export const noteOnNodes =
  'Computes what would stop working without the nodes: the metadata store, logs, partitions, the admin API and the ingress. If there is a history, it also compares the metadata with its last run.'

type NodeFlags = Interfaces.InferredFlags<typeof nodeFlags> & {
  readonly to?: string | undefined
  readonly downtime?: string | undefined
}

/** The base class of the questions about nodes. */
export abstract class NodeQuestion extends PreflightCommand {
  /** Prints the answer, and sets the exit code. */
  protected async answer(step: Step, words: readonly unknown[], flags: NodeFlags): Promise<void> {
    const loaded = await this.readConfig(flags)
    const given = this.settingsFrom(loaded, flags)
    const names = words.map(String)
    const kubeNode = flags['kube-node']
    if (kubeNode !== undefined && !given.usesKubernetes)
      throw new PreflightError('RP1007', '--kube-node needs the namespace of the pods. Add --namespace NAME.')
    if (names.length === 0 && (flags.zone ?? kubeNode) === undefined && !flags.max)
      throw new PreflightError('RP1007', `Name the nodes: can-i ${step} NODE…, or use --zone or --max.`)
    const downtimeMs = durationOf('downtime', flags.downtime, '2m')
    const { parseVersionFlag } = await import('../../flags/version-value.ts')
    const to = flags.to === undefined ? undefined : parseVersionFlag('to', flags.to)
    const settings = withNodes(given)
    const prepared = await prepareForRestart(loaded, settings)
    const outputs = parseOutputs(flags.output ?? [], ciFormatNames)
    const waitMs = durationOf('wait', flags.wait, '5m') ?? 0
    using run = startRun(flags, settings, { prepared, timeoutMs: settings.timeoutMs + waitMs })
    const { signal, progress } = run
    const { openBanHistory } = await import('../../history/ban-history.ts')
    const checks = prepared.plan.planned
    await using source = await run.open()
    if (kubeNode !== undefined) {
      const { api, namespace } = await kubernetesOf(settings)
      const { requireKubeNode } = await import('@restate-preflight/kubernetes')
      await requireKubeNode(api, namespace, kubeNode, signal)
    }
    const { canI, canIForCi, canIPretty } = await import('@restate-preflight/maintenance')
    const { report, snapshot } = await canI({
      tool: this.tool,
      source,
      history: openBanHistory(source, { settings, config: loaded.config, checks }),
      checks,
      step,
      nodes: { names, zone: flags.zone, kubeNode },
      to,
      downtimeMs,
      accepted: splitNames(flags.accept),
      withLargest: flags.max,
      waitMs,
      signal,
      clock: systemClock,
      onWait: progress.waiting,
      onAnswer: ({ because }, leftMs) => progress.blocked(because, leftMs),
    })
    await finishForCi(run, report, {
      outputs,
      exitCode: report.exitCode,
      pretty: canIPretty,
      ci: canIForCi,
      snapshot,
    })
  }
}
