/**
 * `defineCheck`, and the context that a check uses to evaluate a target.
 * @packageDocumentation
 */

import type { ErrorRecord } from '../model/error-record.ts'
import type { ActionText } from '../steps/action.ts'
import type { ErrorCode } from '../error/index.ts'
import type { Fact, FactDefinition, FactValue } from '../facts/fact.ts'
import type { NameOf } from '../words/words.ts'
import type { Cause, Evidence, Severity, Target, TargetKind } from './finding.ts'
import type { Lifecycle } from '../model/state.ts'
import type { Message, MessageData, MessageValue } from './message.ts'
import type { Options, OptionValues } from './option.ts'
import type { Outage } from '../model/outage.ts'
import type { NodeEntry } from '../snapshot/snapshot.ts'

/**
 * When a check runs. `provisioned`: only if the cluster is provisioned; otherwise, it is skipped. `always`: in every state. `compared`: in
 * every state, but only in runs that compare with an earlier snapshot (`--since`).
 */
export type Phase = 'provisioned' | 'always' | 'compared'

/** How a check handles facts that could not be read, if the target does not become unknown. */
export interface Absence<FactName> {
  /** The check decides whether the remaining values are enough, for example for a quorum, and calls `unknown` if they are not. */
  readonly handled?: readonly FactName[]
  /**
   * The check evaluates whether a node answers. An observed error can lead to a finding or a pass. Errors of the run itself, such as a
   * timeout of the run, cannot.
   */
  readonly judged?: readonly FactName[]
  /** The outcome is valid without this fact, because another one shows the same or this one only adds details. */
  readonly spared?: readonly FactName[]
  /** Another check reports that the node does not answer, so this check may be skipped after an observed error. */
  readonly reported?: readonly FactName[]
}

type Facts = { readonly [name: string]: FactDefinition<unknown> }
type Messages = { readonly [id: string]: Message }

/** The value for the current target or the cluster; a map if the fact has a value for each node, partition or key. */
export type FactValues<F extends Facts, Per extends TargetKind> = {
  readonly [Name in keyof F]: F[Name] extends FactDefinition<infer T, infer Kind>
    ? Kind extends 'cluster' | Per
      ? T
      : ReadonlyMap<string, T>
    : never
}

/**
 * Reports a problem with the current target. Without `messages` in the check, it takes a text; otherwise, the ID of a message and the values
 * for its placeholders.
 */
export type ReportFunction<M extends Messages> = [keyof M] extends [never]
  ? (summary: string, details?: TextDetails & FindingDetails) => void
  : <Id extends keyof M & string>(message: Id, data: MessageData<M[Id]>, details?: FindingDetails) => void

/** The context of a check. By design, a check cannot access anything else, such as the network, the clock or the environment. */
export interface CheckContext<
  F extends Facts = Facts,
  M extends Messages = Messages,
  O extends Options = Options,
  Per extends TargetKind = TargetKind,
> {
  /** The values of the facts. If a value could not be read, the check is unknown. */
  readonly facts: FactValues<F, Per>
  readonly options: OptionValues<O>
  /** All nodes that are registered or answered. */
  readonly nodes: readonly NodeEntry[]
  /** Formats a node ID with its name: `n1 (N2)`. A placeholder whose value is only an ID is formatted automatically. */
  readonly nameOf: NameOf
  /** The time when the snapshot was complete. Checks use it as the current time. */
  readonly now: string
  readonly report: ReportFunction<M>
  /** The current target. `run` is called once for each target of the declared kind. */
  readonly target: Target
  readonly lifecycle: Lifecycle
  /** Ends the evaluation of this target with the outcome `unknown`. */
  unknown(reason: string | ErrorRecord): never
  /** Ends the evaluation of this target, because the condition does not apply to it. */
  notApplicable(reason: string): never
  /** The value of a fact for one subject, for example a node. If it could not be read, the check is unknown. */
  read<K extends keyof F>(fact: K, subject: string): FactValue<F[K]>
  /**
   * The values that could be read, by subject. For checks that do not need all values, such as a quorum. Use `missing` to find out which
   * values are not available. List the fact in `absence`, or the check is unknown if any value is missing.
   */
  available<K extends keyof F>(fact: K): ReadonlyMap<string, FactValue<F[K]>>
  /** The subjects of a fact that could not be read, with the reason. List the fact in `absence`, as for `available`. */
  missing<K extends keyof F>(fact: K): ReadonlyMap<string, ErrorRecord>
  /**
   * The fact itself, collected or unavailable. For checks that evaluate whether something could be read. The default subject is the current
   * target or the cluster. List the fact in `absence`, as for `available`.
   */
  look<K extends keyof F>(fact: K, subject?: string): Fact<FactValue<F[K]>>
  /**
   * The value in the last run that read the fact (`--record`), or in the snapshot of `--since`, for the same subjects as in `facts`. Undefined if
   * there is none.
   */
  previous<K extends keyof F>(fact: K): FactValues<F, Per>[K] | undefined
}

