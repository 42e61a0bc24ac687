import type { Check, FindingDraft, Severity, Target } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import { matchesPattern } from '../select/matches-pattern.ts'

/** A known problem that is accepted until a given time. */
export interface Waiver {
  /** Unique in its file. */
  readonly id: string
  /** A check ID or glob. `*` matches any characters except a slash, `?` matches one character. */
  readonly check: string
  /** A message of the check; null for any message and any key. */
  readonly message: string | null
  /** The messages that later releases have split from `message`, which the waiver also covers. */
  readonly laterMessages?: readonly string[]
  /** The key of the finding; null if it has none. */
  readonly key: string | null
  /** Findings about other targets are not covered; null for any target. */
  readonly targets: readonly Target[] | null
  readonly reason: string
  readonly owner: string | null
  readonly ticket: string | null
  readonly createdAt: Instant | null
  /** When the waiver expires. */
  readonly expiresAt: Instant
  /** Maximum accepted sum of magnitudes; null for any. */
  readonly maxMagnitude: number | null
  /** Highest accepted severity; null for the default severity of the check. */
  readonly severity: Severity | null
  /** Name, address or fingerprint of the cluster; null for any. */
  readonly cluster: string | null
  /** Excludes other clusters with the same name or address, unless a run selects `cluster` from the configuration. */
  readonly clusterFingerprint?: string
  /** If a run reads a configured cluster and `cluster` is a configured name: whether they are the same. */
  readonly isForSelectedCluster?: boolean
}

/** The contents of a waiver file. */
export interface WaiverSet {
  /** The file, as shown in messages. */
  readonly file: string
  readonly waivers: readonly Waiver[]
}

/** The properties of a finding that a waiver matches. */
export interface Waivable {
  readonly check: string
  readonly message: string
  readonly key: string | null
  readonly targets: readonly Target[]
}

/** Whether a waiver is about a check. */
export const concernsCheck = ({ check }: Waiver, checkId: string): boolean => matchesPattern(check, checkId)

/** Whether the waivers could apply to a finding of a check. A finding also does not count if it follows from a waived one. */
export const mayBeWaivedBy =
  (waivers: readonly Waiver[]) =>
  ({ id }: Check, { follows }: FindingDraft): boolean =>
    waivers.some((waiver) => concernsCheck(waiver, id)) || (waivers.length > 0 && follows.length > 0)

/** Whether a waiver covers all targets of a finding. */
export const covers = (waiver: Waiver, finding: Waivable): boolean =>
  isOfKind(waiver, finding) && finding.targets.every((target) => isAbout(waiver, target))

/** Whether a waiver covers some targets of a finding. */
export const overlaps = (waiver: Waiver, finding: Waivable): boolean =>
  isOfKind(waiver, finding) && finding.targets.some((target) => isAbout(waiver, target))

/** The check is compared last, because that takes longest. */
const isOfKind = (waiver: Waiver, finding: Waivable): boolean =>
  hasMessageAndKey(waiver, finding) && concernsCheck(waiver, finding.check)

const hasMessageAndKey = (waiver: Waiver, { message, key }: Waivable): boolean => {
  if (waiver.message === null) return true
  if (waiver.message === message) return waiver.key === key
  // A later message can have keys although the earlier one had none.
  return waiver.laterMessages?.includes(message) === true && (waiver.key ?? key) === key
}

const isAbout = ({ targets }: Waiver, { kind, id }: Target): boolean =>
  targets === null || targets.some((target) => target.kind === kind && target.id === id)
