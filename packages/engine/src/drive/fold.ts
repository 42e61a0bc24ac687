import type { Read } from './timeline.ts'

/**
 * Creates a function that reduces the reads of a timeline to a state; undefined without reads. It remembers the last state, so that a
 * growing timeline has each read judged once.
 */
export const foldReads = <State>(
  step: (before: State | undefined, read: Read) => State,
): ((reads: readonly Read[]) => State | undefined) => {
  let known: { readonly read: Read; readonly state: State } | undefined
  return (reads) => {
    const from = known === undefined ? 0 : reads.lastIndexOf(known.read) + 1
    if (from === 0) known = undefined
    for (const read of reads.slice(from)) known = { read, state: step(known?.state, read) }
    return known?.state
  }
}
