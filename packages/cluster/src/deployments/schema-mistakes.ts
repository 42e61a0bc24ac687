import { unescape } from 'node:querystring'
import { hasAbility } from '@restate-preflight/core/helpers'
import { isRecord } from '@restate-preflight/core/host'
import { type Draft, invalidPathIn } from './meta-schemas.ts'
import { isEcmaPattern, isPattern } from './patterns.ts'

/**
 * Why a version of Restate refuses a JSON schema, as clauses. It checks all keywords against the draft, and resolves the references and patterns that
 * can be reached from the root.
 */
export const schemaMistakes = (root: unknown, version: string): readonly string[] => {
  const { $schema: dialect = 'https://json-schema.org/draft/2020-12/schema' } = objectIn(root)
  const [, name = ''] =
    /^https?:\/\/json-schema\.org\/draft[-/]([\d-]+)\/schema#*$/.exec(String(dialect)) ?? []
  const draft = drafts.get(name)
  if (draft === undefined) return [`$schema names the unknown draft ${JSON.stringify(dialect)}`]
  const invalid = invalidPathIn(root, draft)
  if (invalid !== undefined) return [`${invalid} has an invalid value`]
  const parts = partsOf({ schema: root, path: '#' }, draft)
  const isValid = hasAbility(version, 'strict-patterns') ? isEcmaPattern : isPattern
  // Before 2019, a pattern must be valid even if it is not used.
  const refused = parts.find(({ schema }) => draft < 2019 && !patternsIn(schema).every(isValid))
  if (refused !== undefined) return [`${refused.path} has an invalid pattern`]
  const document = readDocument(root, parts, draft)
  const mistakes = parts.flatMap((part) => checkForeignReference(part, document))
  for (const part of listReachable(document))
    mistakes.push(...checkReference(part, document), ...checkPatterns(part, document))
  return mistakes
}

const drafts = new Map(Object.entries<Draft>({ '04': 4, '06': 6, '07': 7, '2019-09': 2019, '2020-12': 2020 }))

/** A schema within another one, with its JSON pointer. */
interface Part {
  readonly schema: unknown
  readonly path: string
}

/** The keywords that hold further schemas, with the first draft that has them. */
const applicators = [
  { since: 4, words: ['additionalProperties', 'not', 'items', 'allOf', 'anyOf', 'oneOf'] },
  { since: 4, words: ['properties', 'patternProperties', 'definitions'], areNamed: true },
  { since: 6, words: ['contains', 'propertyNames'] },
  { since: 7, words: ['if', 'then', 'else'] },
  { since: 2019, words: ['unevaluatedItems', 'unevaluatedProperties'] },
  { since: 2019, words: ['$defs', 'dependentSchemas'], areNamed: true },
  { since: 2020, words: ['prefixItems'] },
]

const childrenOf = ({ schema, path }: Part, draft: number, except: readonly string[] = []): readonly Part[] =>
  Object.entries(objectIn(schema)).flatMap(([word, value]) => {
    const applicator = applicators.find(({ since, words }) => since <= draft && words.includes(word))
    if (applicator === undefined || except.includes(word)) return []
    if (applicator.areNamed !== true && !Array.isArray(value))
      return { schema: value, path: `${path}/${word}` }
    return Object.entries<unknown>({ ...(value as object) }).map(([name, child]) => ({
      schema: child,
      path: `${path}/${word}/${name}`,
    }))
  })

const partsOf = (part: Part, draft: number): readonly Part[] => [
  part,
  ...childrenOf(part, draft).flatMap((child) => partsOf(child, draft)),
]

/** A whole schema, and what its references depend on. */
interface Document {
  readonly root: unknown
  readonly draft: number
  /** Its `$id`, or an empty string. */
  readonly base: string
  /** A schema within it that has its own `$id` changes what references mean, so these are not judged. */
  readonly hasScopes: boolean
  /** `#NAME` → the schema with that `$anchor`. */
  readonly anchors: ReadonlyMap<string, unknown>
}

const readDocument = (root: unknown, parts: readonly Part[], draft: number): Document => {
  const { $id: id } = objectIn(root)
  return {
    root,
    draft,
    base: typeof id === 'string' ? id.replace(/#$/, '') : '',
    hasScopes: parts.slice(1).some(({ schema }) => '$id' in objectIn(schema)),
    anchors: new Map(parts.map(({ schema }) => [`#${String(objectIn(schema)['$anchor'])}`, schema])),
  }
}

/** The reference of a schema, if it is judged. It begins with `#` if it names a part of this document. */
const readReference = ({ schema }: Part, { base, hasScopes }: Document): string | undefined => {
  const { $ref: ref } = objectIn(schema)
  if (typeof ref !== 'string' || hasScopes || /^https?:\/\/json-schema\.org\/draft/.test(ref))
    return undefined
  const [address = ''] = ref.split('#')
  return address === '' || address === base ? `#${ref.slice(address.length + 1)}` : ref
}

const resolveReference = (ref: string, { anchors, root }: Document): unknown =>
  anchors.get(ref) ?? pointedAt(ref, root)

/** Before 2019, the keywords next to a reference are ignored. */
const hasOnlyReference = ({ schema }: Part, { draft }: Document): boolean =>
  draft < 2019 && '$ref' in objectIn(schema)

/** The parts that validation can reach from the root, the nearest first. Definitions are only reached by references. */
const listReachable = (document: Document): readonly Part[] => {
  const reached = new Map<unknown, Part>()
  let level: readonly Part[] = [{ schema: document.root, path: '#' }]
  while (level.length > 0) {
    const next: Part[] = []
    for (const part of level) {
      if (reached.has(part.schema)) continue
      reached.set(part.schema, part)
      const ref = readReference(part, document)
      if (ref?.startsWith('#') === true) next.push({ schema: resolveReference(ref, document), path: ref })
      if (hasOnlyReference(part, document)) continue
      for (const child of childrenOf(part, document.draft, ['$defs', 'definitions'])) next.push(child)
    }
    level = next
  }
  return [...reached.values()]
}

/** Restate refuses a reference to another document even if it is never used. */
const checkForeignReference = (part: Part, document: Document): readonly string[] => {
  const ref = readReference(part, document)
  if (ref === undefined || ref.startsWith('#')) return []
  return [`${part.path}/$ref names another document`]
}

const checkReference = (part: Part, document: Document): readonly string[] => {
  const ref = readReference(part, document)
  if (ref === undefined) return []
  if (ref.startsWith('#') && resolveReference(ref, document) === undefined)
    return [`${part.path}/$ref names ${ref}, which does not exist`]
  // The names of generic types can have brackets, which a URI must escape.
  return /[[\]]/.test(ref) ? [`${part.path}/$ref is not a valid URI`] : []
}

const checkPatterns = (part: Part, document: Document): readonly string[] => {
  if (hasOnlyReference(part, document) || patternsIn(part.schema).every(isPattern)) return []
  return [`${part.path} has an invalid pattern`]
}

const pointedAt = (ref: string, root: unknown): unknown => {
  const [first, ...names] = ref.split('/')
  if (first !== '#') return undefined
  return names
    .map((name) => unescape(name).replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce<unknown>((part, name) => Object.getOwnPropertyDescriptor(Object(part), name)?.value, root)
}

const patternsIn = (schema: unknown): readonly string[] => {
  const { pattern, patternProperties } = objectIn(schema)
  return [...(typeof pattern === 'string' ? [pattern] : []), ...Object.keys(objectIn(patternProperties))]
}

const objectIn = (value: unknown): Readonly<Record<string, unknown>> => (isRecord(value) ? value : {})
