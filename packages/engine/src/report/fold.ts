import type { Cause, FindingDraft, Severity, Target } from '@restate-preflight/core'
import { compareSeverity, type Confirmation, standingOf } from '@restate-preflight/core/host'

/** A finding of one target, before findings are grouped. */
export interface Entry {
  readonly check: string
  readonly draft: FindingDraft
  readonly severity: Severity
  readonly confirmation: Confirmation
  readonly advisory?: true | undefined
  /** Whether its check is `transitional`. */
  readonly isTransitional?: boolean
}

/**
 * The root causes of each entry. An entry without a root cause stands for itself. This is also the case if its cause is not a counted
 * finding, if the causes form a cycle, or if there are several kinds of causes, because fixing one of them might not be enough.
 */
export const rootsIn = <E extends Entry>(
  entries: readonly E[],
  kindOf: (entry: E) => string,
): ((entry: E) => readonly E[]) => {
  const { counted = [], advisory = [] } = Object.groupBy(entries, standingOf)
  // A cause stands for its consequences in the gate, so an advisory one must not hide findings that count.
  const ofBinding = rootsAmong(counted, kindOf)
  const ofAdvisory = rootsAmong([...advisory, ...counted], kindOf)
  return (entry) => (entry.advisory === true ? ofAdvisory(entry) : ofBinding(entry))
}

const rootsAmong = <E extends Entry>(
  entries: readonly E[],
  kindOf: (entry: E) => string,
): ((entry: E) => readonly E[]) => {
  const byCause = new Map(
    entries.flatMap((entry) =>
      entry.draft.targets.map((target) => [keyOf({ check: entry.check, target }), entry]),
    ),
  )
  const unsettlers = entries.filter((entry) => entry.draft.texts.unsettles === true)
  const unsettled = new Set(unsettlers.flatMap(({ draft }) => draft.targets.map(targetKey)))
  /** What passes once a cluster has settled is a symptom of whatever keeps it from settling. */
  const unsettlersOf = ({ draft, isTransitional, confirmation }: E): readonly E[] => {
    if (unsettlers.length === 0 || draft.texts.unsettles === true) return []
    const isAboutThem = draft.targets.every(
      (target) => target.kind === 'node' && unsettled.has(targetKey(target)),
    )
    return isTransitional === true || (isAboutThem && confirmation !== 'not-needed') ? unsettlers : []
  }
  const causesOf = (entry: E): readonly E[] => {
    const causes = entry.draft.follows.map((cause) => byCause.get(keyOf(cause)))
    return causes.length > 0 && causes.every((cause) => cause !== undefined) ? causes : unsettlersOf(entry)
  }
  /** The entry itself if it has no cause; empty if its causes form a cycle. */
  const endsOf = (entry: E, path: readonly E[]): readonly E[] => {
    if (path.includes(entry)) return []
    const ends = causesOf(entry).map((cause) => endsOf(cause, [...path, entry]))
    if (ends.length === 0) return [entry]
    if (ends.some((found) => found.length === 0)) return path.length === 0 ? [entry] : []
    const all = [...new Set(ends.flat())]
    return new Set(all.map(kindOf)).size === 1 ? all : [entry]
  }
  return (entry) => endsOf(entry, []).filter((end) => end !== entry)
}

const keyOf = ({ check, target }: Cause): string => `${check} ${targetKey(target)}`

const targetKey = ({ kind, id }: Target): string => `${kind} ${id}`

/** Highest severity first. */
export const byGravity = (a: { readonly severity: Severity }, b: { readonly severity: Severity }): number =>
  compareSeverity(b.severity, a.severity)
