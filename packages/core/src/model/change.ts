import type { NameOf } from '../words/words.ts'

/** What a change is about, in the terms of Restate. */
export interface ChangeSubject {
  readonly kind: 'metadata-key' | 'cluster' | 'node' | 'partition' | 'log'
  /** `nodes_config`, `cluster`, `N3`, `4`. */
  readonly id: string
}

/** One difference between two states of a metadata key. */
export interface MetadataChange {
  readonly key: string
  readonly subject: ChangeSubject
  /** The property, for example `storage state`, `range end` or `segment 3`. */
  readonly what: string
  /** The earlier value, as human-readable text. Null if it did not exist. */
  readonly before: string | null
  /** The later value. Null if it no longer exists. */
  readonly after: string | null
}

/** `n1 (N3): storage state read-write → data-loss`. */
export const changeText = ({ subject, what, before, after }: MetadataChange, nameOf: NameOf): string =>
  propertyText(subject, [what, before, after], nameOf)

/** A property that was added, removed or changed, as text. */
export const propertyText = (subject: Subject, property: Property, nameOf: NameOf): string =>
  namedPropertyText(subjectText(subject, nameOf), property)

interface Subject {
  readonly kind: string
  readonly id: string
}

/** `partition 4`, `n1 (N3)`. */
export const subjectText = ({ kind, id }: Subject, nameOf: NameOf): string =>
  kind === 'partition' || kind === 'log' ? `${kind} ${id}` : nameOf(id)

/** The text of a property whose subject already has its name. */
export const namedPropertyText = (subject: string, [what, before, after]: Property): string => {
  const head = `${subject}: ${what}`
  if (before === null) return after === null || after === '' ? `${head} added` : `${head} added: ${after}`
  if (after === null) return before === '' ? `${head} removed` : `${head} removed: ${before}`
  return `${head} ${before} → ${after}`
}

/** A property as text, before and after. */
export type Property = readonly [what: string, before: string | null, after: string | null]

/** The properties of a subject that have changed. */
export const changesOf = (
  key: string,
  subject: ChangeSubject,
  properties: readonly Property[],
): readonly MetadataChange[] =>
  properties.flatMap(([what, before, after]) =>
    before === after ? [] : [{ key, subject, what, before, after }],
  )

/** Matches two lists by identity, in the order of the later list. Removed items come first. */
export const sideBySide = <T, K>(
  before: readonly T[],
  after: readonly T[],
  keyOf: (item: T) => K,
): readonly (readonly [before: T | null, after: T | null])[] => {
  const old = new Map(before.map((item) => [keyOf(item), item] as const))
  const present = new Set(after.map(keyOf))
  return [
    ...before.filter((item) => !present.has(keyOf(item))).map((item) => [item, null] as const),
    ...after.map((item) => [old.get(keyOf(item)) ?? null, item] as const),
  ]
}
