/** The causes of a skipped part that change what a format shows. */
type SkipCause = 'not-selected' | 'turned-off' | 'no-fabric-address'

/** Reports store a `reason`, but no code. Saved reports keep their words, so a new wording gets another row, and no row changes. */
const storedReasons: ReadonlyMap<string, SkipCause> = new Map([
  ['not selected', 'not-selected'],
  ['skipped by --skip or the profile', 'turned-off'],
  ['disabled in the configuration', 'turned-off'],
  ['no fabric address was given', 'no-fabric-address'],
])

/** Decodes the `reason` of a plugin or of a part of the scope. Undefined for other causes. */
export const parseSkipCause = (reason: string): SkipCause | undefined => storedReasons.get(reason)
