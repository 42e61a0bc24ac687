import { dirname, isAbsolute, join } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { type Origin, placeOf } from '@restate-preflight/engine'

/** How a file starts one server. */
export interface Launch {
  /** A later one overrides an earlier one. */
  readonly variables: readonly Variable[]
  readonly notes?: readonly string[]
  /** Where the file is that the server sees at a path; undefined if that is not known. Default: next to the file that names it. */
  readonly mounted?: (path: string) => TomlSource | undefined
}

/** A TOML file, or TOML that starts on a line of another file. */
export interface TomlSource {
  readonly file: string
  readonly embedded?: { readonly text: string; readonly line: number }
}

/** A variable of any program. Without a text, it has no value. */
export interface Variable extends Origin {
  readonly text: string | undefined
}

/** Stands for a part of a value that is only known when the server starts. It is valid in names, paths and addresses. */
export const openPart = 'set-at-start'

/** `NAME=VALUE` or `NAME`. */
export const assignment = (word: string, place: Omit<Origin, 'key'>): Variable => {
  const [key = '', ...rest] = word.split('=')
  return { ...place, key, text: rest.length === 0 ? undefined : rest.join('=') }
}

/** The flags of the server that have a variable of the same meaning, and a note for each other flag. */
export const flagsIn = (
  words: readonly string[],
  place: Omit<Origin, 'key'>,
): Required<Omit<Launch, 'mounted'>> => {
  const flags = words.flatMap((word, index) => {
    const { key, text = words[index + 1] } = assignment(word, place)
    return /^--?[a-z][a-z-]*$/.test(key) && key !== '--no-logo'
      ? [{ flag: key, key: variableOfFlag.get(key), text }]
      : []
  })
  return {
    variables: flags.flatMap(({ key, text }) => (key === undefined ? [] : { ...place, key, text })),
    notes: flags.flatMap(({ flag, key }) =>
      key === undefined ? `${placeOf({ ...place, key: flag })}: the flag ${flag} was not checked.` : [],
    ),
  }
}

const variableOfFlag: ReadonlyMap<string, string> = new Map([
  ['-c', 'RESTATE_CONFIG'],
  ['--config-file', 'RESTATE_CONFIG'],
  ['--base-dir', 'RESTATE_BASE_DIR'],
  ['--cluster-name', 'RESTATE_CLUSTER_NAME'],
  ['--force-node-id', 'RESTATE_FORCE_NODE_ID'],
  ['--node-name', 'RESTATE_NODE_NAME'],
])

/** Splits at spaces outside of quotes, and removes the quotes. */
export const wordsOf = (text: string): readonly string[] =>
  (text.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|(\\.)/g, '$1$2$3').replaceAll(/\\(["'\\ ])/g, '$1'),
  )

/** A path that a file names. */
export const nextTo = (file: string, path: string): string =>
  isAbsolute(path) ? path : join(dirname(file), path)

/** The error for a file that gets neither a yes nor a no. The reason must not repeat a value, which can be a secret. */
export const notUnderstood = (
  { file, line }: { readonly file: string; readonly line?: number },
  reason: string,
  fix?: string,
): PreflightError =>
  new PreflightError('RP1081', `${file}${line === undefined ? '' : `:${line}`}: ${reason}.`, {
    target: file,
    ...(fix !== undefined && { fix }),
  })

/** The error for a template. */
export const notRendered = (place: Omit<Origin, 'key'>): PreflightError =>
  notUnderstood(
    place,
    'this line has a placeholder of a template',
    'Render the template first, and pass the result.',
  )
