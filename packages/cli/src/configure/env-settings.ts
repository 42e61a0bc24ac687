import { PreflightError } from '@restate-preflight/core'
import { placeOf } from '@restate-preflight/engine'
import { idOf, pathOfVariable, type Setting } from './setting.ts'
import { notRendered, notUnderstood, openPart, type Variable } from './launch.ts'
import { bytesOf, textOf } from './settings-file.ts'

/** The settings in a file of variables, and why other variables that start with `RESTATE_` are left out. */
export interface Variables {
  readonly settings: readonly Setting[]
  readonly notes: readonly string[]
}

/**
 * Reads a file as Compose, systemd and shells write it. `parseEnv` of Node.js reports no lines, and skips those that it cannot read.
 * @throws PreflightError RP1081. The message never repeats the line, which can be a secret.
 */
export const variablesIn = (source: string, file: string): readonly Variable[] => {
  if (source.includes('\0'))
    throw new PreflightError('RP1081', `${file} is not a text file.`, { target: file })
  const hasOwn = /^[^#;\n]*RESTATE_/im.test(source)
  const variables: Variable[] = []
  let line = 1
  for (const [whole, name, followed, written = followed] of source
    .replaceAll(/\r\n?/g, '\n')
    .matchAll(entries)) {
    const origin = { key: name ?? '', file, line }
    line += whole.split('\n').length - 1
    if (/^\s*(?:[#;]|$)/.test(whole)) continue
    // A script may have other lines around its variables.
    const isForeign = hasOwn
      ? name === undefined && /RESTATE_|^\s*\[[\w.-]+\]\s*$/i.test(whole)
      : !/^\s*(?:export\s+)?\w+=/.test(whole)
    if (isForeign) throw notUnderstood(origin, 'expected NAME=VALUE')
    if (name === undefined) continue
    const text = written === undefined ? undefined : unquoted(written.trim())
    if (text === null && /^RESTATE_/i.test(name))
      throw notUnderstood(origin, `${name} has a quote that is not closed`)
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

/** The variables of a file that another file names. */
export const variablesInFile = (file: string): readonly Variable[] => variablesIn(textOf(bytesOf(file)), file)

/** @throws PreflightError RP1081 if one of them is part of a template. */
export const settingsAmong = (variables: readonly Variable[]): Variables => {
  const settings: Setting[] = []
  const notes: string[] = []
  for (const { text, ...origin } of variables.filter(({ key }) => /^RESTATE_(?!CONFIG$)/i.test(key))) {
    const { key } = origin
    if (ofOtherPrograms.test(key))
      notes.push(`${placeOf(origin)}: ${key} is not a setting of the server, and was left out.`)
    else if (text === undefined) notes.push(`${placeOf(origin)}: ${key} has no value, and was left out.`)
    else if (/\{\{|<%.*%>/.test(text)) throw notRendered(origin)
    else if (/\sRESTATE_\w+=/.test(text))
      throw notUnderstood(
        origin,
        'a value contains another variable',
        'Check the quotes, and put each variable on its own line.',
      )
    else if (/[\0\s=]/.test(key) || text.includes('\0')) throw notUnderstood(origin, 'expected NAME=VALUE')
    else {
      const path = pathOfVariable(key)
      const value = {
        text,
        scalar: text,
        contents: [text],
        ...(text.includes(openPart) && { isOpen: true as const }),
      }
      settings.push({ ...origin, ...value, form: 'variable', path, id: idOf(path) })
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
