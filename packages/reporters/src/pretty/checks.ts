import type { Report } from '@restate-preflight/engine'
import { suitesOf, type TestCase } from '../test-case.ts'
import { hanging, padEnd, wrap } from './layout.ts'
import { textWidth, type Block, type ScreenMark, type Page } from './page.ts'

/** All checks, with a reason if they did not pass (-v). */
export const checkLines = (page: Page, report: Report): Block => {
  if (!page.verbose) return []
  const cases = suitesOf(report).flatMap((suite) => suite.cases)
  return cases.flatMap(({ check, result, reason }) => {
    const { glyph, word, tone } = resultMarks[result]
    const why = result === 'failed' ? '' : (check.reason ?? reason)
    const text = why === '' ? check.id : `${check.id}: ${why}`
    return hanging(
      `${page.style[tone](`${glyph} ${padEnd(word, wordWidth)}`)}  `,
      wrap(text, textWidth(page) - wordWidth - 4),
    )
  })
}

/** How the results of checks are shown. */
export const resultMarks: Readonly<Record<TestCase['result'], ScreenMark>> = {
  passed: { glyph: '✓', word: 'passed', tone: 'good' },
  failed: { glyph: '✗', word: 'finding', tone: 'bad' },
  error: { glyph: '?', word: 'unknown', tone: 'warning' },
  tolerated: { glyph: '•', word: 'ignored', tone: 'notice' },
  skipped: { glyph: '–', word: 'skipped', tone: 'faint' },
}
/** `finding`, `unknown`, `ignored` and `skipped` are the longest words. */
const wordWidth = 7
