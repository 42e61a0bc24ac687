import { isUtf8 } from 'node:buffer'
import { pastLimit } from '@restate-preflight/config'
import { decodeText } from '@restate-preflight/core/text'
import { ParseError } from 'toml-eslint-parser'
import type { SettingProblem } from '../can-i/configure-report.ts'
import { settingProblem } from '../can-i/examination.ts'
import { notRendered } from './launch.ts'
import type { Setting } from './setting.ts'
import { limits } from './settings-file.ts'
import { maxNesting, tomlSettings } from './toml-settings.ts'

export interface Toml {
  /** The TOML file with its text; null if there are only variables. */
  readonly toml: { readonly file: string; readonly source: string } | null
  readonly settings: readonly Setting[]
  /** Why the TOML file cannot be parsed. */
  readonly invalid: SettingProblem | null
}

export const noToml: Toml = { toml: null, settings: [], invalid: null }

/** Those of Go, Jinja, ERB, Terraform and envsubst. */
const placeholder = /\{\{.*\}\}|\{%.*%\}|<%.*%>|[$%]\{.+\}|(?:^|=\s*)"?\$[A-Z_]+"?\s*$/

/** @throws PreflightError RP1081 for a template, or RP1026 past a limit. */
export const readToml = (file: string, bytes: Buffer): Toml => {
  const refused = (reason: string, more: Partial<SettingProblem>): Toml => ({
    ...noToml,
    invalid: settingProblem('file-refused', reason, { file, ...more }),
  })
  if (!isUtf8(bytes))
    return refused('the file is not UTF-8', {
      details: ['Restate only reads UTF-8. Save the file in this encoding.'],
    })
  // The byte order mark stays in the text for the server.
  const source = bytes.toString()
  const text = decodeText(bytes)
  try {
    const settings = tomlSettings(text, file)
    const unrendered = settings.find(({ contents }) => contents.some((value) => placeholder.test(value)))
    if (unrendered !== undefined) throw notRendered(unrendered)
    return { toml: { file, source }, settings, invalid: null }
  } catch (error) {
    if (error instanceof RangeError) throw pastLimit(file, limits, maxNesting, 'levels of nesting')
    if (!(error instanceof ParseError)) throw error
    const { lineNumber: line, column, message } = error
    if (placeholder.test(text.split('\n')[line - 1] ?? '')) throw notRendered({ file, line })
    return refused(`invalid TOML in column ${column + 1}: ${message}`, {
      line,
      details: hintsFor(text, error.index),
    })
  }
}

/** Causes that an editor does not show. */
const hintsFor = (text: string, index: number): readonly string[] => {
  if (/^\s*(?:export )?RESTATE_\w+=/m.test(text)) return ['For a file of variables, use --extra-file.']
  if (/\r(?!\n)/.test(text)) return ['A line ends with CR alone. Save the file with LF or CRLF.']
  const code = text.codePointAt(index) ?? 0
  if (code < 128) return []
  return [
    `The character there is U+${code.toString(16).toUpperCase().padStart(4, '0')}. Type it again as ASCII.`,
  ]
}
