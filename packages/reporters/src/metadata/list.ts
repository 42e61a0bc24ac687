import { counted, nodeNames } from '@restate-preflight/core'
import { truncateToSecond } from '@restate-preflight/core/host'
import type { MetadataListReport, MetadataListRow } from '@restate-preflight/engine'
import { hanging, wrap } from '../screen/layout.ts'
import { joinBlocks, pageOf, type ScreenMark, stepsBlock } from '../screen/page.ts'
import { printable } from '../printable.ts'
import { fittingTable, none, tableLines, type Column } from '../screen/table.ts'
import type { ReporterOptions } from '../reporter.ts'
import { readErrorLines } from './get.ts'

/** A table of all keys. Each error is listed once. */
export const metadataListPretty = (original: MetadataListReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const { keys, withoutEpochs, beforeProvisioning, rpcs } = printable(original)
  if (beforeProvisioning !== undefined)
    return joinBlocks([
      hanging('? ', wrap(`There is no metadata yet: ${beforeProvisioning.because}.`, page.width - 2)),
      stepsBlock(page, beforeProvisioning.nextSteps),
    ])
  const table = fittingTable(page, keys, columns, markOf)
  const bytes = keys.reduce((sum, { summary }) => sum + (summary?.bytes ?? 0), 0)
  const present = keys.filter(({ summary }) => summary !== null)
  const errors = new Map(keys.flatMap(({ error }) => (error === null ? [] : [[error.code, error] as const])))
  const damaged = keys.flatMap(({ reading, summary }) =>
    summary?.failure == null
      ? []
      : [
          `${reading.key}: byte ${summary.failure.offset}, ${summary.failure.path}: ${summary.failure.reason}`,
        ],
  )
  return joinBlocks([
    table === null
      ? keys.map((row) => `${markOf(row).glyph} ${row.reading.key}  ${stateOf(row)}`)
      : tableLines(table, keys),
    damaged.flatMap((text) => hanging('✗ ', wrap(text, page.width - 2))),
    withoutEpochs === null ? [] : hanging('? ', wrap(withoutEpochs, page.width - 2)),
    ...[...errors.values()].map((error) => readErrorLines(page, error)),
    [page.style.faint(`${counted(present.length, 'key')}, ${bytes} bytes · ${counted(rpcs, 'RPC')}`)],
  ])
}

const stateOf = ({ summary, error }: MetadataListRow): string => {
  if (error !== null) return `unread (${error.code})`
  if (summary === null) return 'absent'
  if (summary.notUnpacked !== undefined)
    return summary.notUnpacked === 'too-large' ? 'too large' : 'not unpacked'
  return summary.failure === null ? 'valid' : 'cannot be decoded'
}

const markOf = ({ summary, error }: MetadataListRow): Pick<ScreenMark, 'glyph' | 'tone'> => {
  if (error !== null) return { glyph: '?', tone: 'warning' }
  if (summary === null) return { glyph: '–', tone: 'faint' }
  return summary.failure === null ? { glyph: '✓', tone: 'good' } : { glyph: '✗', tone: 'bad' }
}

/** Shows the version in the body only if it differs. */
const versionOf = ({ summary }: MetadataListRow): string => {
  if (summary === null) return none
  const { version, bodyVersion } = summary
  return bodyVersion === null || bodyVersion === version
    ? String(version ?? none)
    : `${version} (${bodyVersion} inside)`
}

const columns: readonly Column<MetadataListRow>[] = [
  { title: 'KEY', text: ({ reading }) => reading.key, rank: 0 },
  { title: 'VERSION', text: versionOf, alignRight: true, rank: 0 },
  { title: 'BYTES', text: ({ summary }) => String(summary?.bytes ?? none), alignRight: true, rank: 0 },
  {
    title: 'CODEC',
    text: ({ summary }) =>
      summary === null || summary.codec === null ? none : (summary.codecName ?? String(summary.codec)),
    rank: 1,
  },
  { title: 'STATE', text: stateOf, rank: 0 },
  {
    title: 'MODIFIED (UTC)',
    text: ({ summary }) =>
      summary?.modifiedAt == null ? none : truncateToSecond(summary.modifiedAt).replace('T', ' '),
    rank: 2,
  },
  {
    title: 'THROUGH',
    text: ({ reading: { node } }) => (node === null ? none : nodeNames([node])(node.key)),
    rank: 3,
  },
]
