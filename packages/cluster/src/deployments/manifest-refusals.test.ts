import { expect, it } from 'vitest'
import { listManifestRefusals } from './manifest-refusals.ts'

const manifest = (handler: object = {}, service: object = {}, endpoint: object = {}) => ({
  protocolMode: 'BIDI_STREAM',
  minProtocolVersion: 5,
  maxProtocolVersion: 7,
  services: [{ name: 'Cart', ty: 'SERVICE', handlers: [{ name: 'add', ...handler }], ...service }],
  ...endpoint,
})
const input = (jsonSchema: unknown) => manifest({ input: { contentType: 'application/json', jsonSchema } })
const draft7 = { $schema: 'http://json-schema.org/draft-07/schema#' }

it.each<[string, object]>([
  ['the service "Order Service" must start', manifest({}, { name: 'Order Service' })],
  ['the name RestateCart is reserved', manifest({}, { name: 'RestateCart' })],
  ['the handler "add-item" of Cart must start', manifest({ name: 'add-item' })],
  ['Cart/add has the type EXCLUSIVE', manifest({ ty: 'EXCLUSIVE' })],
  ['has the input content type "json"', manifest({ input: { contentType: 'json' } })],
  ['control character', manifest({ output: { contentType: 'a/b\n' } })],
  ['is public, but its service is private', manifest({ ingressPrivate: false }, { ingressPrivate: true })],
  [
    'sets an idempotency retention',
    manifest({ ty: 'WORKFLOW', idempotencyRetention: 1 }, { ty: 'WORKFLOW' }),
  ],
  ['sets a workflow retention', manifest({ workflowCompletionRetention: 1 })],
  ['services[0].handlers[0].timeout is an unknown property', manifest({ timeout: 1 })],
  ['protocolMode is missing', manifest({}, {}, { protocolMode: undefined })],
  ['is greater than', manifest({}, {}, { maxProtocolVersion: 4 })],
  ['#/properties/n/type has an invalid value', input({ properties: { n: { type: 'int' } } })],
  ['#/items has an invalid value', input({ items: [{}] })],
  ['#/writeOnly has an invalid value', input({ ...draft7, writeOnly: 1 })],
  [
    '#/required has an invalid value',
    input({ $schema: 'http://json-schema.org/draft-04/schema#', required: [] }),
  ],
  ['names #/$defs/Line, which does not exist', input({ items: { $ref: '#/$defs/Line' } })],
  ['is not a valid URI', input({ $ref: '#/$defs/Page[int]', $defs: { 'Page[int]': {} } })],
  ['names another document', input({ $defs: { a: { $ref: 'line.json' } } })],
  ['invalid pattern', input({ pattern: '(' })],
  ['#/definitions/a has an invalid pattern', input({ ...draft7, definitions: { a: { pattern: '(' } } })],
  ['# has an invalid pattern', input({ pattern: '[\\w-.]' })],
  ['# has an invalid pattern', input({ ...draft7, pattern: '(?i)a' })],
  ['unknown draft', input({ $schema: 'urn:draft' })],
])('finds that %s', (text, json) => {
  expect(listManifestRefusals(json, '1.8.1')).toEqual([expect.stringContaining(text)])
})

it.each([
  manifest({ input: null, ty: null }, { name: '_1.a-b' }),
  manifest({ input: { jsonSchema: { type: 'int' } } }),
  input({ ...draft7, items: [{ $ref: '#' }], nullable: true }),
  input({ ...draft7, enum: [] }),
  input({ $ref: '#/$defs/a%20b', $defs: { 'a b': { pattern: '(?i)(?P<a>x)' }, unused: { $ref: '#/none' } } }),
])('accepts manifest %#', (json) => {
  expect(listManifestRefusals(json, '1.8.1')).toEqual([])
})

it('knows the properties of each version, and leaves those of later ones open', () => {
  const refusedBy = (handler: object) =>
    ['1.7.12', '1.8.1', '1.10.0'].filter(
      (version) => listManifestRefusals(manifest(handler), version).length > 0,
    )
  expect(refusedBy({ eagerStateKeysWhitelist: [] })).toEqual(['1.7.12'])
  expect(refusedBy({ future: 1 })).toEqual(['1.7.12', '1.8.1'])
})
