import type { Settings } from '@restate-preflight/config'
import {
  type Action,
  type Command,
  type ErrorRecord,
  facts,
  type NodeState,
  type Snapshot,
  type Target,
  valueOf,
} from '@restate-preflight/core'
import {
  actionsFor,
  commandOf,
  commandText,
  type MarkedAction,
  redirectionText,
  shellWord,
  withoutAddressFlag,
  withoutOtherCaveats,
} from '@restate-preflight/core/host'
import type { StatusReport } from '@restate-preflight/engine'
import { ownShell, type TokenSource, tokenSourceOf, tokenVariables } from '../connect/admin-token.ts'
import { type ClusterFlags, preflightFlags, restatectlFlags } from '../flags/cluster-flags.ts'
import { ofRestateCli } from '../connect/for-deployments.ts'
import { inPod, missingKubectlFlags, type KubectlTarget, type Stdin } from './kubectl-command.ts'
import { restatectlCommand } from './restatectl-command.ts'

/** Where restatectl finds the cluster. It does not read our configuration. */
type ClusterSettings = Pick<Settings, 'addresses' | 'addressMap' | 'tls'> &
  Partial<
    Pick<
      Settings,
      | 'usesKubernetes'
      | 'namespace'
      | 'kubeContext'
      | 'adminUrl'
      | 'adminTokenFile'
      | 'environment'
      | 'withholdsToken'
      | 'origins'
    >
  > &
  Pick<Destination, 'isServed'>

/** The cluster that commands should reach. */
interface Destination {
  /** For `restate-preflight`: the flags that the user gave. */
  readonly flags: ClusterFlags
  readonly restatectl?: ClusterFlags
  /** For `restate`, which would otherwise act on the cluster in its own configuration. */
  readonly adminUrl?: string | undefined
  /** For `restate`, which would otherwise send the token of its own configuration to `adminUrl`. */
  readonly token?: () => TokenSource
  /** Set if the cluster is reached through Kubernetes. Restate's own tools then run in a pod. */
  readonly kubernetes?: KubectlTarget | undefined
  /** The advertised address of a node that works. */
  readonly serving?: string | undefined
  /** Whether only the kubectl plugin has selected Kubernetes, which `restate-preflight` itself would not do. */
  readonly isImplied?: boolean
  /** Whether the cluster is the default or that of a file. `calls` would then read another one than `restate` changes. */
  readonly isUnnamed?: boolean
  /** Whether the steps are read in a dashboard or an alert. */
  readonly isServed?: boolean | undefined
  /** The versions of the servers. */
  readonly versions?: readonly string[]
}

/**
 * A copy of a report in which all commands can be copied: they reach the cluster of the report, in every format, and exist in its version.
 * Errors get the steps of the catalogue, if they have none. A report that does not name its pods or its Admin API needs `snapshot`.
 */
export const onSameCluster = <Report extends object>(
  report: Report,
  flags: ClusterFlags,
  settings: ClusterSettings,
  snapshot?: Snapshot,
): Report => {
  const { run } = report as Clustered
  const place = snapshot?.kubernetes ?? run?.kubernetes
  const { usesKubernetes, namespace = null, kubeContext: context = null } = settings
  const { ca, cert, key } = settings.tls
  const serving = findStayingAddress(report, snapshot) ?? servingAddress(report)
  const address =
    serving === undefined ? (run?.addresses ?? settings.addresses) : [settings.addressMap[serving] ?? serving]
  let token: TokenSource | undefined
  return completed(report, {
    flags: flagsToReach(flags, settings),
    token: () => (token ??= tokenSourceOf(settings, ownShell())),
    restatectl: { address, 'tls-ca': ca, 'tls-cert': cert, 'tls-key': key },
    adminUrl: run?.adminUrl ?? (snapshot && valueOf(snapshot, facts.adminApi)?.address),
    kubernetes: place ?? (usesKubernetes === true ? { namespace, context, statefulSet: null } : undefined),
    serving: serving ?? answeringAddress(report, snapshot),
    isUnnamed: 'from' in flags || (settings.origins?.addresses === 'default' && settings.adminUrl == null),
    isServed: settings.isServed,
    isImplied: usesKubernetes === true && (namespace ?? context) === null,
    versions: (report as Clustered).cluster?.versions ?? [],
  }) as Report
}

/** The user's flags, with the cluster of Restate's CLI if that was read. Other commands could prefer a local node. */
const flagsToReach = (flags: ClusterFlags, { origins, adminUrl }: ClusterSettings): ClusterFlags =>
  origins?.adminUrl === ofRestateCli ? { ...flags, 'admin-url': adminUrl ?? '' } : flags

