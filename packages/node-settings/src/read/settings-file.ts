import {
  type FileLimits,
  type Located,
  pastLimit,
  readAtMost,
  readLocatedYaml,
} from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem } from '@restate-preflight/core/host'
import { decodeText } from '@restate-preflight/core/text'
import { notRendered, notUnderstood } from './launch.ts'

export interface Source {
  readonly file: string
  readonly text: string
}

/** The name of the file `-` in messages. */
export const stdin = '(stdin)'

export const limits: FileLimits = { kind: "Restate's settings", bytes: 256 * 1024, values: 1000 }

/** The text of a file in any Unicode encoding, with LF at the end of its lines. */
export const decodeSettings = (bytes: Buffer): string => decodeText(bytes).replaceAll(/\r\n?/g, '\n')

/** @throws PreflightError RP1081, or RP1026 past the limit. */
export const bytesOf = (file: string): Buffer => {
  try {
    const bytes = readAtMost(file, limits.bytes)
    if (bytes !== null) return bytes
  } catch (cause) {
    const message = `Cannot read ${file === '' ? '""' : file}: ${fileProblem(cause)}`
    throw new PreflightError('RP1081', message, { target: file, cause })
  }
  throw pastLimit(file, limits, limits.bytes / 1024, 'KiB')
}

export const readSettingsText = (file: string): string => decodeSettings(bytesOf(file))

/** A rendered chart also contains other programs, so the limit is higher than for a file. */
export const pipedBytes = async (
  input: AsyncIterable<Buffer> & { readonly isTTY?: boolean },
): Promise<Buffer> => {
  const pieces: Buffer[] = []
  let size = 0
  for await (const piece of input.isTTY === true ? [] : input) {
    pieces.push(piece)
    size += piece.length
    if (size > maxPipedMiB * 2 ** 20) throw pastLimit(stdin, limits, maxPipedMiB, 'MiB')
  }
  const bytes = Buffer.concat(pieces)
  // A command that fails prints nothing, which would be valid TOML.
  if (!/^[ \t]*[^#\s]/m.test(decodeSettings(bytes)))
    throw notUnderstood(
      { file: stdin },
      'the input is empty',
      'Check that the command before the pipe succeeds.',
    )
  return bytes
}

const maxPipedMiB = 8

/** The matches of a pattern that covers the whole text, with the lines on which they start. */
export const matchesIn = (
  text: string,
  pattern: RegExp,
): readonly { readonly line: number; readonly match: RegExpExecArray }[] => {
  let next = 1
  return Array.from(text.matchAll(pattern), (match) => {
    const line = next
    next += match[0].split('\n').length - 1
    return { line, match }
  })
}

/** The documents of a YAML file, with the items of a Kubernetes list in place of the list. */
export const documentsIn = async (text: string, file: string): Promise<readonly Located[]> => {
  // YAML would read a value that starts with `{{` as a map. Blocks of text can contain the templates of other programs.
  const line =
    text
      .replaceAll(/^( *)\S.* [|>][-+\d]*\n(?:\1 .*\n|\n)*/gm, (block) => block.replaceAll(/.+/g, ''))
      .split('\n')
      .findIndex((one) => /^[\s-]*(?:[\w.-]+:\s+)?\{[{%]/.test(one)) + 1
  if (line > 0) throw notRendered({ file, line })
  const documents = await readLocatedYaml(text, file, {
    ...limits,
    bytes: maxPipedMiB * 2 ** 20,
    values: 50_000,
  })
  if ('invalidLine' in documents)
    throw notUnderstood(
      { file, line: documents.invalidLine },
      'invalid YAML',
      'Correct this line, and ask again.',
    )
  return documents.flatMap((document) => document.fields?.get('items')?.items ?? document)
}
