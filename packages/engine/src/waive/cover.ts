import { compareText, type FindingDraft, type Severity } from '@restate-preflight/core'
import {
  compareSeverity,
  type Confirmation,
  standingOf,
  type WaivedBy,
  worstSeverity,
} from '@restate-preflight/core/host'
import { covers, overlaps, type Waivable, type Waiver } from './waiver.ts'

/** The properties of a finding that waivers use. */
interface Coverable {
  readonly check: string
  readonly draft: Pick<FindingDraft, 'message' | 'key' | 'targets' | 'magnitude'>
  readonly severity: Severity
  /** The severity of the check or of the configuration. */
  readonly usualSeverity: Severity
  readonly confirmation: Confirmation
}

/** The effect of the waivers on the findings of a run. */
export interface Cover<E> {
  /** The waiver that covers the finding; null if the finding counts. */
  waiverOf(entry: E): Waiver | null
  /** Why a waiver does not apply although it matches findings: they are worse than accepted. */
  outgrown(waiver: Waiver): readonly string[]
  /** Whether a waiver matches a finding, even if it is outgrown. */
  isMatched(waiver: Waiver): boolean
}

/**
 * Decides which waiver covers each finding. A waiver no longer applies to a check and message if their findings together exceed the
 * accepted magnitude or severity. Consequences of a waived finding stay folded below it and count for its severity: a waiver for a
 * dead node does not cover the loss of a quorum. `causesOf` returns the causes of a finding. The order of the waivers does not
 * matter.
 */
export const coverOf = <E extends Coverable>(
  entries: readonly E[],
  causesOf: (entry: E) => readonly E[],
  waivers: readonly Waiver[],
): Cover<E> => {
  const findings = entries.map((entry): Subject<E> => {
    const { message, key, targets } = entry.draft
    return { check: entry.check, message, key, targets, entry }
  })
  const claimsByWaiver = new Map(waivers.map((waiver) => [waiver, claimsOf(waiver, findings)]))
  const claims = [...claimsByWaiver.values()].flat()
  const alone = claims.filter((claim) => excess(claim, ({ severity }) => severity) === null)
  const gravity = gravityWith(entries, causesOf, new Set(alone.flatMap((claim) => claim.entries)))
  const reasons = new Map(claims.map((claim) => [claim, excess(claim, gravity)]))
  const holding = claims
    .filter((claim) => reasons.get(claim) === null)
    .toSorted((a, b) => byExpiry(a.waiver, b.waiver))
  const chosen = new Map(
    holding.toReversed().flatMap(({ waiver, entries: own }) => own.map((entry) => [entry, waiver] as const)),
  )
  return {
    waiverOf: (entry) => chosen.get(entry) ?? null,
    outgrown: (waiver) => [
      ...(claimsByWaiver.get(waiver) ?? []).flatMap((claim) => reasons.get(claim) ?? []),
      ...beyond(waiver, findings),
    ],
    isMatched: (waiver) => (claimsByWaiver.get(waiver) ?? []).length > 0,
  }
}

/** The waiver of a finding in a report. */
export const waivedBy = ({ id, reason, owner, ticket, expiresAt }: Waiver): WaivedBy => ({
  id,
  reason,
  owner,
  ticket,
  expiresAt,
})

/** The findings of one check and message that a waiver matches. */
interface WaiverMatch<E> {
  readonly waiver: Waiver
  readonly entries: readonly E[]
}

/** A finding as waivers see it. */
interface Subject<E> extends Waivable {
  readonly entry: E
}

const claimsOf = <E>(waiver: Waiver, findings: readonly Subject<E>[]): readonly WaiverMatch<E>[] => {
  const covered = findings.filter((finding) => covers(waiver, finding))
  const groups = Map.groupBy(covered, ({ check, message }) => `${check} ${message}`)
  return [...groups.values()].map((own) => ({ waiver, entries: own.map(({ entry }) => entry) }))
}

/** How the findings of a claim exceed what the waiver accepts; null if they do not. */
const excess = <E extends Coverable>(
  { waiver, entries }: WaiverMatch<E>,
  gravityOf: (entry: E) => Severity,
): string | null => {
  const lasting = entries.filter((entry) => standingOf(entry) !== 'transient')
  const magnitude = lasting.reduce((sum, { draft }) => sum + draft.magnitude, 0)
  if (waiver.maxMagnitude !== null && magnitude > waiver.maxMagnitude) {
    return `${entries[0]?.check} has magnitude ${magnitude}, accepted up to ${waiver.maxMagnitude}`
  }
  const worse = lasting.find(
    (entry) => compareSeverity(gravityOf(entry), waiver.severity ?? entry.usualSeverity) > 0,
  )
  return worse === undefined
    ? null
    : `${worse.check} is ${gravityOf(worse)}, accepted as ${waiver.severity ?? worse.usualSeverity}`
}

/** Findings about a target of the waiver and also about other targets. */
const beyond = (waiver: Waiver, findings: readonly Waivable[]): readonly string[] =>
  findings
    .filter((finding) => overlaps(waiver, finding) && !covers(waiver, finding))
    .map(({ check }) => `${check} affects more targets than the waiver accepts`)

/** The severity of a finding including the consequences that do not also follow from a finding that counts. */
const gravityWith = <E extends Coverable>(
  entries: readonly E[],
  causesOf: (entry: E) => readonly E[],
  accepted: ReadonlySet<E>,
): ((entry: E) => Severity) => {
  const costs = new Map<E, Severity[]>()
  for (const entry of entries) {
    const causes = causesOf(entry)
    const counts = standingOf(entry) !== 'transient' && !accepted.has(entry)
    if (!counts || !causes.every((cause) => accepted.has(cause))) continue
    for (const cause of causes) costs.getOrInsert(cause, []).push(entry.severity)
  }
  return (entry) => worstSeverity([entry.severity, ...(costs.get(entry) ?? [])]) ?? entry.severity
}

/** The latest expiry date comes first, because the finding is covered until then. */
const byExpiry = (a: Waiver, b: Waiver): number =>
  Date.parse(b.expiresAt) - Date.parse(a.expiresAt) || compareText(a.id, b.id)
