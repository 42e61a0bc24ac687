import type { Summary } from '../summary/summary.ts'
import { hanging, padEnd, padStart, visibleWidth, wrap, wrapParts } from '../screen/layout.ts'
import { type Block, type Page, textWidth } from '../screen/page.ts'

/** A line for each plugin with its grade and counts. Those that were not checked for the same reason share a line. */
export const pluginLines = (page: Page, { plugins, unchecked }: Summary): Block => {
  const nameWidth = Math.max(0, ...plugins.map(({ name }) => name.length))
  const graded = plugins.flatMap(({ name, grade, reason, mark, parts }) => {
    const paint = page.style[mark.tone]
    const letter = grade === null ? ' ' : page.style.strong(paint(grade))
    const head = `  ${paint(mark.glyph)} ${padEnd(name, nameWidth)}   ${letter}   `
    const lines = wrapParts(
      parts.length > 0 ? parts : [reason ?? ''],
      textWidth(page) - visibleWidth(head) - 1,
    )
    // The first numbers of all plugins are aligned.
    return hanging(
      head,
      lines.with(
        0,
        (lines[0] ?? '').replace(/^\d+/u, (count) => padStart(count, 2)),
      ),
    )
  })
  const others = unchecked.flatMap((group) => {
    const lines = [...wrap(`${group.names.join(', ')}: ${group.text}`, textWidth(page) - 4)]
    if (group.advice !== null) lines.push(group.advice)
    return hanging('  – ', lines).map(page.style.faint)
  })
  return [...graded, ...others]
}
