import { counted } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { changesTitle, changeTones } from '../changes.ts'
import { hanging, padEnd, wrap } from '../screen/layout.ts'
import { type Block, type Page, textWidth } from '../screen/page.ts'

const maxChanges = 5

/** What has changed since the last recorded audit. */
export const changeLines = (page: Page, { changes }: Report): Block => {
  if (changes === undefined) return []
  const shown = page.verbose ? changes.listed : changes.listed.slice(0, maxChanges)
  const left = changes.listed.length - shown.length
  const kindWidth = Math.max(0, ...shown.map(({ kind }) => kind.length))
  return [
    ...wrap(changesTitle(changes), textWidth(page)),
    ...shown.flatMap(({ kind, text }) =>
      hanging(
        `  ${page.style[changeTones[kind]](padEnd(kind, kindWidth))}  `,
        wrap(text, textWidth(page) - kindWidth - 4),
      ),
    ),
    ...(left > 0 ? [`  … and ${counted(left, 'more change')} (-v lists them)`] : []),
  ]
}
