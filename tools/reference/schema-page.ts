import { isDeepStrictEqual } from 'node:util'
import { markdownTable } from '@restate-preflight/core/host'
import { anchorOf, code, referencePage } from './page.ts'

/** The part of JSON Schema that the published schemas use. */
export interface Schema {
  readonly title?: string
  readonly description?: string
  readonly type?: string | readonly string[]
  readonly required?: readonly string[]
  readonly properties?: { readonly [name: string]: Schema }
  readonly additionalProperties?: boolean | Schema
  readonly items?: Schema
  readonly enum?: readonly unknown[]
  readonly const?: unknown
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly pattern?: string
  readonly minimum?: number
  readonly maximum?: number
  readonly minItems?: number
  readonly maxItems?: number
  readonly $ref?: string
  readonly definitions?: { readonly [name: string]: Schema }
}

/**
 * The page of a report format, from its JSON schema, with a section for each object and a row for each field. Definitions that one of the
 * `earlier` schemas has too are links to its page.
 */
export const schemaPage = (
  name: string,
  schema: Schema,
  earlier: readonly NamedSchema[] = [],
): Promise<string> => {
  const definitions = Object.entries(schema.definitions ?? {})
  const linkTo: LinkTo = (definition) => {
    const own = schema.definitions?.[definition]
    for (const [page, other] of earlier) {
      if (own?.properties !== undefined && isDeepStrictEqual(own.properties, other.properties))
        return `schema-${page}.md#fields`
      if (isDeepStrictEqual(own, other.definitions?.[definition]))
        return `schema-${page}.md#${anchorOf(definition)}`
    }
    return `#${anchorOf(definition)}`
  }
  // `explain` does not show the links in tables.
  const linked = earlier
    .filter(([page]) =>
      definitions.some(([definition]) => linkTo(definition).startsWith(`schema-${page}.md`)),
    )
    .map(([page]) => `[${page}](schema-${page}.md)`)
  return referencePage(
    { title: `Schema: ${name.replaceAll('-', ' ')}`, from: 'packages/engine/schema.mjs' },
    schema.description ?? '',
    `The schema itself is \`restate-preflight/dist/schema/${name}-v2.schema.json\`.`,
    linked.length === 0 ? '' : `For shared types, see ${linked.join(', ')}.`,
    '## Fields',
    fieldsOf(schema, linkTo),
    ...definitions
      .filter(([definition]) => linkTo(definition).startsWith('#'))
      .flatMap(([definition, own]) => [
        `## ${definition}`,
        own.description ?? '',
        own.properties === undefined ? `${kindOf(own, linkTo)}.` : fieldsOf(own, linkTo),
      ]),
  )
}

type NamedSchema = readonly [name: string, schema: Schema]
type LinkTo = (definition: string) => string

const fieldsOf = (schema: Schema, linkTo: LinkTo): string =>
  markdownTable(
    ['field', 'type', 'meaning'],
    rowsOf(schema, '').map(({ path, optional, schema: field }) => [
      `${code(path)}${optional ? ' (may be absent)' : ''}`,
      kindOf(field, linkTo),
      field.description ?? '',
    ]),
  )

interface Row {
  readonly path: string
  readonly optional: boolean
  readonly schema: Schema
}

/** Nested objects have their own rows, by path: `run.id`, `tool.plugins[].name`. */
const rowsOf = ({ properties = {}, required = [] }: Schema, prefix: string): readonly Row[] =>
  Object.entries(properties).flatMap(([name, schema]) => {
    const path = `${prefix}${name}`
    return [{ path, optional: !required.includes(name), schema }, ...innerRows(schema, path)]
  })

const innerRows = (schema: Schema, path: string): readonly Row[] => {
  const { additionalProperties } = schema
  return [
    ...rowsOf(schema, `${path}.`),
    ...(schema.items === undefined ? [] : innerRows(schema.items, `${path}[]`)),
    ...(typeof additionalProperties === 'object' ? innerRows(additionalProperties, `${path}.*`) : []),
    ...[...(schema.anyOf ?? []), ...(schema.oneOf ?? [])].flatMap((one) => innerRows(one, path)),
  ]
}

/** A type as text, with its limits. */
const kindOf = (schema: Schema, linkTo: LinkTo): string => {
  if (schema.$ref !== undefined) return referenceOf(schema.$ref, linkTo)
  if (schema.const !== undefined) return code(JSON.stringify(schema.const))
  if (schema.enum !== undefined) return schema.enum.map((word) => code(String(word))).join(', ')
  const choices = schema.anyOf ?? schema.oneOf
  if (choices !== undefined) return choices.map((choice) => kindOf(choice, linkTo)).join(' or ')
  if (schema.type === 'array') {
    return `list of ${schema.items === undefined ? 'anything' : kindOf(schema.items, linkTo)}${range(schema.minItems, schema.maxItems)}`
  }
  const types = [schema.type ?? (schema.properties === undefined ? 'anything' : 'object')].flat()
  const { pattern } = schema
  return `${types.join(' or ')}${range(schema.minimum, schema.maximum)}${pattern === undefined ? '' : ` like ${code(pattern)}`}`
}

const referenceOf = (reference: string, linkTo: LinkTo): string => {
  const name = reference.replace(/^.*\//, '')
  return `[${name}](${linkTo(name)})`
}

const range = (least: number | undefined, most: number | undefined): string => {
  if (least === undefined && most === undefined) return ''
  if (most === undefined) return `, at least ${least}`
  return least === undefined ? `, at most ${most}` : `, ${least} to ${most}`
}
