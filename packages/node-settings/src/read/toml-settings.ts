import { getStaticTOMLValue, parseTOML, type AST } from 'toml-eslint-parser'
import { idOf, type SettingPath, type Setting } from './setting.ts'

/**
 * The keys of a TOML text with their lines, in the order of the text. It accepts TOML 1.1, and leaves it to the server to be stricter.
 * @throws ParseError for invalid TOML, and RangeError if it is nested too deeply.
 */
export const tomlSettings = (source: string, file: string): readonly Setting[] => {
  const settingAt = (path: SettingPath, line: number, text: string, value?: AST.TOMLContentNode): Setting => {
    if (path.length > maxNesting) throw new RangeError('nested too deeply')
    const id = idOf(path)
    const contents = value === undefined ? [] : contentsOf(value, path.length)
    const scalar = value?.type === 'TOMLValue' ? String(value.value) : null
    return { form: 'toml', key: id, id, path, file, line, text, scalar, contents }
  }
  const inPairs = (
    pairs: readonly AST.TOMLKeyValue[],
    table: SettingPath,
    line: number,
  ): readonly Setting[] =>
    pairs.length === 0
      ? [settingAt(table, line, '{}')]
      : pairs.flatMap(({ key, value, loc }) =>
          inValue(value, [...table, ...getStaticTOMLValue(key)], loc.start.line),
        )
  const inValue = (value: AST.TOMLContentNode, path: SettingPath, line: number): readonly Setting[] => {
    if (value.type === 'TOMLInlineTable') return inPairs(value.body, path, line)
    if (value.type === 'TOMLArray' && isListOfTables(value))
      return value.elements.flatMap((table, index) => inValue(table, [...path, index], table.loc.start.line))
    return [settingAt(path, line, source.slice(...value.range), value)]
  }
  return parseTOML(source, { tomlVersion: '1.1' }).body[0].body.flatMap((entry) =>
    entry.type === 'TOMLTable'
      ? inPairs(entry.body, entry.resolvedKey, entry.loc.start.line)
      : inPairs([entry], [], entry.loc.start.line),
  )
}

/** TOML with exactly these keys. Values keep their text, so that the server sees `2.0` and `2` as the user wrote them. */
export const tomlText = (settings: readonly Entry[]): string => `${pairsOf(settings, 0).join('\n')}\n`

export const maxNesting = 100

type Entry = Pick<Setting, 'path' | 'text'>

const isListOfTables = ({ elements }: AST.TOMLArray): boolean =>
  elements.length > 0 && elements.every(({ type }) => type === 'TOMLInlineTable')

const contentsOf = (node: AST.TOMLContentNode, depth: number): readonly string[] => {
  if (depth > maxNesting) throw new RangeError('nested too deeply')
  if (node.type === 'TOMLValue') return [String(node.value)]
  const parts = node.type === 'TOMLArray' ? node.elements : node.body.map(({ value }) => value)
  return parts.flatMap((part) => contentsOf(part, depth + 1))
}

const pairsOf = (entries: readonly Entry[], depth: number): readonly string[] =>
  [...Map.groupBy(entries, ({ path }) => path[depth])].map(([key, within]) => {
    const value = valueOf(within, depth + 1)
    return typeof key === 'number' ? value : `${JSON.stringify(key)} = ${value}`
  })

const valueOf = (entries: readonly Entry[], depth: number): string => {
  const deeper = entries.filter(({ path }) => path.length > depth)
  const [first] = deeper
  if (first === undefined) return entries.at(-1)?.text ?? '{}'
  const pairs = pairsOf(deeper, depth).join(', ')
  return typeof first.path[depth] === 'number' ? `[${pairs}]` : `{ ${pairs} }`
}
