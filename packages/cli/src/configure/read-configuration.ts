import { isUtf8 } from 'node:buffer'
import { encodingOf, type FileLimits, pastLimit, readAtMost } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem } from '@restate-preflight/core/host'
import { placeOf, type SettingProblem, settingProblem } from '@restate-preflight/engine'
import { ParseError } from 'toml-eslint-parser'
import { envSettings } from './env-settings.ts'
import { byId, isEmptyTable, type Setting } from './setting.ts'
import { maxNesting, tomlSettings } from './toml-settings.ts'

/** What the user has written. */
export interface Configuration {
  /** The TOML file with its text; null if there are only variables. */
  readonly toml: { readonly file: string; readonly source: string } | null
  /** Without those that a later one overrides. */
  readonly settings: readonly Setting[]
  /** Why the TOML file cannot be parsed. */
  readonly invalid: SettingProblem | null
  readonly notes: readonly string[]
}

/**
 * Reads a TOML file and files of variables. As in Restate, variables override the file.
 * @throws PreflightError RP1081, or RP1026 past a limit.
 */
export const readConfiguration = (file: string | undefined, envFiles: readonly string[]): Configuration => {
  const { toml, settings: keys, invalid } = file === undefined ? noToml : readToml(file)
  const variables = envFiles.map((envFile) => {
    const bytes = bytesOf(envFile)
    return envSettings(new TextDecoder(encodingOf(bytes)).decode(bytes), envFile)
  })
  const all = [...keys, ...variables.flatMap(({ settings }) => settings)]
  const excess = all[limits.values]
  if (excess !== undefined) throw pastLimit(excess.file, limits, limits.values, 'settings')
  const last = byId(all)
  const overridden = all.flatMap((setting) => {
    const later = last.get(setting.id) ?? setting
    return later === setting || isEmptyTable(setting)
      ? []
      : `${placeOf(setting)}: ${setting.key} is overridden by ${later.key} in ${placeOf(later)}.`
  })
  return {
    toml,
    settings: all.filter((setting) => last.get(setting.id) === setting),
    invalid,
    notes: [
      ...overridden,
      ...variables.flatMap(({ settings, notes }, index) =>
        settings.length + notes.length === 0 ? `${envFiles[index]} has no RESTATE_ variables.` : notes,
      ),
    ],
  }
}

const limits: FileLimits = { kind: "Restate's settings", bytes: 256 * 1024, values: 1000 }

type Toml = Omit<Configuration, 'notes'>

const noToml: Toml = { toml: null, settings: [], invalid: null }

const readToml = (file: string): Toml => {
  const bytes = bytesOf(file)
  const refused = (reason: string, more: Partial<SettingProblem>): Toml => ({
    ...noToml,
    invalid: settingProblem('file-refused', reason, { file, ...more }),
  })
  const isUtf16 = encodingOf(bytes) !== 'utf-8'
  if (isUtf16 || !isUtf8(bytes))
    return refused(`the file is ${isUtf16 ? 'UTF-16' : 'not UTF-8'}`, {
      details: ['Restate only reads UTF-8. Save the file in this encoding.'],
    })
  // The byte order mark stays in the text for the server.
  const source = bytes.toString()
  const text = source.replace(/^\uFEFF/, '')
  try {
    return { toml: { file, source }, settings: tomlSettings(text, file), invalid: null }
  } catch (error) {
    if (error instanceof RangeError) throw pastLimit(file, limits, maxNesting, 'levels of nesting')
    if (!(error instanceof ParseError)) throw error
    const { lineNumber: line, column, message } = error
    return refused(`invalid TOML in column ${column + 1}: ${message}`, {
      line,
      details: hintsFor(text, error.index),
    })
  }
}

/** Causes that an editor does not show. */
const hintsFor = (text: string, index: number): readonly string[] => {
  if (/^\s*(?:export )?RESTATE_\w+=/m.test(text)) return ['For a file of variables, use --env-file.']
  if (/\r(?!\n)/.test(text)) return ['A line ends with CR alone. Save the file with LF or CRLF.']
  const code = text.codePointAt(index) ?? 0
  if (code < 128) return []
  return [
    `The character there is U+${code.toString(16).toUpperCase().padStart(4, '0')}. Type it again as ASCII.`,
  ]
}

const bytesOf = (file: string): Buffer => {
  try {
    const bytes = readAtMost(file, limits.bytes)
    if (bytes !== null) return bytes
  } catch (cause) {
    const message = `Cannot read ${file === '' ? '""' : file}: ${fileProblem(cause)}`
    throw new PreflightError('RP1081', message, { target: file, cause })
  }
  throw pastLimit(file, limits, limits.bytes / 1024, 'KiB')
}
