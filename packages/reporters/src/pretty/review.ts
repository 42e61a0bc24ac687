import type { ReviewLine } from '@restate-preflight/core/host'
import type { StatusReport } from '@restate-preflight/engine'
import { hanging, padEnd, wrap } from '../screen/layout.ts'
import type { Block, ScreenMark, Page } from '../screen/page.ts'

/** Problems to fix before the cluster is provisioned. With -v, also topics without problems. */
export const reviewLines = (page: Page, { cluster }: StatusReport): Block => {
  const lines = cluster.provisioning?.lines.filter(({ status }) => page.verbose || status !== 'ok') ?? []
  return lines.length === 0
    ? []
    : [page.style.strong('Before you provision'), ...lines.flatMap((line) => reviewLine(page, line))]
}

/** `metadata addresses` is the longest topic, `warning` the longest word. */
const topicWidth = 18
const wordWidth = 7
/** If less space remains, the text is shown below its topic. */
const narrowest = 40

const reviewLine = (page: Page, { topic, status, text }: ReviewLine): Block => {
  const { glyph, word, tone } = reviewMarks[status]
  const mark = `${page.style[tone](glyph)} ${page.style[tone](padEnd(word, wordWidth))}  `
  const room = page.width - topicWidth - wordWidth - 6
  return room < narrowest
    ? [`${mark}${topic}`, ...hanging(' '.repeat(wordWidth + 4), wrap(text, page.width - wordWidth - 4))]
    : hanging(`${mark}${padEnd(topic, topicWidth)}  `, wrap(text, room))
}

export const reviewMarks: Readonly<Record<ReviewLine['status'], ScreenMark>> = {
  ok: { glyph: '✓', word: 'ok', tone: 'good' },
  warning: { glyph: '▲', word: 'warning', tone: 'warning' },
  unknown: { glyph: '?', word: 'unknown', tone: 'notice' },
}
