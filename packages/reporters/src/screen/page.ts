import { type Action, counted } from '@restate-preflight/core'
import { commandLines } from '@restate-preflight/core/host'
import type { ReporterOptions } from '../reporter.ts'
import { hanging, padEnd, padStart, visibleWidth, wrap } from './layout.ts'
import { styleOf, type Style, type Tone } from './style.ts'

/** The settings for all parts of a page. */
export interface Page {
  readonly width: number
  readonly style: Style
  /** Whether to show all checks, all findings and their evidence. */
  readonly verbose: boolean
}

/** The lines of a part of the page; empty if there is nothing to show. */
export type Block = readonly string[]

const narrowest = 60

export const pageOf = ({ width = 100, color = false, verbose = false }: ReporterOptions): Page => ({
  width: Math.max(narrowest, Math.floor(width)),
  style: styleOf(color),
  verbose,
})

/** Joins blocks with an empty line. */
export const joinBlocks = (blocks: readonly Block[]): string =>
  `${blocks
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n')}\n`

export interface ScreenMark {
  readonly glyph: string
  readonly word: string
  readonly tone: Tone
}

/** Maximum length of text lines, even in a wider terminal. */
const readable = 100

export const textWidth = ({ width }: Page): number => Math.min(width, readable)

/** Puts a text at the right end of the first line with enough space: `HIGH  n3 (N3) is unreachable      health/node-alive`. */
export const beside = (page: Page, lines: Block, aside: string): Block => {
  if (aside === '') return lines
  const width = textWidth(page)
  const side = page.style.faint(aside)
  const at = lines.findIndex((line) => visibleWidth(line) + visibleWidth(aside) + 2 <= width)
  return at < 0
    ? [...lines, padStart(side, width)]
    : lines.map((line, index) => (index === at ? line + padStart(side, width - visibleWidth(line)) : line))
}

/** A title in bold lines after a symbol or word. */
export const title = (page: Page, head: string, text: string): Block =>
  hanging(head, wrap(text, textWidth(page) - visibleWidth(head)).map(page.style.strong))

/** `→ Start the node.` A command is on its own lines, so that it can be copied. */
export const stepsBlock = (page: Page, actions: readonly Action[], indent = 0): Block =>
  actions.flatMap(({ text, command }) => {
    const words = command === undefined || /[:.]$/.test(text) ? text : `${text}:`
    return [
      ...hanging(`${' '.repeat(indent)}→ `, wrap(words, textWidth(page) - indent - 2)),
      ...(command === undefined
        ? []
        : commandBlock(
            page,
            commandLines(command, page.width < readable ? page.width - indent - 2 : undefined),
            indent + 2,
          )),
    ]
  })

/** The steps without the optional ones, unless the page is verbose. */
export const mainStepsBlock = (page: Page, actions: readonly Action[], indent: number): Block =>
  stepsBlock(
    page,
    actions.filter(({ optional }) => page.verbose || optional !== true),
    indent,
  )

/** What `mainStepsBlock` leaves out; empty if nothing. */
export const optionalStepsHint = ({ verbose }: Page, actions: readonly Action[]): string => {
  const count = actions.filter(({ optional }) => optional).length
  return verbose || count === 0 ? '' : `-v adds ${counted(count, 'optional step')}`
}

export const commandBlock = ({ style }: Page, lines: Block, indent: number): Block =>
  lines.map((line) => ' '.repeat(indent) + style.strong(line))

/** `CRITICAL` is the longest word. */
const wordWidth = 8

/** The first line of a block: `✓ ACTIVE    n3-repair · until 2026-12-01`. */
export const headline = (page: Page, { glyph, word, tone }: ScreenMark, text: string, aside = ''): Block => {
  const head = `${page.style[tone](glyph)} ${page.style[tone](page.style.strong(padEnd(word, wordWidth)))}  `
  const lines = wrap(aside === '' ? text : `${text} · ${aside}`, page.width - 4 - wordWidth)
  return hanging(
    head,
    lines.map((line) => emphasise(page.style, line, text)),
  )
}

/** Shows the subject in bold and the aside dimmed. */
const emphasise = ({ strong, faint }: Style, line: string, text: string): string =>
  line.startsWith(text) ? strong(text) + faint(line.slice(text.length)) : line

const labelWidth = 8

/** `      required  every node answers` */
export const labelled = (page: Page, label: string, text: string, indent = 4): Block =>
  text === ''
    ? []
    : hanging(
        `${' '.repeat(indent)}${page.style.faint(padEnd(label, labelWidth))}  `,
        wrap(text, page.width - indent - labelWidth - 2),
      )
