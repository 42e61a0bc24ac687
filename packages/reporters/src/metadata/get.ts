import { compareText, nodeNames } from '@restate-preflight/core'
import { codecs, type Json } from '@restate-preflight/core/model'
import {
  actionsFor,
  type MetadataNode,
  type MetadataReading,
  type MetadataSummary,
  formatUtcSecond,
} from '@restate-preflight/core/host'
import type { MetadataGetReport } from '@restate-preflight/engine'
import { escapeControls } from '../json.ts'
import { hanging, wrap, wrapParts } from '../screen/layout.ts'
import { joinBlocks, pageOf, stepsBlock, type Block, type Page } from '../screen/page.ts'
import { printable } from '../printable.ts'
import type { ReporterOptions } from '../reporter.ts'

/** A key for people: its source and properties, then its body. */
export const metadataGetPretty = (original: MetadataGetReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const report = printable({ ...original, value: null })
  const { error, summary } = report
  return joinBlocks([
    [...readingLines(page, report.reading), ...(summary === null ? [] : summaryLines(page, summary))],
    error === null ? [] : readErrorLines(page, error),
    report.dump.map(page.style.faint),
    // The body keeps its line breaks, so it is escaped separately.
    summary === null || summary.failure !== null ? [] : bodyLines(page, summary, original.value),
    report.redacted
      ? wrap('Possible secrets are hidden. Use --no-redact to show them.', page.width).map(page.style.faint)
      : [],
  ])
}

/** JSON without control characters and changes of the writing direction. */
const bodyLines = ({ width }: Page, { codec }: MetadataSummary, value: Json): Block => {
  if (codec === codecs.zstdBilrost)
    return wrap(
      'The content is compressed, and is not shown. To save it, add -o raw=FILE --no-redact.',
      width,
    )
  return [escapeControls(JSON.stringify(value, null, 2))]
}

const atWords = {
  linearizable: 'from the store, through',
  cached: 'from the cache of',
  leader: 'from the metadata leader,',
} as const

/** `nodes_config · from the store, through n1 (N1) at http://… · 14:03:21.123 UTC · 5 ms`. */
const readingLines = ({ style, width }: Page, { key, at, node, readAt, tookMs }: MetadataReading): Block => {
  const parts = [
    `${atWords[at]} ${node === null ? 'any node' : nodeText(node)}`,
    ...(readAt === null ? [] : [`${readAt.slice(0, 23).replace('T', ' ')} UTC`]),
    ...(tookMs === null ? [] : [`${tookMs} ms`]),
  ]
  return hanging(`${style.strong(key)}  `, wrapParts(parts, width - key.length - 2))
}

const nodeText = (node: MetadataNode): string =>
  node.key === node.address ? node.key : `${nodeNames([node])(node.key)} at ${node.address}`

const summaryLines = ({ width }: Page, summary: MetadataSummary): Block =>
  wrapParts(summaryParts(summary), width - 2).map((line) => `  ${line}`)

/** The version, the size, the codec and what is unusual, in a few words each. */
export const summaryParts = (summary: MetadataSummary): readonly string[] => {
  const { version, bodyVersion, bytes, codec, codecName, modifiedAt, unknownFields, failure } = summary
  return [
    `version ${version ?? 'unknown'}`,
    ...(bodyVersion === null || bodyVersion === version
      ? []
      : [`but version ${bodyVersion} inside the value`]),
    `${bytes} bytes`,
    codec === null ? 'empty' : `codec ${codec} (${codecName ?? 'unknown'})`,
    ...(modifiedAt === null ? [] : [`modified ${formatUtcSecond(modifiedAt)}`]),
    ...(unknownFields.length === 0
      ? []
      : [`unknown fields: ${unknownFields.toSorted(compareText).join(', ')}`]),
    ...(failure === null ? [] : ['cannot be decoded']),
    ...(summary.notUnpacked === 'unsupported' ? ['not unpacked: it was read without Zstandard'] : []),
  ]
}

export const readErrorLines = (page: Page, error: NonNullable<MetadataGetReport['error']>): Block => [
  ...hanging(
    `${page.style.bad('✗')} `,
    wrap(`${page.style.strong(error.code)} ${error.message}`, page.width - 2),
  ),
  ...error.layers.flatMap((layer) => hanging('  · ', wrap(layer, page.width - 4))).map(page.style.faint),
  ...stepsBlock(page, actionsFor(error), 2),
]
