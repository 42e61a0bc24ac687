/**
 * The outline of `schema_registry`: the deployments with their addresses, their services with revisions and handlers, and the subscriptions.
 * Every version of Restate keeps these unchanged in its cache. It drops or adds other fields, and the JSON schemas take most of the memory.
 * @packageDocumentation
 */

import { toBase62 } from './base62.ts'
import type { BilrostMessage, BilrostType } from './bilrost.ts'
import { type FlexMap, type FlexValue, isList, isMap } from './flex-value.ts'
import type { FlexSelection } from './flexbuffers.ts'

/** The outline in flexbuffers (`crates/types/src/schema/metadata/serde_hacks.rs`). A subscription is a pair that starts with its ID. */
export const outlineSelection: FlexSelection = {
  version: {},
  deployments_v2: {
    id: {},
    ty: { Http: { address: {} }, Lambda: { arn: {} } },
    services: { name: {}, revision: {}, handlers: { name: {} } },
  },
  subscriptions: {},
}

const halves: BilrostMessage = new Map([
  [0, { name: 'high', type: 'unsigned' }],
  [1, { name: 'low', type: 'unsigned' }],
])
const id: BilrostType = { message: new Map([[0, { name: 'ulid', type: { message: halves } }]]) }

const service: BilrostMessage = new Map([
  [2, { name: 'handlers', type: { mapOf: 'skipped' } }],
  [6, { name: 'revision', type: 'unsigned' }],
])

const deployment: BilrostMessage = new Map([
  [2, { name: 'Http', type: { message: new Map([[1, { name: 'address', type: 'text' }]]) } }],
  [3, { name: 'Lambda', type: { message: new Map([[1, { name: 'arn', type: 'text' }]]) } }],
  [9, { name: 'services', type: { mapOf: { message: service } } }],
])

/** The outline in bilrost (`crates/types/src/schema/metadata/mod.rs`). */
export const outlineMessage: BilrostMessage = new Map([
  [1, { name: 'version', type: 'unsigned' }],
  [2, { name: 'deployments', type: { pairsOf: [id, { message: deployment }] } }],
  [3, { name: 'subscriptions', type: { pairsOf: [id, 'skipped'] } }],
])

/** Gives an outline from bilrost the form that it has in flexbuffers, because nodes can hold one version in both codecs. */
export const convertOutline = (decoded: FlexMap): FlexMap =>
  toMap({
    // Bilrost omits a field that is zero or empty.
    version: decoded.get('version') ?? 0,
    deployments_v2: listPairs(decoded.get('deployments')).map(([key, value]) =>
      convertDeployment(key, value),
    ),
    subscriptions: listPairs(decoded.get('subscriptions')).map(([key]) => [formatId('sub', key), new Map()]),
  })

const convertDeployment = (key: FlexValue, value: FlexValue): FlexMap => {
  const fields = readFields(value)
  const [kind, address] = fields.has('Lambda') ? ['Lambda', 'arn'] : ['Http', 'address']
  return toMap({
    id: formatId('dp', key),
    ty: toMap({ [kind]: toMap({ [address]: readFields(fields.get(kind)).get(address) ?? '' }) }),
    services: Array.from(readFields(fields.get('services')), ([name, one]) =>
      convertService(name, readFields(one)),
    ),
  })
}

const convertService = (name: string, fields: FlexMap): FlexMap =>
  toMap({
    name,
    revision: fields.get('revision') ?? 0,
    handlers: Array.from(readFields(fields.get('handlers')).keys(), (handler) => toMap({ name: handler })),
  })

const formatId = (prefix: string, key: FlexValue): string => {
  const ulid = readFields(readFields(key).get('ulid'))
  const bytes = new DataView(new ArrayBuffer(16))
  for (const [index, name] of ['high', 'low'].entries()) {
    const half = ulid.get(name)
    if (typeof half === 'number' || typeof half === 'bigint') bytes.setBigUint64(8 * index, BigInt(half))
  }
  return `${prefix}_1${toBase62(new Uint8Array(bytes.buffer), 22)}`
}

const listPairs = (value: FlexValue = null): readonly (readonly [FlexValue, FlexValue])[] =>
  isList(value) ? value.filter(isList).map(([key = null, item = null]) => [key, item]) : []

const readFields = (value: FlexValue = null): FlexMap => (isMap(value) ? value : new Map())

const toMap = (fields: Readonly<Record<string, FlexValue>>): FlexMap => new Map(Object.entries(fields))
