import { Ajv, type ValidateFunction } from 'ajv'
import Ajv04 from 'ajv-draft-04'
import draft4 from 'ajv-draft-04/dist/refs/json-schema-draft-04.json' with { type: 'json' }
import { Ajv2019 } from 'ajv/dist/2019.js'
import { Ajv2020 } from 'ajv/dist/2020.js'
import draft6 from 'ajv/dist/refs/json-schema-draft-06.json' with { type: 'json' }
import draft7 from 'ajv/dist/refs/json-schema-draft-07.json' with { type: 'json' }

export type Draft = keyof typeof compilers

/** The JSON pointer of a value that the meta-schema of the draft does not allow, if there is one. */
export const invalidPathIn = (schema: unknown, draft: Draft): string | undefined => {
  const validate = (compiled[draft] ??= compilers[draft]())
  validate(schema)
  // Each branch of a union reports an error. The deepest is the most precise.
  return validate.errors
    ?.map(({ instancePath }) => `#${instancePath}`)
    .toSorted((a, b) => b.length - a.length)[0]
}

const options = { strict: false, validateFormats: false, validateSchema: false }
const withoutMeta = { ...options, meta: false }

const text = { type: 'string' }

/** Unlike Ajv's copies of the older drafts, Restate allows an `enum` that is empty or has duplicates, and checks a few more keywords. */
const asInRestate = (meta: { readonly properties: object }, keywords: object) => ({
  ...meta,
  properties: { ...meta.properties, enum: { type: 'array' }, ...keywords },
})

const compilers = {
  4: () => new Ajv04.default(withoutMeta).compile(asInRestate(draft4, { format: text, $ref: text })),
  6: () =>
    new Ajv(withoutMeta).compile(asInRestate(draft6, { contentEncoding: text, contentMediaType: text })),
  7: () => new Ajv(withoutMeta).compile(asInRestate(draft7, { writeOnly: { type: 'boolean' } })),
  2019: () => new Ajv2019(options).compile({ $ref: 'https://json-schema.org/draft/2019-09/schema' }),
  2020: () => new Ajv2020(options).compile({ $ref: 'https://json-schema.org/draft/2020-12/schema' }),
}

const compiled: Partial<Record<Draft, ValidateFunction>> = {}
