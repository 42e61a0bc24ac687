import { noFabricAddress } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  checkedPlugins,
  configurationAdvice,
  uncheckedPlugins,
  uncheckedText,
} from '../summary/plugin-lines.ts'
import { hanging, padEnd, padStart, visibleWidth, wrap, wrapParts } from './layout.ts'
import { type Block, commandBlock, type Page, stepsBlock, textWidth } from './page.ts'

/** A line for each plugin with its grade and counts. Those that were not checked for the same reason share a line. */
export const pluginLines = (page: Page, report: Report): Block => {
  const plugins = checkedPlugins(report)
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
  const unchecked = uncheckedPlugins(report).flatMap((group) => {
    const lines = [...wrap(`${group.names.join(', ')}: ${uncheckedText(group)}`, textWidth(page) - 4)]
    if (group.reason === noFabricAddress) lines.push('To check them, pass a node with -s.')
    return hanging('  – ', lines).map(page.style.faint)
  })
  return [...graded, ...unchecked]
}

/** Which custom checks did not run or do not count, and the configuration that changes this. */
export const customCheckLines = (page: Page, { customChecks }: Report): Block => {
  const { notes = [], configuration } = customChecks ?? {}
  // A single note only has the number of checks, which the line of their plugin shows.
  if (notes.length < 2) return []
  const lines = wrap(notes.join(' '), textWidth(page))
  if (configuration === undefined) return lines
  return [
    ...lines,
    ...stepsBlock(page, [{ text: configurationAdvice }]),
    ...commandBlock(page, configuration, 2),
  ]
}
