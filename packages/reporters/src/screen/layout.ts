import { list } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'

const escape = String.fromCharCode(27)
const colours = new RegExp(`${escape}\\[[0-9;]*m`, 'g')

/** The width of a text without colors. Every character counts as one column. */
export const visibleWidth = (text: string): number => [...text.replaceAll(colours, '')].length

export const padEnd = (text: string, width: number): string =>
  text + ' '.repeat(Math.max(0, width - visibleWidth(text)))

export const padStart = (text: string, width: number): string =>
  ' '.repeat(Math.max(0, width - visibleWidth(text))) + text

/**
 * Wraps a text at spaces. Commands in backticks, long words and nodes such as `n1 (N2)` are not split, even if the line becomes too
 * long.
 */
export const wrap = (text: string, width: number): readonly string[] => {
  const lines: string[] = []
  let line = ''
  for (const word of wordsOf(text)) {
    if (line !== '' && visibleWidth(line) + 1 + visibleWidth(word) > width) {
      lines.push(line)
      line = word
    } else {
      line = line === '' ? word : `${line} ${word}`
    }
  }
  return line === '' && lines.length > 0 ? lines : [...lines, line]
}

const wordsOf = (text: string): readonly string[] =>
  text.match(/[^\s`]*`[^`]*`[^\s`]*|\S+(?: \(N\d+\)\S*)?/g) ?? []

/** Wraps a list of parts such as `3 nodes · 41 RPCs`. A part is split only if it is too long for a line. */
export const wrapParts = (parts: readonly string[], width: number): readonly string[] => {
  const lines: string[] = []
  for (const part of parts) {
    const last = lines.at(-1)
    if (last === undefined || visibleWidth(last) + 3 + visibleWidth(part) > width)
      lines.push(...wrap(part, width))
    else lines[lines.length - 1] = `${last} · ${part}`
  }
  return lines
}

/** The first line after `head`, and the others indented below it. */
export const hanging = (head: string, lines: readonly string[]): readonly string[] => {
  const indent = ' '.repeat(visibleWidth(head))
  return lines.map((line, index) => (index === 0 ? head : indent) + line)
}

/** At most `limit` items, and the number of further ones. */
export const listed = (items: readonly string[], limit = 10): string =>
  items.length > limit ? list(firstOf(items, limit)) : items.join(', ')