/** More texts for a finding that is reported as a text. */
export interface TextDetails {
  /** What was found, in sentences. */
  readonly details?: string
  /** What it means for the users of the cluster. */
  readonly impact?: string
}

/** Optional properties of a finding. */
export interface FindingDetails {
  /**
   * What the finding is about, for example the ID of a deployment. Findings with the same message are merged unless they have different
   * keys, and a waiver applies to one key. It must not change between runs.
   */
  readonly key?: string
  /**
   * The name of the service that breaks the rule. With `gate pre-deploy --service`, the finding only stops a release of this service. It is also
   * the default for `key`.
   */
  readonly service?: string
  /** How to fix it. Replaces the steps of the message. */
  readonly fix?: ActionText | readonly ActionText[]
  /** Severity, if it depends on the data. The default is the severity of the check. */
  readonly severity?: Severity
  /** Affected targets, if they differ from the current target. */
  readonly targets?: readonly Target[]
  /** Lifts the `keepNodesRunning` of the message, once a restart can no longer make things worse. */
  readonly allowsRestarts?: boolean
  /** For a check with `facts.step`: whether waiting helps, so that the answer is "not now" instead of "no". Default false. */
  readonly notNow?: boolean
  /** Size of the problem. If it grows, `can-i register` refuses a finding that exists today. Default 1. */
  readonly magnitude?: number
  /**
   * The causes of this finding. Set it only if the evidence proves that the finding would disappear after all causes are fixed. If all of
   * them are counted findings, this finding is grouped under its cause and does not count.
   */
  readonly follows?: readonly Cause[]
  /** The entries of `lifecycle.outages` that this finding explains. If it is at least `high`, it replaces the finding that only shows them. */
  readonly causes?: readonly Outage[]
  /** The entries of `lifecycle.outages` that this finding shows without knowing their cause. It is dropped if other findings explain them. */
  readonly shows?: readonly Outage[]
}

/** A finding as a check reported it. */
export interface FindingDraft {
  /** The ID of its message; `reported` for texts. */
  readonly message: string
  readonly key: string | null
  readonly service?: string
  readonly texts: Message
  readonly data: { readonly [name: string]: MessageValue }
  readonly severity: Severity
  readonly targets: readonly Target[]
  readonly magnitude: number
  readonly notNow?: true
  readonly evidence: readonly Evidence[]
  readonly follows: readonly Cause[]
  readonly causes?: readonly Outage[]
  readonly shows?: readonly Outage[]
}

/** The versions and features that a check applies to. For other clusters, it is skipped. */
export interface Applies {
  /**
   * An npm version range, for example `>=1.6.2 <1.8`. For a check per node, the version of the node must be in the range. For all other
   * checks, the versions of all registered nodes must be.
   */
  readonly restate?: string
  /** Features that the cluster must have, with their names in nodes_config. */
  readonly features?: readonly string[]
}

/** A condition that a cluster should meet, and the function that evaluates it. */
export interface CheckDefinition<
  F extends Facts,
  M extends Messages,
  O extends Options,
  Per extends TargetKind,
> extends CheckSettings<keyof F & string> {
  /** ID in the form `plugin/condition`. It names the healthy condition. Never rename or reuse it. */
  readonly id: string
  /** The healthy condition as a clause, for example "every partition has one leader". */
  readonly should: string
  /** The facts that it uses. */
  readonly facts: F
  /** Options, with their defaults. Users set them under `checks` in the configuration. */
  readonly options?: O
  /** Severity of its findings, unless a finding sets another one. Default `medium`. */
  readonly severity?: Severity
  /** The kind of targets that it evaluates. Default `cluster`. */
  readonly per?: Per
  /** The texts of its findings by ID, if they have placeholders. */
  readonly messages?: M
  /** Evaluates one target. It must be synchronous and pure: the same context must give the same findings. */
  run(context: CheckContext<F, M, O, Per>): void
}

