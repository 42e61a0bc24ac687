/**
 * Reads a `.env` file as Restate's CLI does, which uses the crate dotenvy. `parseEnv` of Node.js has other rules.
 * @packageDocumentation
 */

type Variables = Readonly<Record<string, string | undefined>>

export interface Dotenv {
  readonly variables: Variables
  /** The text from the first line whose effect on the CLI is not known. Null if there is no such line. */
  readonly unread: { readonly line: number; readonly text: string } | null
}

/** Adds the variables of a file to those of the process. The first value of a name counts, and an invalid line ends the file. */
export const readDotenv = (text: string, ofProcess: Variables): Dotenv => {
  const variables: Record<string, string | undefined> = { ...ofProcess }
  let position = 0
  while (position < text.length) {
    const rest = text.slice(position)
    const entry = entryPattern.exec(rest)
    if (entry === null && invalidPattern.test(rest)) break
    if (entry === null || /[\0\ufffd]/.test(entry[0]))
      return { variables, unread: { line: text.slice(0, position).split('\n').length, text: rest } }
    const { name, value = '' } = entry.groups ?? {}
    if (name !== undefined) variables[name] ??= valueOf(value, variables)
    position += entry[0].length
  }
  return { variables, unread: null }
}

const head = String.raw`[ \t]*(?:export[ \t]+)?(?<name>[A-Za-z_][\w.]*)[ \t]*=[ \t]*`
const plain = String.raw`[^\s'"\\$]`
const escape = String.raw`\\[\\'"$ n]`
/** Without braces, a name ends at an underscore, and a quote or a space after it loses its meaning. */
const reference = String.raw`\$\{[\w:./-]*\}|\$[A-Za-z\d]+(?![A-Za-z\d'"\\ \t\u0080-\uffff])`
const singleQuoted = String.raw`'[^'\\]*'`
const doubleQuoted = String.raw`"(?:[^"\\$]|${escape}|${reference})*"`
const value = `(?!#)(?:${plain}|${escape}|${reference}|${singleQuoted}|${doubleQuoted})+`
/** After several spaces, a quote in a comment can continue in the next line. */
const comment = String.raw`(?<![ \t]) #[^\n]*|(?<=[ \t=])#[^\n'"\\]*`

/** An assignment, a comment or an empty line, in a form whose meaning is certain. */
const entryPattern = new RegExp(
  String.raw`^(?:[ \t]*(?:#[^\n]*)?|${head}(?<value>${value})?[ \t]*(?:${comment})?)(?:\r?\n|(?<!\s)$)`,
)

/** A line without an equals sign, or a value of several words without quotes. */
const invalidPattern = new RegExp(String.raw`^(?:[ \t]*\w[^=\n]*(?:\n|$)|${head}(?!#)${plain}+[ \t]+[^\s#])`)

const valueOf = (written: string, variables: Variables): string =>
  written.replaceAll(new RegExp(`${singleQuoted}|${doubleQuoted}|${escape}|${reference}`, 'g'), (part) => {
    if (part.startsWith("'")) return part.slice(1, -1)
    return expanded(part.startsWith('"') ? part.slice(1, -1) : part, variables)
  })

const expanded = (text: string, variables: Variables): string =>
  text.replaceAll(new RegExp(`${escape}|${reference}`, 'g'), (part) => {
    if (part.startsWith('$')) return variables[part.replaceAll(/[${}]/g, '')] ?? ''
    return part === '\\n' ? '\n' : part.slice(1)
  })
