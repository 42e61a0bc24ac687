import { stripVTControlCharacters } from 'node:util'
import { wrap } from '@restate-preflight/reporters/formats'
import type { StreamTraits } from './streams.ts'

/** Wraps a text after its prefix, because a terminal would break it inside a word. In a log, it stays one line that can be searched. */
export const fitLine = (prefix: string, text: string, { isTerminal, width }: StreamTraits): string => {
  const indent = stripVTControlCharacters(prefix).length
  if (!isTerminal || indent + text.length <= width) return prefix + text
  return prefix + wrap(text, width - indent).join(`\n${' '.repeat(indent)}`)
}
