import { isMap, isNode, isScalar, isSeq, LineCounter, type Pair, parseDocument, type YAMLMap } from 'yaml'
import type { ConfigPath } from '../mistake.ts'

/** A position in a text, starting at 1. The column can be unknown. */
export interface Position {
  readonly line: number
  readonly column?: number
}

/**
 * Finds values in YAML or JSON. If a path does not exist, finds its longest existing part. In JSON, this is the position of the value; in
 * YAML, the line of its key.
 */
export const locateValues = (text: string): ((path: ConfigPath) => Position | null) => {
  const lines = new LineCounter()
  const { contents } = parseDocument(text, { lineCounter: lines, uniqueKeys: false, prettyErrors: false })
  const isJson = /^\s*[{[]/.test(text)
  const pairsByMap = new Map<YAMLMap, ReadonlyMap<string, Pair>>()
  const pairIn = (map: YAMLMap, name: string): Pair | undefined =>
    pairsByMap
      .getOrInsertComputed(map, () => new Map(map.items.map((pair) => [nameOf(pair), pair])))
      .get(name)
  return (path) => {
    let value: unknown = contents
    let place: unknown = isJson ? contents : null
    for (const part of path) {
      const pair = isMap(value) ? pairIn(value, String(part)) : undefined
      value = isSeq(value) ? value.items[Number(part)] : pair?.value
      if (value == null) break
      place = isJson ? value : (pair?.key ?? value)
    }
    if (!isNode(place) || place.range == null) return null
    const { line, col } = lines.linePos(place.range[0])
    return isJson ? { line, column: col } : { line }
  }
}

const nameOf = ({ key }: Pair): string => (isScalar(key) ? String(key.value) : '')
