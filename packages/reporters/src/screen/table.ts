import { padEnd, padStart, visibleWidth } from './layout.ts'
import type { Block, ScreenMark, Page } from './page.ts'

export interface Column<Row> {
  readonly title: string
  readonly text: (row: Row) => string
  readonly alignRight?: true
  /** If a line is too long, columns with the highest rank are removed first. Columns with rank 0 always stay. */
  readonly rank: number
}

/** Shown in an empty cell. Columns with only empty cells are omitted. */
export const none = '–'

export interface Table<Row> {
  readonly head: string
  readonly lineOf: (row: Row) => string
  readonly shown: readonly Column<Row>[]
}

const gap = '  '
const markWidth = 2

/** The widest table that fits, or null if not even the columns of rank 0 fit. */
export const fittingTable = <Row>(
  page: Page,
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  markOf: (row: Row) => Pick<ScreenMark, 'glyph' | 'tone'>,
): Table<Row> | null => {
  const telling = columns.filter(({ text }) => rows.some((row) => text(row) !== none))
  const ranks = [...new Set(telling.map(({ rank }) => rank))].sort((a, b) => b - a)
  for (const rank of ranks) {
    const shown = telling.filter((column) => column.rank <= rank)
    const widths = shown.map(({ title, text }) =>
      Math.max(visibleWidth(title), ...rows.map((row) => visibleWidth(text(row)))),
    )
    const total = widths.reduce((sum, width) => sum + width + gap.length, markWidth - gap.length)
    if (total > page.width) continue
    const join = (cells: readonly string[]) =>
      cells
        .map((cell, index) => (shown[index]?.alignRight ? padStart : padEnd)(cell, widths[index] ?? 0))
        .join(gap)
        .trimEnd()
    return {
      shown,
      head: page.style.faint(`${' '.repeat(markWidth)}${join(shown.map(({ title }) => title))}`),
      lineOf: (row) => {
        const { glyph, tone } = markOf(row)
        return `${page.style[tone](glyph)} ${join(shown.map(({ text }) => text(row)))}`
      },
    }
  }
  return null
}

/** The table without symbols, for tables inside a section. */
export const tableLines = <Row>({ head, lineOf }: Table<Row>, rows: readonly Row[]): Block => [
  head,
  ...rows.map(lineOf),
]
