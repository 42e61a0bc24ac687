import { bytesText, meanText } from '@restate-preflight/core/helpers'
import type { Member } from '@restate-preflight/core/model'
import type { ScreenMark } from './screen/page.ts'
import { type Column, none } from './screen/table.ts'

/** The mark of each state of a member. */
export const memberMarks: Readonly<Record<Member['state'], Pick<ScreenMark, 'glyph' | 'tone'>>> = {
  sound: { glyph: '✓', tone: 'good' },
  weak: { glyph: '▲', tone: 'warning' },
  stuck: { glyph: '▲', tone: 'warning' },
  down: { glyph: '✗', tone: 'bad' },
  unknown: { glyph: '?', tone: 'faint' },
}

const figure = (
  title: string,
  rank: number,
  valueOf: (member: Member) => number | null,
  format: (value: number) => string = String,
): Column<Member> => ({
  title,
  rank,
  alignRight: true,
  text: (member) => {
    const value = valueOf(member)
    return value === null ? none : format(value)
  },
})

/** The table of the members, in the terminal and on pages. */
export const memberColumns: readonly Column<Member>[] = [
  { title: 'Node', rank: 0, text: ({ node }) => node },
  { title: 'Role', rank: 0, text: ({ role }) => role },
  { title: 'State', rank: 0, text: ({ state }) => state },
  figure('Behind', 1, ({ behind }) => behind),
  figure('Fsync', 0, ({ fsyncMs }) => fsyncMs, meanText),
  figure('Longest', 1, ({ longestWriteMs }) => longestWriteMs ?? null, meanText),
  figure('Reads', 0, ({ readMs }) => readMs, meanText),
  figure('Writes', 4, ({ writeMs }) => writeMs, meanText),
  figure('Failed writes', 2, ({ failedWrites }) => failedWrites),
  figure('Size', 3, ({ storeBytes }) => storeBytes, bytesText),
]
