import { hostname } from 'node:os'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { systemClock } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { PreflightCommand } from '../../running/base-command.ts'
import { configFlags, connectionFlags } from '../../flags/flags.ts'
import { durationOf, listenOf } from '../../flags/flag-values.ts'
import { kubernetesOf } from '../../connect/gateway.ts'
import { interruptible } from '../../processes/interruption.ts'
import { strayErrors } from '../../plugins/stray-errors.ts'
import { prepareForRestart } from '../../plugins/prepare.ts'

// The webhook sets the time for a decision.
const { timeout: _timeout, ...nodeFlags } = connectionFlags

export default class Guard extends PreflightCommand {
  static override summary = 'Let Kubernetes stop a pod of Restate only if that is safe.'
  static override description = `Runs a validating admission webhook. It answers evictions and deletions of the pods of one StatefulSet with \`can-i stop\`, and a lower number of replicas with \`can-i remove\`. Drains and rollouts wait until the answer is yes. A pod that has ended, has lost its machine or hangs may always go. To stop a pod anyway, annotate it with restate-preflight/allow-stop=true.

The guard runs in the Kubernetes cluster, and connects to the pods directly. Ctrl-C or SIGTERM stops it with exit code 0.`
  static override examples = [
    '<%= config.bin %> guard -n restate --cert-dir /tls',
    {
      description: 'See what it would deny',
      command: '<%= config.bin %> guard -n restate --cert-dir /tls --mode warn',
    },
  ]
  static override flags = {
    ...configFlags,
    ...nodeFlags,
    statefulset: Flags.string({
      description: 'StatefulSet of Restate (default: restate)',
      helpValue: 'NAME',
    }),
    'cert-dir': Flags.string({
      description: 'folder with tls.crt and tls.key of the webhook; read again when they change',
      helpValue: 'FOLDER',
    }),
    'manage-webhook': Flags.boolean({
      description:
        'add a secret path to --webhook, rules unless it has some, and a new certificate unless --cert-dir has one; test that it works',
      dependsOn: ['webhook'],
    }),
    webhook: Flags.string({
      description: 'ValidatingWebhookConfiguration of the guard; only calls to its paths have an effect',
      helpValue: 'NAME',
    }),
    mode: Flags.option({
      description: 'with warn, requests get a warning instead of a denial (default: enforce)',
      options: ['enforce', 'warn'] as const,
      helpValue: 'MODE',
    })(),
    'single-node': Flags.option({
      description: 'whether the only node of a cluster may restart, while all calls wait (default: deny)',
      options: ['deny', 'allow'] as const,
      helpValue: 'CHOICE',
    })(),
    'approval-timeout': Flags.string({
      description: 'how long a pod that was allowed to stop counts as down at most (default: 10m)',
      helpValue: 'TIME',
    }),
    settle: Flags.string({
      description: 'how long a restarted node must serve before other pods can rely on it (default: 15s)',
      helpValue: 'TIME',
    }),
    state: Flags.string({
      description: 'ConfigMap that all replicas of the guard share (default: STATEFULSET-guard)',
      helpValue: 'NAME',
    }),
    listen: Flags.string({
      description: 'address of the webhook (default: 0.0.0.0:9443)',
      helpValue: 'HOST:PORT',
    }),
    'metrics-listen': Flags.string({
      description: 'address of /healthz, /readyz and /metrics (default: 0.0.0.0:9123)',
      helpValue: 'HOST:PORT',
    }),
    'shutdown-delay': Flags.string({
      description: 'how long to keep answering after SIGTERM (default: 5s)',
      helpValue: 'TIME',
    }),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Guard)
    const { statefulset: statefulSet = 'restate', mode = 'enforce' } = flags
    const takePluginErrors = strayErrors.survive()
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFrom(loaded, flags)
    if (!settings.usesKubernetes)
      throw new PreflightError(
        'RP1007',
        'Missing namespace. Name the one of Restate, for example: guard -n restate',
      )
    const { 'cert-dir': certDirectory = null } = flags
    const managedWebhook =
      flags['manage-webhook'] && flags.webhook !== undefined
        ? { name: flags.webhook, pod: process.env['HOSTNAME'] ?? hostname() }
        : null
    if (certDirectory === null && managedWebhook === null)
      throw new PreflightError(
        'RP1007',
        'Missing certificate. Use --cert-dir, or --manage-webhook to create one.',
      )
    const approvalTimeoutMs = approvalTimeoutOf(flags['approval-timeout'])
    const minServingMs = durationOf('settle', flags.settle, '15s') ?? 15_000
    const shutdownDelayMs = durationOf('shutdown-delay', flags['shutdown-delay'], '5s') ?? 5_000
    const webhook = listenOf('listen', flags.listen ?? '0.0.0.0:9443')
    const status = listenOf('metrics-listen', flags['metrics-listen'] ?? '0.0.0.0:9123')
    const { plan, collectors } = await prepareForRestart(loaded, settings)
    const { clusterOpener } = await import('./cluster-opener.ts')
    const { runGuard } = await import('@restate-preflight/kubernetes/guard')
    const { api, namespace } = await kubernetesOf(settings)
    using interruption = interruptible()
    await runGuard({
      settings: {
        namespace,
        statefulSet,
        state: flags.state ?? `${statefulSet}-guard`,
        mode,
        singleNode: flags['single-node'] ?? 'deny',
        approvalTimeoutMs,
        minServingMs,
        webhook: flags.webhook,
        usesChart: process.env['RESTATE_PREFLIGHT_HELM_RELEASE'] !== undefined,
      },
      ...(await clusterOpener({ settings, config: loaded.config, checks: plan.planned }, api, collectors)),
      api,
      checks: plan.planned,
      tool: this.tool,
      clock: systemClock,
      certDirectory,
      managedWebhook,
      webhook,
      status,
      shutdownDelayMs,
      takePluginErrors,
      signal: interruption.signal,
      log: (line) => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`),
    })
  }
}

/** A shorter approval could end before the API server has acted on it. */
const approvalTimeoutOf = (text: string | undefined): number => {
  const ms = durationOf('approval-timeout', text, '10m') ?? 600_000
  if (ms >= 60_000) return ms
  throw new PreflightError('RP1007', `Invalid duration for --approval-timeout: "${text}". Use at least 1m.`)
}