/** What most checks do not need to set. */
export interface CheckSettings<FactName extends string = string> {
  readonly tags?: readonly string[]
  /**
   * How long a problem must last before it counts, in milliseconds. After this time, the facts are read again. Use 0 for problems that
   * cannot be transient. Default 2000.
   */
  readonly settleMs?: number
  /** Default `provisioned`. */
  readonly phase?: Phase
  /** Whether the result is inconclusive if the check is unknown. Default true. */
  readonly required?: boolean
  /**
   * Whether the check runs only if it is selected by ID, tag or glob. For conditions that only matter before a certain task. Default false.
   */
  readonly onRequest?: boolean
  /** Versions and features that the check applies to. Default: all. */
  readonly applies?: Applies
  /**
   * Facts that may be unavailable. Reading any other unavailable fact makes the target unknown, even with `available`, `missing` or `look`.
   */
  readonly absence?: Absence<FactName>
  /**
   * Whether findings are normal while nodes start, leaders are elected or logs move. If the cluster has just changed, a run waits for it to
   * settle (`--settle`) before the findings count. Default false.
   */
  readonly transitional?: boolean
  /**
   * Names of values in the data of its findings that change if the cluster makes progress, such as the epoch of a leader. If one of them is
   * different when a finding is checked again, the finding was transient.
   */
  readonly unchanged?: readonly string[]
  /**
   * For findings about something that lags behind: the names of the values for where it is and where it should be. If it has come that far
   * when the finding is checked again, the finding was transient.
   */
  readonly lag?: { readonly at: string; readonly goal: string }
  /**
   * Whether all messages are symptoms of the same problem. A finding then persists even if its message is different in a re-check.
   * Default false.
   */
  readonly isOneProblem?: boolean
  /**
   * Error codes of unavailable facts that a finding of this check explains. Checks that are unknown because of such an error are listed
   * under the finding. For a check per node, only errors about that node are included.
   */
  readonly explains?: readonly ErrorCode[]
  /** The kinds of outage that each high or critical finding explains, as if it listed them in `causes`. Its waiver then also accepts them. */
  readonly explainsOutages?: readonly Outage['because'][]
  /** What a report looks for about the nodes of a finding, in this order. It adds the first three clues to the details and the steps. */
  readonly clues?: readonly ClueKind[]
  /**
   * The messages that report a loss of `facts.earlierSnapshot`, by ID. The history keeps a loss for a day after the first run that has
   * reported it.
   */
  readonly reportsLosses?: { readonly [message: string]: LossKind }
  /** Whether `serve` runs it at each interval, although it needs costly facts. Default false. */
  readonly runsInServe?: boolean
}

/** Something unusual about a node, or about the path to the services, that may explain a finding. */
export type ClueKind =
  | 'emptied-node'
  | 'left-in-old-store'
  | 'shared-address'
  | 'unregistered-change'
  | 'failed-downloads'
  | 'weak-nodes'
  | 'proxy-to-services'

/** What nothing repairs: lower versions, edits that all nodes have started with, a replaced cluster, or lost services. */
export type LossKind = 'versions' | 'edits' | 'cluster' | 'services'

/** A check with all its defaults. */
export interface Check extends Required<Omit<CheckSettings, 'lag'>>, Pick<CheckSettings, 'lag'> {
  readonly id: string
  readonly should: string
  readonly facts: Facts
  readonly options: Options
  readonly severity: Severity
  readonly per: TargetKind
  readonly messages: Messages
  /** Evaluates one target. */
  run(context: CheckContext): unknown
}

const defaults = {
  options: {},
  severity: 'medium',
  per: 'cluster',
  messages: {},
  tags: [],
  settleMs: 2_000,
  phase: 'provisioned',
  required: true,
  onRequest: false,
  applies: {},
  unchanged: [],
  absence: {},
  transitional: false,
  isOneProblem: false,
  explains: [],
  explainsOutages: [],
  clues: [],
  reportsLosses: {},
  runsInServe: false,
} as const satisfies Partial<Check>

const properties: readonly string[] = ['id', 'should', 'facts', 'run', ...Object.keys(defaults), 'lag']

const partsOfMessage: readonly string[] = [
  'summary',
  'details',
  'impact',
  'outage',
  'fix',
  'keepNodesRunning',
  'unsettles',
  'warnsEarly',
  'canExpire',
  'isInconclusive',
]

/**
 * Defines a check. The type of its context is inferred.
 * @throws TypeError if it has an unknown property, because a misspelled `severity` could make a gate pass.
 */
export const defineCheck = <
  const F extends Facts,
  const M extends Messages = Record<never, never>,
  const O extends Options = Record<never, never>,
  const Per extends TargetKind = 'cluster',
>(
  definition: CheckDefinition<F, M, O, Per>,
): Check => {
  const unknown = Object.keys(definition).find((name) => !properties.includes(name))
  if (unknown !== undefined)
    throw new TypeError(
      `check "${definition.id}": unknown property "${unknown}"; use one of ${properties.join(', ')}`,
    )
  for (const [id, message] of Object.entries<Message>(definition.messages ?? {})) {
    const misspelled = Object.keys(message).find((name) => !partsOfMessage.includes(name))
    if (misspelled !== undefined)
      throw new TypeError(
        `check "${definition.id}": the message "${id}" has the unknown property "${misspelled}"; use one of ${partsOfMessage.join(', ')}`,
      )
  }
  return Object.freeze({
    ...defaults,
    ...(definition as CheckDefinition<Facts, Messages, Options, TargetKind>),
  })
}

/** The namespace of a check ID. */
export const pluginOf = (checkId: string): string => checkId.slice(0, checkId.indexOf('/'))

/** The facts that a set of checks uses, each once. */
export const neededFacts = (checks: Iterable<Check>): readonly FactDefinition<unknown>[] => {
  const byId = new Map<string, FactDefinition<unknown>>()
  for (const check of checks) for (const fact of Object.values(check.facts)) byId.set(fact.id, fact)
  return [...byId.values()]
}