/** The reports of several clusters of the configuration. */
export const onSameClusters = <All extends { readonly reports: readonly StatusReport[] }>(
  all: All,
  flags: ClusterFlags,
  settingsOf: (cluster: string | undefined) => ClusterSettings,
): All => ({
  ...all,
  reports: all.reports.map((report) => {
    const cluster = report.run.cluster ?? undefined
    return onSameCluster(report, { ...flags, cluster }, settingsOf(cluster))
  }),
})

/** Completes the commands of steps, and leaves out commands and caveats for other versions of Restate. */
export const completeSteps = (actions: readonly Action[], to: Destination): readonly Action[] =>
  actions.flatMap((action) => {
    const given = commandOf(action)
    const worded = to.isServed === true ? withoutAddressFlag(action.text) : action.text
    const text = withoutOtherCaveats(worded, to.versions ?? [])
    const { dangerous: _decided, ...shown }: MarkedAction = action
    if (given === undefined) return text === '' ? [] : { ...shown, text }
    const command = completeCommand(given, to)
    return command === null ? [] : { ...shown, text, command }
  })

/**
 * Prints a command with the flags that it needs to reach the cluster; null if the version of the cluster lacks it. A string comes from a
 * custom check or a file, and keeps its own quotes.
 */
export const completeCommand = (given: Command | string, to: Destination): string | null => {
  if (typeof given === 'string') return completeStage(given, to, 'terminal')
  if (given.input === undefined) return completeStage(given, to, stdinOf(given))
  const stages = stagesOf(given)
  const shared = stages.filter(usesRestate).length > 1 ? variablesFor(to) : []
  const texts = stages.map((stage, index) =>
    completeStage(
      stage,
      shared.length > 0 ? { ...to, adminUrl: undefined } : to,
      index === 0 ? 'none' : 'pipe',
    ),
  )
  if (texts.includes(null)) return null
  // The subshell keeps the variables from redirecting the user's later commands.
  return shared.length > 0 ? `(export ${shared.join(' ')}; ${texts.join(' | ')})` : texts.join(' | ')
}

/** Only a command that may ask for a confirmation needs a terminal. */
const stdinOf = ({ program, args, inputFile }: Command): Stdin => {
  if (inputFile !== undefined || program === 'xargs') return 'pipe'
  if (program === 'sh') return 'none'
  return program === 'restate' && (args.includes('-y') || args.includes('--yes')) ? 'none' : 'terminal'
}

const usesRestate = ({ program, args }: Command): boolean =>
  program === 'restate' || (program === 'xargs' && args.includes('restate'))

const usesRestatectl = ({ program, args }: Command): boolean =>
  program === 'restatectl' || (['xargs', 'sh'].includes(program) && args.includes('restatectl'))

const variablesFor = ({ adminUrl, kubernetes, token }: Destination): readonly string[] =>
  adminUrl && !kubernetes
    ? [...(token === undefined ? [] : tokenVariables(token())), `RESTATE_ADMIN_URL=${shellWord(adminUrl)}`]
    : []

/** The environment of Restate's CLI that has the token for the cluster. */
const findEnvironment = ({ kubernetes, token }: Destination): string | undefined => {
  const source = kubernetes === undefined ? token?.() : undefined
  return source?.from === 'cli' ? (source.environment ?? undefined) : undefined
}

/** All versions of the CLI know `-e`. */
const selectEnvironment = (command: Command, to: Destination, isQuoted: boolean): Command => {
  const environment = usesRestate(command) ? findEnvironment(to) : undefined
  if (environment === undefined) return command
  const start = command.program === 'restate' ? 0 : command.args.indexOf('restate') + 1
  return {
    ...command,
    args: command.args.toSpliced(start, 0, '-e', isQuoted ? shellWord(environment) : environment),
  }
}

const stagesOf = ({ input, ...last }: Command): readonly Command[] => [
  ...(input === undefined ? [] : stagesOf(input)),
  last,
]

/** Each part of a pipeline must reach the cluster, also one that `xargs` or `sh` starts. */
const completeStage = (given: Command | string, to: Destination, stdin: Stdin): string | null => {
  const command = typeof given === 'string' ? wordsOf(given) : given
  const existing = command.program === 'restatectl' ? restatectlCommand(command, to.versions ?? []) : command
  if (existing === null) return null
  const { program, args } = selectEnvironment(existing, to, typeof given === 'string')
  const files = redirectionText(command)
  const text = typeof given === 'string' ? [program, ...args].join(' ') : commandText({ program, args })
  if (to.kubernetes !== undefined && (usesRestatectl(existing) || usesRestate(existing)))
    return `${commandText(inPod(to.kubernetes, to.serving, stdin))} ${text}${files}`
  const variables = usesRestate(existing) ? variablesFor(to) : []
  return [...variables, text, ...flagsFor(existing, to).map(shellWord)].join(' ') + files
}

