import { hanging, padEnd, visibleWidth, wrap } from '../screen/layout.ts'
import type { Block, Page } from '../screen/page.ts'

type Row = readonly string[]

const gap = 2

/** A wrapped column that is narrower than this is hard to read. */
const minWrappedWidth = 30

/** A table whose first row has the titles. Its last column is wrapped. If that is not enough, each row becomes a paragraph. */
export const tableBlock = (page: Page, [titles = [], ...rows]: readonly Row[]): Block => {
  const widths = titles.map((_, column) =>
    Math.max(...[titles, ...rows].map((row) => visibleWidth(row[column] ?? ''))),
  )
  const leading = widths.slice(0, -1).map((width) => width + gap)
  const left = leading.reduce((rest, width) => rest - width, page.width)
  const linesOf = (row: Row): Block =>
    hanging(
      leading.map((width, column) => padEnd(row[column] ?? '', width)).join(''),
      wrap(row.at(-1) ?? '', left),
    ).map((line) => line.trimEnd())
  const head =
    titles.join('') === ''
      ? []
      : linesOf(titles.map((title) => title.replaceAll(/`[^`]*`|[^`]+/g, upperCased)))
  const lines = [...head.map(page.style.faint), ...rows.flatMap(linesOf)]
  const fits =
    left >= Math.min(minWrappedWidth, widths.at(-1) ?? 0) &&
    lines.every((line) => visibleWidth(line) <= page.width)
  return fits ? lines : rows.flatMap((row) => ['', ...paragraphOf(page, titles, row)]).slice(1)
}

const upperCased = (part: string): string => (part.startsWith('`') ? part : part.toUpperCase())

const paragraphOf = ({ width, style }: Page, [, ...titles]: Row, [name = '', ...cells]: Row): Block => [
  ...wrap(name, width).map(style.strong),
  ...cells.flatMap((cell, column) => {
    const title = titles[column] ?? ''
    const lines = cell === '' ? [] : wrap(title === '' ? cell : `${title}: ${cell}`, width - 2 * gap)
    return lines.map((line, index) => ' '.repeat(index === 0 ? gap : 2 * gap) + line)
  }),
]
