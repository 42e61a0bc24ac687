import type { MetadataChange, MetadataDiffReport } from '@restate-preflight/engine'
import { counted } from '@restate-preflight/core'
import { hanging, wrap, wrapParts } from '../screen/layout.ts'
import { joinBlocks, pageOf } from '../screen/page.ts'
import { printable } from '../printable.ts'
import type { ReporterOptions } from '../reporter.ts'
import { readErrorLines, summaryParts } from './get.ts'

/** The differences for people: by key, with one line each. */
export const metadataDiffPretty = (original: MetadataDiffReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const { style, width } = page
  const { before, after, keys, changes, compressed = [], unread } = printable(original)
  const byKey = Map.groupBy(changes, ({ key }) => key)
  const errors = new Map(unread.map(({ error }) => [error.code, error]))
  const equal = keys.length - byKey.size
  return joinBlocks([
    hanging(`${style.strong('from')} `, wrap(before, width - 5)).concat(
      hanging(`${style.strong('to')}   `, wrap(after, width - 5)),
    ),
    ...[...byKey].map(([key, own]) => [
      style.strong(key),
      ...own.flatMap((change) => hanging(`  ${glyphOf(change)} `, wrap(change.text, width - 4))),
    ]),
    ...compressed.map((one) => [
      ...wrap(`${one.key} is compressed, so its content was not compared in full.`, width),
      ...hanging('  from ', wrapParts(summaryParts(one.before), width - 7)),
      ...hanging('  to   ', wrapParts(summaryParts(one.after), width - 7)),
    ]),
    ...[...errors.values()].map((error) => readErrorLines(page, error)),
    unread.length === 0
      ? []
      : hanging(
          '? ',
          wrap(`not compared: ${unread.map(({ key, place }) => `${key} (${place})`).join(', ')}`, width - 2),
        ),
    [
      style.faint(
        keys.length === 0
          ? `nothing was compared${unread.length === 0 ? ', because no key exists in both places' : ''}`
          : `${changes.length === 0 ? 'no differences' : counted(changes.length, 'difference')} · ${counted(equal, 'key')} equal`,
      ),
    ],
  ])
}

const glyphOf = ({ before, after }: MetadataChange): string =>
  before === null ? '+' : after === null ? '-' : '~'
