/**
 * Finds where a value ends, in the notation of any language and at any depth of escaping. A value whose end is missing, because the text
 * was cut, goes on to the end of the text. Each function only reads what it returns, and a bounded part after it.
 * @packageDocumentation
 */

import { matchAt, type Span } from './span.ts'
import { isSentenceWord } from './values.ts'

/** A quote, as it is written in a text, in JSON, in HTML or in a URL. */
export const quote = String.raw`(?:\\{0,255}["'\x60]|\\{1,255}u002[27]|&quot;|&#(?:3[49]|x2[27]);|%2[27])`

/** A space, or a line break that may be escaped. */
export const space = String.raw`(?:\s|\\{1,255}[nrt])`

/** What is inside the quotes that open at a position, with a prefix such as `b`. Null if none open there. */
export const readQuoted = (text: string, position: number): (Span & { readonly after: number }) | null => {
  const [opening, written] = matchAt(openingQuote, text, position) ?? []
  if (opening === undefined || written === undefined) return null
  const start = position + opening.length
  for (let next = start; ;) {
    const closing = findClosingQuote(text, next, written)
    const [joint] = matchAt(nextPiece, text, closing.after) ?? []
    if (joint?.endsWith(written) !== true) return { start, ...closing }
    next = closing.after + joint.length
  }
}

const openingQuote = new RegExp(`(?:[bruf]|rb|br|r#)?(${quote})`, 'y')

/** A doubled quote, as in SQL, or the next piece of a long text, as Node.js and Python print it. */
const nextPiece = new RegExp(String.raw`(?: ?\+${space}{0,80}|(?:\n|\\{1,255}n) {1,80})?${quote}`, 'y')

/**
 * A quote with more backslashes than the opening one is part of the value. They could also stand for a backslash at its end, but that
 * cannot be known once languages have escaped different quotes.
 */
const findClosingQuote = (text: string, start: number, written: string): { end: number; after: number } => {
  const sign = written.replace(/^\\+/, '')
  const escapes = written.length - sign.length
  for (let at = text.indexOf(sign, start); at >= 0; at = text.indexOf(sign, at + 1)) {
    let own = 0
    while (at - own > start && text[at - own - 1] === '\\') own++
    const after = at + sign.length
    if (own <= escapes && !/\w/.test(text.charAt(after))) return { end: at - own, after }
  }
  return { end: text.length, after: text.length }
}

/** The end of a word, with all that it has in brackets: `hunter2`, `["a", "b"]`, `Some("a b")`, `Secret { inner: 1 }`. */
export const findUnitEnd = (text: string, start: number): number => {
  let position = start + (matchAt(prefix, text, start)?.[0].length ?? 0)
  if (text[position] === '<') position = skipBrackets(text, position)
  for (;;) {
    const { index, groups } = matchAt(unitStop, text, position) ?? { index: text.length }
    if (groups?.['bracket'] !== undefined) position = skipBrackets(text, index)
    else if (groups?.['assigns'] !== undefined) position = readQuoted(text, index + 1)?.after ?? index + 1
    else return index
  }
}

/** A scheme of HTTP, or a type before its fields. */
const prefix = /(?:[Bb]earer|[Bb]asic|[Tt]oken|new) (?=\S)|[A-Z][\w:]{0,60}(?:\(\d+\))? (?=[{[])/y

/** Punctuation can be part of a password, so it only ends a word before a space, another field or more punctuation. */
const wordEnd = [
  String.raw`\s|<\/|(?<!\\)\\+(?:[nr]|u003c)`,
  String.raw`(?:[&,;]|(?<!\\)\\+u0026)(?=[\w.-]{1,40}\\?[=:]|${quote}|[{[])`,
  String.raw`(?:[)\]}>,;:]|(?<!\\)\\*["'\x60]){1,20}(?=\.?(?:\s|$)|\\+[nr])`,
  String.raw`(?:[)\]}]|(?<!\\)\\*["'\x60]){1,20}[,;:]`,
].join('|')

const unitStop = new RegExp(String.raw`(?<bracket>[[({])|(?<assigns>=(?=${quote}\w))|${wordEnd}`, 'g')

const closers: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '<': '>' }

/** A quote after a letter is an apostrophe, except after a prefix such as `b`. */
const bracketOrQuote = /[()[\]{}<>]|(?<![\w\\])[br]?\\{0,255}["'`]/g

const skipBrackets = (text: string, start: number): number => {
  const opener = text.charAt(start)
  let depth = 0
  let position = start
  do {
    const { 0: found, index } = matchAt(bracketOrQuote, text, position) ?? { index: -1 }
    if (index < 0) return text.length
    if (found === opener) depth++
    else if (found === closers[opener]) depth--
    position = readQuoted(text, index)?.after ?? index + 1
  } while (depth > 0)
  return position
}

/**
 * The end of a password without quotes, whose first word ends at `position`. In a line of its own kind (`isOpen`), it goes on until a
 * sentence does. Otherwise, only the end of a field shows that it has more words: `Password=two words;`, `{Password:two words Port:1}`.
 */
export const findPhraseEnd = (text: string, position: number, isOpen: boolean): number => {
  const [words = '', end] = matchAt(moreWords, text, position)?.slice(1) ?? []
  if (end === ';') return position + words.length
  const all = words.split(' ')
  const sentence = all.findIndex(isSentenceWord)
  if (isOpen) return position + (sentence < 0 ? all : all.slice(0, sentence)).join(' ').length
  return end === undefined || sentence >= 0 ? position : position + words.length
}

const moreWords =
  /((?: [^\s"'`,;:=()[\]{}\\]{1,40}(?![^\s"'`,;)\]}\\])){1,12})([;\]}]|, [\w.]{1,40}=| [A-Z]\w{0,40}:)?/y

/** The end of a header: that of its line, or of the quotes around it. */
export const findLineEnd = (text: string, start: number): number => {
  for (let position = start; ;) {
    const { 0: found, index } = matchAt(lineStop, text, position) ?? { index: text.length }
    if (found !== '=') return index
    position = readQuoted(text, index + 1)?.after ?? index + 1
  }
}

const lineStop = new RegExp(
  String.raw`[\r\n]|=(?=${quote}[^\s,;)\]}])|(?<!\\)(?:\\+[nr]|\\*["'\x60](?!\w))`,
  'g',
)

/** The end of the lines of a block in YAML, as in `privateKey: |`. Null if none begins at this position. */
export const findBlockEnd = (text: string, start: number): number | null => {
  const [opening, indent = ''] = matchAt(blockOpening, text, start) ?? []
  if (opening === undefined) return null
  let end = text.indexOf('\n', start + opening.length)
  while (end >= 0 && text.startsWith(indent, end)) end = text.indexOf('\n', end + 1)
  return end < 0 ? text.length : end
}

const blockOpening = /[|>][+-]?\r?(\n {1,80})/y

/** The end of what an XML element contains. */
export const findElementEnd = (text: string, start: number, name: string): number => {
  for (let tag = matchAt(closingTag, text, start); tag !== null; tag = closingTag.exec(text))
    if (name === '' || tag[1]?.endsWith(name) === true) return tag.index
  return text.length
}

const closingTag = /(?:<|&lt;|(?<!\\)\\+u003c)\\{0,255}\/([\w:.-]{1,100})/g
