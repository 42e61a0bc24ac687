import { isAlias, isMap, isNode, isScalar, isSeq } from 'yaml'
import type { FileLimits } from './limits.ts'
import { parseYaml, type Yaml } from './parse-yaml.ts'

/** A YAML value with its line, after aliases and merge keys were resolved. */
export interface Located {
  readonly file: string
  /** For a block of text, the line on which the text begins. */
  readonly line: number
  /** A scalar as it was written, without quotes. Missing for null. */
  readonly text?: string
  /** Whether a scalar has no quotes, or is a block that keeps its lines. */
  readonly style?: 'plain' | 'block'
  /** Such as `!reset`. */
  readonly tag?: string
  readonly items?: readonly Located[]
  readonly fields?: ReadonlyMap<string, Located>
}

/**
 * The documents in a file of another program, or the line of its first mistake. The reason is left out, because it can quote a secret.
 * @throws PreflightError RP1026.
 */
export const locatedYaml = (
  text: string,
  label: string,
  limits: FileLimits,
): readonly Located[] | { readonly invalidLine: number } => {
  const documents: Located[] = []
  let before = 0
  for (const part of text.split(/^(?=---(?:\s|$))/m)) {
    const yaml = parseYaml(part, label, limits, ['!reset', '!override'])
    if ('reason' in yaml) return { invalidLine: before + (yaml.position?.line ?? 1) }
    if (yaml.value !== null) documents.push(locate(yaml.document.contents, yaml, label, before))
    before += part.split('\n').length - 1
  }
  return documents
}

const locate = (node: unknown, yaml: Yaml, file: string, before: number): Located => {
  const within = (child: unknown): Located => locate(child, yaml, file, before)
  if (isAlias(node)) return within(node.resolve(yaml.document))
  const line = before + yaml.lines.linePos(isNode(node) ? (node.range?.[0] ?? 0) : 0).line
  const place = { file, line, ...(isNode(node) && node.tag !== undefined && { tag: node.tag }) }
  if (isSeq(node)) return { ...place, items: node.items.map(within) }
  if (isScalar(node) && node.value !== null) {
    const text = node.source ?? ''
    if (node.type === 'BLOCK_LITERAL') return { ...place, line: line + 1, text, style: 'block' }
    return { ...place, text, ...(node.type === 'PLAIN' && node.tag === undefined && { style: 'plain' }) }
  }
  if (!isMap(node)) return place
  const pairs = node.items.map(({ key, value }) => [within(key).text ?? '', within(value)] as const)
  const merged = pairs.flatMap(([key, value]) => (key === '<<' ? (value.items ?? value) : [])).toReversed()
  return {
    ...place,
    fields: new Map([
      ...merged.flatMap(({ fields = [] }) => [...fields]),
      ...pairs.filter(([key]) => key !== '<<'),
    ]),
  }
}
