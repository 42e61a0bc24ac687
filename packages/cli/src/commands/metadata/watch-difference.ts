import type { MetadataDiffReport } from '@restate-preflight/engine'
import { lineOf, type WatchedChange } from './watch.ts'

/** The differences that are new, and those that are gone. */
export const differenceChanges = (
  before: MetadataDiffReport,
  after: MetadataDiffReport,
): readonly WatchedChange[] => {
  const old = textsOf(before)
  const now = textsOf(after)
  return [
    ...[...now].filter((text) => !old.has(text)).map((text) => changeOf('differs', text)),
    ...[...old].filter((text) => !now.has(text)).map((text) => changeOf('no longer', text)),
  ]
}

const changeOf = (word: 'differs' | 'no longer', text: string): WatchedChange => ({
  text: `${word}  ${text}`,
  data: { differs: word === 'differs' },
})

const textsOf = ({ changes, unread }: MetadataDiffReport): ReadonlySet<string> =>
  new Set([
    ...changes.map(lineOf),
    ...unread.map(({ key, place, error }) => `${key}: not read from ${place} (${error.code})`),
  ])