const wordsOf = (text: string): Command => {
  const [program = '', ...args] = text.split(' ')
  return { program, args }
}

const flagsFor = ({ program, args }: Command, to: Destination): readonly string[] => {
  const { flags, restatectl = {}, kubernetes } = to
  if (program === 'kubectl') return kubernetes === undefined ? [] : missingKubectlFlags(args, kubernetes)
  if (usesRestatectl({ program, args })) return restatectlFlags(args, restatectl)
  if (program !== 'restate-preflight') return []
  const isUnnamed = (args[0] === 'calls' || args.includes('--ids')) && to.isUnnamed === true
  const adminUrl = isUnnamed ? to.adminUrl : flags['admin-url']
  if (kubernetes === undefined && adminUrl !== undefined)
    return preflightFlags(args, {
      ...flags,
      'admin-url': adminUrl,
      environment: flags.environment ?? findEnvironment(to),
    })
  // Addresses replace the cluster of the configuration, and are only valid with its namespace.
  if (kubernetes === undefined || !(args.includes('-s') || to.isImplied === true || isUnnamed))
    return preflightFlags(args, flags)
  const { namespace, context } = kubernetes
  return preflightFlags(args, {
    ...flags,
    namespace: namespace ?? undefined,
    'kube-context': context ?? undefined,
  })
}

/** The parts of a report about the cluster. Not every report has them. */
interface Clustered {
  readonly step?: string
  readonly nodes?: readonly { readonly id?: string }[]
  readonly run?: {
    readonly addresses?: readonly string[]
    readonly adminUrl?: string
    readonly kubernetes?: KubectlTarget
  }
  readonly cluster?: {
    readonly versions?: readonly string[]
    readonly nodes?: readonly {
      readonly id?: string
      readonly address: string
      readonly state?: NodeState
      readonly error?: ErrorRecord | null
    }[]
  }
  readonly findings?: readonly { readonly targets?: readonly Target[] }[]
}

/**
 * A serving node that has answered, because the one that the user gave may be down. Of these, one with the fewest findings: the advice may be to restart the
 * others.
 */
const servingAddress = ({ cluster, findings = [] }: Clustered): string | undefined => {
  const affected = findings.flatMap(({ targets = [] }) =>
    targets.filter(({ kind }) => kind === 'node').map(({ id }) => id),
  )
  const findingsOf = (node: string | undefined): number => affected.filter((id) => id === node).length
  const [first] = (cluster?.nodes ?? [])
    .filter(({ state, error }) => state === 'serving' && error == null)
    .toSorted((a, b) => findingsOf(a.id) - findingsOf(b.id))
  return first?.address
}

/** The last command of a removal runs after its nodes have stopped. */
const findStayingAddress = (
  { step, nodes = [] }: Clustered,
  snapshot: Snapshot | undefined,
): string | undefined => {
  if (step !== 'remove' || snapshot === undefined) return undefined
  const staying = snapshot.nodes.filter(
    ({ key, registered }) => registered && !nodes.some(({ id }) => id === key),
  )
  return answeringAddress({}, { ...snapshot, nodes: staying })
}

/** restatectl tries each address that it gets, but `kubectl exec` needs one pod. */
const answeringAddress = ({ cluster }: Clustered, snapshot: Snapshot | undefined): string | undefined => {
  if (snapshot === undefined) return cluster?.nodes?.find(({ error }) => error === null)?.address
  return snapshot.nodes.find(({ key }) => valueOf(snapshot, facts.ident, key) !== undefined)?.address
}

/** Data from the cluster is left as it is. */
const dataOfCluster = ['evidence', 'value']

const completed = (value: unknown, to: Destination): unknown => {
  if (Array.isArray(value)) return value.map((item) => completed(item, to))
  if (typeof value !== 'object' || value === null) return value
  const copy: Record<string, unknown> = isError(value)
    ? { ...value, actions: actionsFor(value) }
    : { ...value }
  for (const name of Object.keys(copy)) {
    const part = copy[name]
    if (typeof part !== 'object' || dataOfCluster.includes(name)) continue
    const areSteps = name === 'actions' || name === 'nextSteps'
    copy[name] = areSteps ? completeSteps(part as readonly Action[], to) : completed(part, to)
  }
  return copy
}

const isError = (value: object): value is ErrorRecord => 'code' in value && 'layers' in value
