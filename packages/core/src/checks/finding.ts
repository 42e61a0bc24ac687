/**
 * Findings, their severity, and the targets that they are about.
 * @packageDocumentation
 */

import type { Action } from '../steps/action.ts'
import type { Instant, Json } from '../model/index.ts'

/** All severities, from lowest to highest. */
export const severities = ['info', 'low', 'medium', 'high', 'critical'] as const
/** The severity of a finding. Findings with severity `info` never count. */
export type Severity = (typeof severities)[number]

/** Positive if `a` is more severe than `b`. */
export const compareSeverity = (a: Severity, b: Severity): number =>
  severities.indexOf(a) - severities.indexOf(b)

/** The highest of the given severities; null if there are none. */
export const worstSeverity = (found: Iterable<Severity>): Severity | null => {
  let worst: Severity | null = null
  for (const severity of found) if (worst === null || compareSeverity(severity, worst) > 0) worst = severity
  return worst
}

/** The kinds of objects that a check can be about. */
export type TargetKind = 'cluster' | 'address' | 'node' | 'partition' | 'log' | 'metadata-key'

/** What a finding is about. */
export interface Target {
  readonly kind: TargetKind
  /** `N3` or an address for nodes, the number for partitions and logs, the key for metadata, `cluster`. */
  readonly id: string
}

/** The cluster as a whole. */
export const clusterTarget: Target = { kind: 'cluster', id: 'cluster' }

/** The cause of another finding: a finding of this check about this target. */
export interface Cause {
  readonly check: string
  readonly target: Target
}

/** A fact that supports a finding. */
export interface Evidence {
  readonly fact: string
  /** The subject that the fact is about. */
  readonly subject: string
  /** The node that answered; null if the fact combines several answers or could not be read. */
  readonly node: string | null
  readonly value: Json
  readonly readAt: Instant
}

/**
 * The result of the re-check. `transient`: the problem was gone. `unconfirmed`: there was no re-check. `not-needed`: the problem cannot
 * be transient.
 */
export type Confirmation = 'confirmed' | 'transient' | 'unconfirmed' | 'not-needed'

/** The waiver that covers a finding. */
export interface WaivedBy {
  /** ID of the waiver in the waiver file. */
  readonly id: string
  readonly reason: string
  readonly owner: string | null
  readonly ticket: string | null
  readonly expiresAt: Instant
}

/** A problem of the cluster. */
export interface Finding {
  /** `f-` and ten hexadecimal digits of the fingerprint's hash. Unique in a report. */
  readonly id: string
  /** Check, message, targets and key. Stable across runs: it contains no generations, LSNs or times. */
  readonly fingerprint: string
  readonly check: string
  readonly message: string
  /** What the finding is about, if the check reports several of the same kind, for example the ID of a deployment. */
  readonly key: string | null
  /** The services that it is about, if its check names them. */
  readonly services?: readonly string[]
  readonly severity: Severity
  readonly summary: string
  readonly details: string
  readonly impact: string
  /** How to fix it, in steps. */
  readonly actions: readonly Action[]
  readonly targets: readonly Target[]
  /** Size of the problem, to detect whether it gets worse. Its meaning depends on the check. */
  readonly magnitude: number
  readonly evidence: readonly Evidence[]
  readonly confirmation: Confirmation
  /** The waiver that covers the finding. A waived finding is shown but does not count. */
  readonly waiver: WaivedBy | null
  /** ID of the finding that causes this one. If set, this finding does not count. */
  readonly causedBy: string | null
  /** Set if the profile shows the findings of this check without counting them. */
  readonly advisory?: true
  /** Set if a node that stops now may not start again, or lose data. Such findings come first. */
  readonly keepNodesRunning?: true
  /** Set if it announces a failure. From medium severity, `serve` alerts about it even if the gate passes. */
  readonly warnsEarly?: true
  /** Set if it also ends when Restate deletes the calls that show it. */
  readonly canExpire?: true
  /** Set if it reports a change since the previous run. The next run no longer has it, which does not mean that it is resolved. */
  readonly isEvent?: true
  /** Set if it leaves open whether calls work. A run that it does not fail is then inconclusive. */
  readonly isInconclusive?: true
  /** Set if the finding has the higher severity of its consequences, and names them. */
  readonly note: string | null
  /** Set if the configured severity of its check did not apply to it: the line of YAML that does. */
  readonly severitySetting?: string
  /** When recorded runs showed the finding. Missing unless the run was recorded with `--record`. */
  readonly history?: {
    /** The first of the successive runs that showed it. */
    readonly since: Instant
    /** How often it has appeared in the last 7 days, including this time. */
    readonly timesInWeek: number
  }
}
