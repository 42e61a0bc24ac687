import * as fc from 'fast-check'

/** Mostly one of the usual values, and rarely an odd one. Whether Restate accepts an odd one is observed, not declared here. */
const mostly = (usual: readonly unknown[], odd: readonly unknown[], weight = 60): fc.Arbitrary<unknown> =>
  fc.oneof(
    { arbitrary: fc.constantFrom(...usual), weight },
    { arbitrary: fc.constantFrom(...odd), weight: 1 },
  )

const rarely = (...odd: readonly unknown[]) => mostly([undefined], odd, 200)
const sometimes = <T>(arbitrary: fc.Arbitrary<T>, weight = 3) =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight }, arbitrary)

/** Regular expressions that only some languages accept. */
const dialects = ['(?i)a', '(?P<a>x)', '(?>a)', 'a++', '\\Aa\\z', '\\-', '[\\w-.]', 'a{', '\\e', '[^]']

const keywords = (schema: fc.Arbitrary<unknown>): readonly fc.Arbitrary<object>[] => [
  fc.record({
    type: mostly(['object', 'string', 'integer', ['string', 'null']], ['int', [], ['null', 'null'], 1], 8),
  }),
  fc.record({ required: mostly([['a'], []], [true, ['a', 'a'], [1]], 4) }),
  fc.record({ enum: mostly([['a', 1]], ['a', [], [1, 1]], 3) }),
  fc.record({ minLength: mostly([0, 3], [-1, 1.5, '1'], 4), maximum: sometimes(mostly([1.5], ['1'], 4)) }),
  fc.record({ minimum: fc.constant(0), exclusiveMinimum: fc.constantFrom(0, true) }),
  fc.record({ multipleOf: mostly([0.5], [0, -1], 3) }),
  fc.record({
    pattern: mostly(
      ['^a{1,3}$', '\\p{L}', '^(?!\\.)[\\w-]+$', '[{]\\/', '(a)\\1'],
      [...dialects, '(', '[a', 1],
      2,
    ),
  }),
  fc.record({ format: mostly(['uuid', 'other'], [1], 4), description: sometimes(mostly(['a'], [null], 3)) }),
  fc.record({
    examples: mostly([[1]], [1], 3),
    nullable: fc.boolean(),
    default: fc.constant({ type: 'int' }),
  }),
  fc.record({ $ref: mostly(['#/$defs/a', '#/definitions/a'], ['#/$defs/b', '#b', 'other.json', 1], 4) }),
  fc.record({ properties: fc.record({ a: schema }) }),
  fc.record({ additionalProperties: schema }),
  fc.record({ items: fc.oneof(schema, schema, fc.tuple(schema)) }),
  fc.record({ prefixItems: fc.array(schema, { maxLength: 2 }) }),
  fc.record({ anyOf: fc.array(schema, { maxLength: 3 }) }),
  fc.record({ not: schema }),
]

const schemaOfDepth = (depth: number): fc.Arbitrary<object> => {
  const inner =
    depth === 0
      ? mostly([{}, { type: 'string' }], [true, false, 'string', null], 5)
      : schemaOfDepth(depth - 1)
  return fc
    .array(fc.oneof(...keywords(inner)), { maxLength: 2 })
    .map((parts) => Object.fromEntries(parts.flatMap((part) => Object.entries(part))))
}

const drafts = ['-04', '-06', '-07'].map((name) => `http://json-schema.org/draft${name}/schema#`)
const newerDrafts = ['2019-09', '2020-12'].map((name) => `https://json-schema.org/draft/${name}/schema`)
const definitions = fc.record({ a: schemaOfDepth(0) })

const jsonSchema = fc
  .tuple(
    schemaOfDepth(1),
    fc.record({
      $schema: sometimes(mostly([...drafts, ...newerDrafts], ['urn:draft'], 20), 1),
      $defs: sometimes(definitions, 1),
      definitions: sometimes(definitions, 2),
    }),
  )
  .map(([schema, root]) => ({ ...schema, ...root }))

/** With the six levels around a schema, 121 is the most that Restate parses. */
const nested = (levels: number): object => (levels === 1 ? {} : { default: nested(levels - 1) })

const body = (flag: string) =>
  fc.record({
    contentType: mostly(
      ['application/json', 'application/json', '*/*', 'image/*', undefined],
      ['json', '*/json', '', ' a/b ', 'a/b\n', 'a\u0001/b', 'a/ü', null, 1],
      12,
    ),
    jsonSchema: sometimes(
      fc.oneof(
        { arbitrary: jsonSchema, weight: 20 },
        fc.constantFrom(true, null, 5, [], nested(121), nested(122)),
      ),
      1,
    ),
    [flag]: mostly([undefined, true, false], [null, 'yes']),
    schema: rarely({}),
  })

const count = sometimes(mostly([0, 1, 86_400_000], [-1, 1.5, '1', null], 30))
const options = {
  documentation: rarely('a', null, 1),
  metadata: rarely({ a: 'b' }, { a: 1 }, null),
  ingressPrivate: sometimes(mostly([true, false], [null, 1]), 2),
  enableLazyState: rarely(true, 'no'),
  eagerStateKeysWhitelist: rarely(['a'], 'a', null),
  idempotencyRetention: count,
  journalRetention: count,
  abortTimeout: count,
  inactivityTimeout: count,
  retryPolicyMaxAttempts: count,
  retryPolicyInitialInterval: count,
  retryPolicyMaxInterval: count,
  retryPolicyExponentiationFactor: rarely(1.5, -1, '2'),
  retryPolicyOnMaxAttempts: sometimes(mostly(['PAUSE', 'KILL'], ['kill', null], 20)),
  timeout: rarely(1),
}

const handler = (types: readonly unknown[]) =>
  fc.record({
    ...options,
    name: mostly(['add', 'run', '_a1'], ['add-item', 'a.b', '1a', '_', '__a', 'ä', ''], 25),
    ty: mostly([undefined, 'SHARED', ...types], ['EXCLUSIVE', 'WORKFLOW', 'Shared', null], 12),
    workflowCompletionRetention: sometimes(fc.constant(1), 25),
    input: sometimes(body('required'), 1),
    output: sometimes(body('setContentTypeIfEmpty'), 2),
  })

const service = (ty: string, ...handlerTypes: readonly string[]) =>
  fc.record({
    ...options,
    name: mostly(
      ['Mail', 'a.b-c', '_1'],
      ['Cart', 'Order Service', 'restateX', 'OpenAPI', 'openapi2', '-a', 'a\n'],
      8,
    ),
    ty: mostly([ty], ['OBJECT', undefined], 200),
    handlers: fc.array(handler(handlerTypes), { maxLength: 2 }),
  })

/** Manifests of which about half are invalid, most for a single reason. */
export const manifests: fc.Arbitrary<object> = fc.record({
  protocolMode: mostly(['BIDI_STREAM', 'REQUEST_RESPONSE'], [undefined, null, 'HTTP']),
  minProtocolVersion: mostly([1, 5], [0, 6, 7, 8, 1.5], 20),
  maxProtocolVersion: mostly([5, 6, 7], [4, 99, 2 ** 31 - 1, 2 ** 31, undefined], 20),
  lambdaCompression: rarely('zstd', 'gzip', null),
  version: rarely(1),
  services: fc.array(
    fc.oneof(service('SERVICE'), service('VIRTUAL_OBJECT', 'EXCLUSIVE'), service('WORKFLOW', 'WORKFLOW')),
    { minLength: 1, maxLength: 2 },
  ),
})
