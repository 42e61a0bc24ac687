import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { systemClock } from '@restate-preflight/engine'
import { ownShell } from '../../connect/admin-token.ts'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { registerFlags, removalFlags } from '../../flags/deployment-flags.ts'
import { configureFlags } from '../../flags/configure-flags.ts'
import { configFlags, connectionFlags, formatFlag, outputFlags, recordFlags } from '../../flags/flags.ts'
import { durationOf, namesIn } from '../../flags/flag-values.ts'
import { forDeployments } from '../../connect/for-deployments.ts'
import { kubernetesOf } from '../../connect/gateway.ts'
import { ciFormatNames, finishForCi } from '../../reports/ci-outputs.ts'
import { parseOutputs } from '../../output/outputs.ts'
import { prepareForRestart } from '../../plugins/prepare.ts'
import { withNodes } from '../../connect/with-nodes.ts'

export default class CanI extends PreflightCommand {
  static override summary = 'Check whether a deployment, node or setting can change safely.'
  static override description = `register URL|ARN checks whether Restate accepts a service deployment, and whether it would break recent callers or waiting calls, or reset settings. remove deployment ID|URL checks whether calls still need a deployment. Both need only the Admin API.

stop, restart, remove and upgrade NODE… compute what would stop working without the nodes: the metadata store, logs, partitions, the admin API and the ingress. If there is a history, they also compare the metadata with its last run.

configure FILE checks whether the version of Restate in --server reads every setting of FILE and of --extra-file. With -, it reads the output of docker compose config or helm template. It needs no cluster. With one, it also compares the names of the node and the cluster.

None of them changes the cluster.

Exit codes: 0 yes, 3 unknown, 4 not now, 5 no.`
  static override examples = [
    '<%= config.bin %> can-i register http://cart-v8:9080 --admin-url http://localhost:9070',
    '<%= config.bin %> can-i remove deployment dp_14Ls --wait 1h',
    '<%= config.bin %> can-i stop n2',
    '<%= config.bin %> can-i restart n2 --wait 5m && ssh n2 sudo systemctl restart restate',
    '<%= config.bin %> can-i stop --zone eu-west.a',
    '<%= config.bin %> can-i stop --kube-node worker-3 -n restate',
    '<%= config.bin %> can-i stop --max',
    '<%= config.bin %> can-i configure restate.toml --server ./restate-server',
  ]
  static override strict = false
  static override args = {
    step: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'register, remove deployment, stop, restart, remove, upgrade or configure',
    }),
    node: Args.string({
      ignoreStdin: true,
      name: 'NODE…',
      description: 'nodes by name, ID or address, separated by spaces or commas; or one deployment or file',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    zone: Flags.string({
      description: 'all nodes of this region or zone, for example eu-west or eu-west.a',
      helpValue: 'LOCATION',
    }),
    'kube-node': Flags.string({
      description: 'all nodes whose pods run on this Kubernetes node',
      helpValue: 'NAME',
      exclusive: ['from'],
    }),
    wait: Flags.string({
      description: 'wait until the answer is yes, for at most this time',
      helpValue: 'TIME',
    }),
    downtime: Flags.string({
      description:
        'for restart and upgrade: accept that calls wait until the nodes are back, for at most this time',
      helpValue: 'TIME',
    }),
    to: Flags.string({ description: 'for upgrade: the new version', helpValue: 'VERSION' }),
    max: Flags.boolean({ description: 'show the largest sets of nodes that can stop together' }),
    from: Flags.string({
      description: 'use this saved snapshot instead of a cluster',
      helpValue: 'FILE',
      exclusive: ['address', 'namespace'],
    }),
    history: recordFlags.history,
    ...registerFlags,
    ...removalFlags,
    ...configureFlags,
    output: formatFlag(ciFormatNames),
    verbose: outputFlags.verbose,
    'no-color': outputFlags['no-color'],
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(CanI)
    const loaded = await this.readConfig(flags)
    const given = this.settingsFrom(loaded, flags)
    const { subjectOf } = await import('./subject.ts')
    const subject = subjectOf(
      argv.map(String),
      flags,
      given.addresses.length > 0 || given.usesKubernetes || flags.from !== undefined,
    )
    if (subject.about === 'deployment') {
      const { answerAboutDeployment } = await import('./answer-about-deployment.ts')
      return answerAboutDeployment(subject, flags, forDeployments(given, ownShell()), loaded, this.tool)
    }
    if (subject.about === 'configuration') {
      const { answerAboutConfiguration } = await import('./answer-about-configuration.ts')
      return answerAboutConfiguration(subject.names, flags, given, this.tool)
    }
    const { step, names } = subject
    const kubeNode = flags['kube-node']
    if (kubeNode !== undefined && !given.usesKubernetes)
      throw new PreflightError('RP1007', '--kube-node needs the namespace of the pods. Add --namespace NAME.')
    if (names.length === 0 && (flags.zone ?? kubeNode) === undefined && !flags.max)
      throw new PreflightError('RP1007', `Name the nodes: can-i ${step} NODE…, or use --zone or --max.`)
    if (flags.to !== undefined && step !== 'upgrade')
      throw new PreflightError('RP1007', `--to is only for can-i upgrade, not for can-i ${step}.`)
    if (flags.downtime !== undefined && step !== 'restart' && step !== 'upgrade')
      throw new PreflightError('RP1007', `--downtime is for nodes that come back, not for can-i ${step}.`)
    const downtimeMs = durationOf('downtime', flags.downtime, '2m')
    const { versionOf } = await import('../../flags/version-value.ts')
    const to = flags.to === undefined ? undefined : versionOf('to', flags.to)
    const settings = withNodes(given)
    const prepared = await prepareForRestart(loaded, settings)
    const outputs = parseOutputs(flags.output ?? [], ciFormatNames)
    const waitMs = durationOf('wait', flags.wait, '5m') ?? 0
    using run = startRun(flags, settings, { prepared, timeoutMs: settings.timeoutMs + waitMs })
    const { signal, progress } = run
    const { withBanHistory } = await import('../../history/ban-history.ts')
    const checks = prepared.plan.planned
    await using source = withBanHistory(await run.open(), { settings, config: loaded.config, checks })
    if (kubeNode !== undefined) {
      const { api, namespace } = await kubernetesOf(settings)
      const { requireKubeNode } = await import('@restate-preflight/kubernetes')
      await requireKubeNode(api, namespace, kubeNode, signal)
    }
    const { canI, canIForCi, canIPretty } = await import('@restate-preflight/maintenance')
    const { report, snapshot } = await canI({
      tool: this.tool,
      source,
      checks,
      step,
      nodes: { names, zone: flags.zone, kubeNode },
      to,
      downtimeMs,
      accepted: namesIn(flags.accept),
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
