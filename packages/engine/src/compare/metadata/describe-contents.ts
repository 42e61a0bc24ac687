import type { NameOf } from '@restate-preflight/core'
import { describeChange } from '../change.ts'
import { type ComparedState, compareStates } from '../compare-states.ts'
import type { DescribedChange } from './reports.ts'

/** The changes that the commands about metadata show. Copies of one value should not differ at all, so the routine ones are among them. */
export const compareContents = (
  before: ComparedState,
  after: ComparedState,
  nameOf: NameOf,
): readonly DescribedChange[] =>
  compareStates(before, after, { nameOf }).map((change) => {
    const { key = '', kind, area, id, what, before: old, after: now } = change
    const isOfMetadata = area === 'cluster' || area === 'node' || area === 'partition' || area === 'log'
    const subject = isOfMetadata ? { kind: area, id } : ({ kind: 'metadata-key', id: key } as const)
    return { key, kind, subject, what, before: old, after: now, text: describeChange(change) }
  })
