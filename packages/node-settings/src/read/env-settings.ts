import { PreflightError } from '@restate-preflight/core'
import { placeOf } from '../can-i/examination.ts'
import { idOf, pathOfVariable, type Setting } from './setting.ts'
import { notRendered, notUnderstood, openPart, type Variable } from './launch.ts'
import { shownKey } from './secrets.ts'
import { matchesIn } from './settings-file.ts'

/** The settings in a file of variables, and why other variables that start with `RESTATE_` are left out. */
export interface Variables {
  readonly settings: readonly Setting[]
  readonly notes: readonly string[]
}

/**
 * Reads a file of variables whose reader is not known, as shells write it. `parseEnv` of Node.js reports no lines, and skips those that it cannot read.
 * @throws PreflightError RP1081. The message never repeats the line, which can be a secret.
 */
export const variablesIn = (source: string, file: string): readonly Variable[] => {
  if (source.includes('\0'))
    throw new PreflightError('RP1081', `${file} is not a text file.`, { target: file })
  const hasOwn = /^[^#;\n]*RESTATE_/im.test(source)
  const variables: Variable[] = []
  for (const { line, match } of matchesIn(source.replaceAll(/\r\n?/g, '\n'), entries)) {
    const [whole, name, followed, written = followed] = match
    const origin = { key: name ?? '', file, line }
    if (/^\s*(?:[#;]|$)/.test(whole)) continue
    // A script may have other lines around its variables.
    const isForeign = hasOwn
      ? name === undefined && /RESTATE_|^\s*\[[\w.-]+\]\s*$/i.test(whole)
      : !/^\s*(?:export\s+)?\w+=/.test(whole)
    if (isForeign) throw notUnderstood(origin, 'expected NAME=VALUE')
    if (name === undefined) continue
    const text = written === undefined ? undefined : unquoted(written.trim())
    if (text === null && /^RESTATE_/i.test(name))
      throw notUnderstood(origin, `${shownKey(origin)} has a quote that is not closed`)
    const isLiteral = written?.startsWith("'") === true
    variables.push({
      ...origin,
      text: isLiteral
        ? (text ?? undefined)
        : text?.replaceAll(/\$(?:\{[^}]*\}|\([^)]*\)|[A-Z_]\w*)/g, openPart),
    })
  }
  return variables
}

/** Whether a variable can change what the server does with its settings. */
export const isForServer = (key: string): boolean =>
  /^(?:RESTATE_|AWS_ALLOW_HTTP|AWS_ENDPOINT_URL)/i.test(key) || aliases.has(key)

/** These override the variables that start with `RESTATE_`. */
const aliases: ReadonlyMap<string, string> = new Map([
  ['RUST_LOG', 'RESTATE_LOG_FILTER'],
  ['MEMORY_LIMIT', 'RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE'],
])

/** @throws PreflightError RP1081 if one of them is part of a template. */
export const settingsAmong = (variables: readonly Variable[]): Variables => {
  const settings: Setting[] = []
  const notes: string[] = []
  const own = [
    ...variables.filter(({ key }) => /^\s*RESTATE_(?!CONFIG$)/i.test(key)),
    ...variables.filter(({ key }) => aliases.has(key)),
  ]
  for (const { text, ...origin } of own) {
    const { key } = origin
    const leaveOut = (reason: string) =>
      notes.push(`${placeOf(origin)}: ${shownKey(origin)} ${reason}, and was left out.`)
    if (!/^[\w.-]+$/.test(key) || text?.includes('\0'))
      throw notUnderstood(origin, 'expected NAME=VALUE', 'Correct this line, and ask again.')
    if (ofOtherPrograms.test(key)) leaveOut('is not a setting of the server')
    else if (text === undefined) leaveOut('has no value')
    else if (aliases.has(key) && text.includes(openPart)) leaveOut('is only known at the start')
    else if (/\{\{|<%.*%>/.test(text)) throw notRendered(origin)
    else if (/\sRESTATE_\w+[=:]|\s-\s+[A-Z]\w*[=:]/.test(text))
      throw notUnderstood(
        origin,
        'a value contains another variable',
        'Check the quotes and the indentation, and put each variable on its own line.',
      )
    else {
      const path = pathOfVariable(aliases.get(key) ?? key)
      const value = {
        text,
        scalar: text,
        contents: [text],
        ...(text.includes(openPart) && { isOpen: true as const }),
      }
      settings.push({ ...origin, ...value, form: 'variable', variable: key, path, id: idOf(path) })
    }
  }
  return { settings, notes }
}

const quoted = String.raw`"(?:[^"\\]|\\[^])*"|'[^']*'`
const comment = String.raw`[ \t]*(?:#[^\n]*)?(?=\n|$)`
/** A value that another assignment follows, as in `export A=1 B=2`. After a comma, a list such as a log filter continues. */
const inRow = String.raw`=((?:${quoted}|[^\s"';])*)(?<!,)(?:[ \t;]|&&|\\\n)+(?=(?:export[ \t]+)?\w+=)`

/** A name with or without a value, which can span lines if it is quoted; or any other line. */
const entries = new RegExp(
  String.raw`[ \t]*(?:export[ \t]+)?([\w.-]+)(?:${inRow}|(?:[ \t]*=[ \t]*((?:${quoted})(?=${comment})|[^\n]*))?${comment}\n?)|[^\n]+\n?|\n`,
  'g',
)

/** The variables of Restate's CLI and of this program. */
const ofOtherPrograms =
  /^RESTATE_(?:ADMIN_URL|INGRESS_URL|AUTH_TOKEN|HOST|HOST_SCHEME|ENVIRONMENT|EDITOR|(?:CLI|PREFLIGHT)_\w+)$/

const wholeQuote = new RegExp(`^(?:${quoted})$`)

/** Null if a quote is not closed. */
const unquoted = (written: string): string | null => {
  if (!/^["']/.test(written)) return written.replace(/(?:^|[ \t])#.*/, '').trimEnd()
  const inner = written.slice(1, -1)
  if (wholeQuote.test(written)) return written.startsWith("'") ? inner : inner.replaceAll(/\\(["\\$])/g, '$1')
  // `"["admin"]"`, which has quotes inside quotes.
  return written.length > 1 && written.endsWith(written.charAt(0)) ? inner : null
}
