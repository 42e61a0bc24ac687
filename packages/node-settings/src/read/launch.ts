import { dirname, isAbsolute, join } from 'node:path'
import type { Located } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import type { Origin } from '../can-i/examination.ts'

/** How a file starts one server. */
export interface Launch {
  /** A later one overrides an earlier one. */
  readonly variables: readonly Variable[]
  /** The flags that have no variable. */
  readonly switches?: readonly string[]
  /** Set if restate-operator is to provision the cluster: the field that says so, and the value of `RESTATE_AUTO_PROVISION` if it is written out. */
  readonly operator?: { readonly field: Located; readonly variable: string | undefined } | undefined
  /** How many servers start with these settings. */
  readonly replicas?: Located | undefined
  /** The image of its container. */
  readonly image?: Located | undefined
  readonly notes?: readonly string[]
  /** Where the file is that the server sees at a path; undefined if that is not known. Default: next to the file that names it. */
  readonly mounted?: (path: string) => TomlSource | undefined
  /** How to supply a file or a value that is not known. */
  readonly fix?: string
}

/** A TOML file, or TOML inside a YAML file. */
export type TomlSource = string | Located

export type SourcePlace = Omit<Origin, 'key'>

/** A variable of any program. Without a text, it has no value. */
export interface Variable extends Origin {
  readonly text: string | undefined
}

/** Stands for a part of a value that is only known when the server starts. It is valid in names, paths and addresses. */
export const openPart = 'set-at-start'

/** The advice for input that only the tool of its form reads exactly. */
export const pipeFrom = (command: string): string =>
  `Pass the resolved settings instead: \`${command} | restate-preflight can-i configure -\``

/** Advice with its alternative. */
export const orElse = (advice: string, other: string | undefined): string =>
  other === undefined ? advice : `${advice} Or ${other.charAt(0).toLowerCase()}${other.slice(1)}`

/** `NAME=VALUE` or `NAME`. */
export const assignment = (word: string, { file, line }: SourcePlace): Variable => {
  const [key = '', ...rest] = word.split('=')
  return { file, line, key, text: rest.length === 0 ? undefined : rest.join('=') }
}

/** The value below these keys. */
export const at = (value: Located | undefined, ...keys: readonly string[]): Located | undefined =>
  keys.reduce((parent, key) => parent?.fields?.get(key), value)

/** The items of a list that may be missing or null. */
export const itemsOf = (list: Located | undefined): readonly Located[] => {
  if (list !== undefined && (list.text !== undefined || (list.fields?.size ?? 0) > 0))
    throw notUnderstood(list, 'expected a list', 'Correct this line, and ask again.')
  return list?.items ?? []
}

/** The innermost mount that contains a path, and the rest of the path. Of two with the same target, the later one applies. */
export const mountOf = <Mount extends { readonly target: string }>(
  path: string,
  mounts: readonly Mount[],
): (Mount & { readonly rest: string }) | undefined =>
  mounts
    .flatMap((mount) => {
      const folder = mount.target.replace(/\/*$/, '/')
      return `${path}/`.startsWith(folder) ? [{ ...mount, rest: path.slice(folder.length) }] : []
    })
    .toSorted((a, b) => b.rest.length - a.rest.length)
    .at(-1)

/** A path that a file names. */
export const nextTo = (file: string, path: string): string =>
  isAbsolute(path) ? path : join(dirname(file), path)

/** The error for a file that gets neither a yes nor a no. Text from the file must pass through `secrets.ts`. */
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
export const notRendered = (place: SourcePlace): PreflightError =>
  notUnderstood(
    place,
    'this line has a placeholder of a template',
    'Render the template first, and pass the result.',
  )
