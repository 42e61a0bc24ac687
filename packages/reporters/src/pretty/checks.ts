import { counted } from '@restate-preflight/core'
import { resultOfCheck, type Report } from '@restate-preflight/engine'
import { checkedPlugins, uncheckedPlugins } from '../summary/plugin-lines.ts'
import { suitesOf, type TestCase } from '../test-case.ts'
import { hanging, padEnd, wrap } from '../screen/layout.ts'
import { resultMarks } from '../screen/marks.ts'
import { textWidth, type Block, type Page, type ScreenMark } from '../screen/page.ts'

/** A block for each plugin with all its checks (-v). Checks that were skipped for the same reason share a line. */
export const checkBlocks = (page: Page, report: Report): readonly Block[] => {
  if (!page.verbose) return []
  const suites = new Map(suitesOf(report).map(({ plugin, cases }) => [plugin, cases]))
  const names = [
    ...checkedPlugins(report).map(({ name }) => name),
    ...uncheckedPlugins(report).flatMap((group) => group.names),
  ]
  return names.map((name) => {
    const cases = suites.get(name) ?? []
    const skipped = cases.filter(({ check }) => check.outcome === 'skipped')
    return [
      page.style.strong(name),
      ...cases.filter((each) => !skipped.includes(each)).flatMap((each) => checkLines(page, each)),
      ...[...Map.groupBy(skipped, ({ reason }) => reason)].flatMap(([reason, same]) =>
        marked(page, resultMarks.skipped, [`${namesOrCount(same)}: ${reason}`]),
      ),
    ]
  })
}

const checkLines = (page: Page, { check, findings, reason }: TestCase): Block => {
  const texts = [`${check.id}: ${check.summary}`, check.reason ?? reason].filter((text) => text !== '')
  return marked(page, resultMarks[resultOfCheck(check, findings)], texts)
}

const maxNames = 3

const namesOrCount = (cases: readonly TestCase[]): string =>
  cases.length > maxNames ? counted(cases.length, 'check') : cases.map(({ check }) => check.id).join(', ')

/** Longer words are rare, and push the text to the right. */
const wordWidth = 8

const marked = (
  page: Page,
  { glyph, word, tone }: ScreenMark,
  [text = '', ...more]: readonly string[],
): Block => {
  const label = `${glyph} ${padEnd(word, wordWidth)}`
  const width = textWidth(page) - label.length - 3
  const details = more.flatMap((one) => wrap(one, width)).map(page.style.faint)
  return hanging(`  ${page.style[tone](label)} `, [...wrap(text, width), ...details])
}
