import { isMasked } from './mask-text.ts'

/** The note for a report that shows these texts, if a part of one is hidden. Otherwise, a reader takes `***` for a part of the error. */
export const explainMask = (texts: readonly (string | null | undefined)[]): readonly string[] =>
  texts.some((text) => isMasked(text ?? '')) ? [note] : []

/** Restate 1.8 shows no error in `describe` while a call is retried, and no version does while it is paused. */
const note =
  'restate-preflight has replaced possible secrets with `***`. For the whole error of a call, run `restate invocations describe ID` if it has ended, or else query `sys_journal_events` with `restate sql`.'
