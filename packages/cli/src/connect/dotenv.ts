/**
 * Reads a `.env` file as Restate's CLI does, which uses the crate dotenvy 0.15. `parseEnv` of Node.js has other rules.
 * @packageDocumentation
 */

import { isUtf8 } from 'node:buffer'

type Variables = Readonly<Record<string, string | undefined>>

/** Adds the variables of a file to those of the process. The first value of a name counts, and an invalid line ends the file. */
export const readDotenv = (bytes: Buffer, ofProcess: Variables): Variables => {
  const variables = new Map(Object.entries(ofProcess))
  for (const [, line = ''] of decodeValidLines(bytes).matchAll(logicalLine)) {
    if (line.trim() === '') continue
    const [, name, written = ''] = assignment.exec(line.trim()) ?? []
    const value = written.startsWith('#') ? '' : valueOf(written, variables)
    if (name === undefined || value === null) break
    variables.getOrInsert(name, value)
  }
  return Object.fromEntries(variables)
}

/** The lines before the first one that is not UTF-8. */
const decodeValidLines = (bytes: Buffer): string => {
  let length = 0
  while (length < bytes.length) {
    const end = bytes.indexOf('\n', length) + 1 || bytes.length
    if (!isUtf8(bytes.subarray(length, end))) break
    length = end
  }
  return new TextDecoder().decode(bytes.subarray(0, length))
}

const blank = String.raw`[^\S\r\n]`
const linePart = [
  String.raw`\\(?:[^\n]|(?=\n))`,
  String.raw`"(?:\\[^]|[^"\\])*"`,
  String.raw`'(?:\\[^]|[^'\\])*'`,
  // Blanks are taken in pairs. After an even number of them, the quotes in a comment still count.
  String.raw`${blank}(?:[^#\\"'\n]|(?=[\\"'\n]))`,
  String.raw`[^\s\\"']|\r`,
].join('|')

/** A comment, or a line that goes on while a quote is open. */
const logicalLine = new RegExp(
  String.raw`(?:[^\S\n]*#[^\n]*|((?:${linePart})*)(?:${blank}#[^\n]*)?)(?:\n|$)`,
  'gy',
)

const assignment = /^(?:export\s+)?([A-Za-z_][\w.]*)\s*=\s*([^]*)$/

/** Without braces, a name ends at an underscore, and a quote or a space after it loses its meaning. */
const reference = String.raw`\$\{(?<braced>[^}]*)\}|\$(?!\{)(?<bare>[\p{Alphabetic}\p{N}]*)(?<next>[^$]?)`
const anywhere = String.raw`${reference}|\\(?<escaped>[\\'"$ n]|$)|"`
const inQuotes = new RegExp(String.raw`^(?:${anywhere}|(?<plain>[^$\\"]+))`, 'u')
const outsideQuotes = new RegExp(
  String.raw`^(?:${anywhere}|(?<plain>[^$\\"' \t]+)|'(?<literal>[^']*)'|[ \t]+#[^]*)`,
  'u',
)

/** Null if the value is invalid. */
const valueOf = (written: string, variables: ReadonlyMap<string, string | undefined>): string | null => {
  let [rest, value, isQuoted] = [written, '', false]
  while (rest !== '') {
    const part = (isQuoted ? inQuotes : outsideQuotes).exec(rest)
    if (part === null) return null
    const { braced, bare, next, escaped, plain, literal } = part.groups ?? {}
    if (part[0] === '"') isQuoted = !isQuoted
    value += variables.get(braced ?? bare ?? '') ?? ''
    value += escaped === 'n' ? '\n' : (escaped ?? next ?? plain ?? literal ?? '')
    rest = rest.slice(part[0].length)
  }
  return isQuoted ? null : value
}
