import { relative } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import type { Position } from '../position/positions.ts'
import type { Mistake, ConfigPath } from '../mistake.ts'

/** The source text of a configuration, for the positions of errors. */
export interface ConfigSource {
  readonly file: string
  /** The file name for messages. */
  readonly label: string
  /** Null for a module, in which positions cannot be found. */
  readonly text: string | null
  /** The path of the configuration in the file: its key in a package.json. */
  readonly root: ConfigPath
  /** If it imports files: all files, and the place of each value by its path. */
  readonly imports?: {
    readonly sources: readonly ConfigSource[]
    readonly places: ReadonlyMap<string, ConfigPlace>
  }
}

/** Where a value is written. In a joined list, its path in that file has another index. */
export interface ConfigPlace {
  readonly file: string
  readonly path: ConfigPath
}

/** Further errors are counted, not listed. */
export const maxListed = 10

/** Combines all errors into one, with file, position, path and allowed values. Code RP1004. */
export const combineMistakes = async (
  mistakes: readonly Mistake[],
  source: ConfigSource | null,
): Promise<PreflightError> => {
  const byFile = Map.groupBy(
    mistakes.map(({ path, reason }) => ({ ...placeOf(path, source), reason })),
    (mistake) => mistake.source,
  )
  const listed = await Promise.all([...byFile].map(([file, own]) => linesOf(own, file)))
  return new PreflightError('RP1004', firstLines(listed.flat()), { target: source?.file ?? null })
}

/** The file that has a value, or else its nearest parent, and the path in that file. */
const placeOf = (
  path: ConfigPath,
  main: ConfigSource | null,
): { readonly path: ConfigPath; readonly source: ConfigSource | null } => {
  for (let length = path.length; length > 0; length--) {
    const place = main?.imports?.places.get(formatPath(path.slice(0, length)))
    const source = main?.imports?.sources.find(({ file }) => file === place?.file)
    if (place && source) return { source, path: [...place.path, ...path.slice(length)] }
  }
  return { path, source: main }
}

const linesOf = async (
  mistakes: readonly Mistake[],
  source: ConfigSource | null,
): Promise<readonly string[]> => {
  const positionOf = await finderFor(source)
  return mistakes
    .map((mistake) => ({ ...mistake, position: positionOf(mistake.path) }))
    .toSorted(byPlace)
    .map(({ path, reason, position }) => {
      const subject = path.length === 0 ? '' : `${formatPath(path)}: `
      return `${source?.label ?? 'the configuration'}${formatPosition(position)}: ${subject}${reason}`
    })
}

/** The first errors, one per line, and the number of the others. */
export const firstLines = (lines: readonly string[]): string => {
  const more = lines.length > maxListed ? [`and ${lines.length - maxListed} more`] : []
  return [...lines.slice(0, maxListed), ...more].join('\n')
}

/** The YAML parser is loaded only if there are errors. */
const finderFor = async (source: ConfigSource | null): Promise<(path: ConfigPath) => Position | null> => {
  if (source === null || source.text === null) return () => null
  const { locateValues } = await import('../position/positions.ts')
  const find = locateValues(source.text)
  return (path) => find([...source.root, ...path])
}

const byPlace = (
  a: { readonly position: Position | null },
  b: { readonly position: Position | null },
): number =>
  (a.position?.line ?? 0) - (b.position?.line ?? 0) || (a.position?.column ?? 0) - (b.position?.column ?? 0)

/** `:12:5`, or `:12` if only the line is known. */
export const formatPosition = (position: Position | null): string =>
  position === null ? '' : `:${position.line}${position.column === undefined ? '' : `:${position.column}`}`

/** `profiles.audit.failOn`, `checks["health/node-alive"]`, `plugins[0]`. */
export const formatPath = (path: ConfigPath): string =>
  path.reduce<string>((text, part) => {
    if (typeof part === 'number') return `${text}[${part}]`
    if (!/^[\w$-]+$/.test(part)) return `${text}[${JSON.stringify(part)}]`
    return text === '' ? part : `${text}.${part}`
  }, '')

/** A relative path inside the working directory, or else an absolute one. */
export const shortPath = (file: string, cwd: string): string => {
  const path = relative(cwd, file)
  return path === '' || path.startsWith('..') ? file : path
}
