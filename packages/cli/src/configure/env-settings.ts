import { PreflightError } from '@restate-preflight/core'
import { placeOf } from '@restate-preflight/engine'
import { idOf, pathOfVariable, type Setting } from './setting.ts'

/** The settings in a file of variables, and why other variables that start with `RESTATE_` are left out. */
export interface Variables {
  readonly settings: readonly Setting[]
  readonly notes: readonly string[]
}

/**
 * Reads a file as Compose, systemd and shells write it. `parseEnv` of Node.js reports no lines, and skips those that it cannot read.
 * @throws PreflightError RP1081. The message never repeats the line, which can be a secret.
 */
export const envSettings = (source: string, file: string): Variables => {
  if (source.includes('\0'))
    throw new PreflightError('RP1081', `${file} is not a text file.`, { target: file })
  const settings: Setting[] = []
  const notes: string[] = []
  let line = 1
  for (const [whole, name, written] of source.replaceAll(/\r\n?/g, '\n').matchAll(entries)) {
    const origin = { key: name ?? '', file, line }
    line += whole.split('\n').length - 1
    if (name === undefined) {
      if (!/^\s*[#;]/.test(whole) && /RESTATE_|^\s*\[[\w.-]+\]\s*$/i.test(whole))
        throw new PreflightError('RP1081', `${placeOf(origin)}: expected NAME=VALUE.`, { target: file })
    } else if (!/^RESTATE_/i.test(name)) continue
    else if (ofOtherPrograms.test(name))
      notes.push(`${placeOf(origin)}: ${name} is not a setting of the server, and was left out.`)
    else if (written === undefined) notes.push(`${placeOf(origin)}: ${name} has no value, and was left out.`)
    else {
      const text = unquoted(written.trim())
      if (text === null)
        throw new PreflightError('RP1081', `${placeOf(origin)}: ${name} has a quote that is not closed.`, {
          target: file,
        })
      const path = pathOfVariable(name)
      settings.push({
        ...origin,
        form: 'variable',
        path,
        id: idOf(path),
        text,
        scalar: text,
        contents: [text],
      })
    }
  }
  return { settings, notes }
}

const quoted = String.raw`"(?:[^"\\]|\\[^])*"|'[^']*'`
const comment = String.raw`[ \t]*(?:#[^\n]*)?(?=\n|$)`

/** A name with or without a value, which can span lines if it is quoted; or any other line. */
const entries = new RegExp(
  String.raw`[ \t]*(?:export[ \t]+)?([\w.-]+)(?:[ \t]*=[ \t]*((?:${quoted})(?=${comment})|[^\n]*))?${comment}\n?|[^\n]+\n?|\n`,
  'g',
)

/** The path of the file, and the variables of Restate's CLI and of this program. */
const ofOtherPrograms =
  /^RESTATE_(?:CONFIG|ADMIN_URL|INGRESS_URL|AUTH_TOKEN|HOST|HOST_SCHEME|ENVIRONMENT|EDITOR|(?:CLI|PREFLIGHT)_\w+)$/

const wholeQuote = new RegExp(`^(?:${quoted})$`)

/** Null if a quote is not closed. */
const unquoted = (written: string): string | null => {
  if (!/^["']/.test(written)) return written.replace(/(?:^|[ \t])#.*/, '').trimEnd()
  const inner = written.slice(1, -1)
  if (wholeQuote.test(written)) return written.startsWith("'") ? inner : inner.replaceAll(/\\(["\\$])/g, '$1')
  // `"["admin"]"`, which has quotes inside quotes.
  return written.length > 1 && written.endsWith(written.charAt(0)) ? inner : null
}
