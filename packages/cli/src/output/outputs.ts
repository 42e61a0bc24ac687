import { resolve } from 'node:path'
import { nearestWord } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { orNotWritten } from '@restate-preflight/core/host'
import { json } from '@restate-preflight/reporters/formats'
import type { StreamTraits } from './streams.ts'
import { replaceFile } from './replace-file.ts'
import { writeOutputToStderr } from './standard-streams.ts'

/** A value of `-o FORMAT[=FILE]`. */
export interface Output<Format extends string> {
  readonly format: Format
  /** Null for stdout. */
  readonly file: string | null
  /** The permissions of the file. Default: those that it has, or the usual ones. */
  readonly mode?: number
}

/**
 * Parses the values of `-o`. By default, the first format is written to stdout.
 * @throws PreflightError RP1007 for an unknown format, or if two formats have the same destination.
 */
export const parseOutputs = <const Format extends string>(
  values: readonly string[],
  formats: readonly [Format, ...Format[]],
): readonly Output<Format>[] => {
  const outputs = values.map((value) => parseOutput(value, formats))
  if (outputs.filter(({ file }) => file === null).length > 1) {
    throw new PreflightError(
      'RP1007',
      'Only one format can be written to stdout. Write the others to files with -o FORMAT=FILE.',
    )
  }
  const paths = outputs.map(({ file }) => (file === null ? null : resolve(file)))
  const twice = outputs.find((_, index) => paths.indexOf(paths[index] ?? null) !== index)
  if (twice !== undefined)
    throw new PreflightError(
      'RP1007',
      `Two formats are written to the same file: ${twice.file}. Use a different file for each format.`,
    )
  return outputs.length === 0 ? [{ format: formats[0], file: null }] : outputs
}

/**
 * Whether `--watch` prints JSON lines.
 * @throws PreflightError RP1007 if they should be written to a file, which would be replaced each time.
 */
export const isJsonWatch = (outputs: readonly Output<string>[]): boolean => {
  const written = outputs.find(({ file }) => file !== null)
  if (written !== undefined)
    throw new PreflightError(
      'RP1007',
      `--watch cannot write to a file with -o. Redirect the output instead: -o ${written.format} > ${written.file}`,
    )
  return outputs.some(({ format }) => format === 'json')
}

/**
 * Checks that `--all` supports the formats.
 * @throws PreflightError RP1007
 */
export const outputsForAll = <const Format extends string>(
  outputs: readonly Output<string>[],
  formats: readonly Format[],
): readonly Output<Format>[] =>
  outputs.map(({ format: name, file }) => {
    const format = formats.find((known) => known === name)
    if (format !== undefined) return { format, file }
    throw new PreflightError(
      'RP1007',
      `--all does not support the format "${name}". Use one of: ${formats.join(', ')}.`,
    )
  })

const parseOutput = <Format extends string>(value: string, formats: readonly Format[]): Output<Format> => {
  const [name = '', ...rest] = value.split('=')
  const format = formats.find((known) => known === name)
  const file = rest.join('=')
  if (format === undefined) {
    const nearest = nearestWord(name, formats)
    const hint = nearest === null ? '' : ` Did you mean "${nearest}"?`
    throw new PreflightError('RP1007', `Unknown format "${name}". Use one of: ${formats.join(', ')}.${hint}`)
  }
  if (value.includes('=') && file === '')
    throw new PreflightError('RP1007', `Missing file name in -o ${value}.`)
  return { format, file: file === '' ? null : file }
}

/**
 * Writes a report in all requested formats. Files are written without colors.
 * @throws PreflightError RP1205 if a file cannot be written.
 */
export const writeReport = <Report extends object>(
  outputs: readonly Output<'pretty' | 'json'>[],
  { width, color, isTerminal }: StreamTraits,
  report: Report,
  pretty: (report: Report, style: StreamTraits) => string,
): void => {
  for (const { format, file, mode } of outputs) {
    const style = { width, color: color && file === null, isTerminal: isTerminal && file === null }
    writeOutput(format === 'json' ? json(report) : pretty(report, style), file, mode)
  }
}

/**
 * Writes text or bytes to a file or to stdout. Files are written atomically. For `mode`, see `replaceFile`.
 * @throws PreflightError RP1205 if the file cannot be written.
 */
export const writeOutput = (text: string | Uint8Array, file: string | null, mode?: number): void => {
  // If stdout is a socket, /dev/stdout cannot be opened as a file.
  if (file === null || file === '/dev/stdout') process.stdout.write(text)
  else if (file === '/dev/stderr') writeOutputToStderr(text)
  else orNotWritten(file, () => replaceFile(file, text, mode))
}
