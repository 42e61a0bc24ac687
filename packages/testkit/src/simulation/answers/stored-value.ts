import type { ClusterModel, StoreEntry } from '../model/state.ts'
import type { Writable } from './flexbuffers-writer.ts'
import {
  encodeMetadataValue,
  epochBody,
  logsBody,
  nodesBody,
  tableBody,
  type Encoding,
} from './metadata-values.ts'
import { parseEpochKey } from '@restate-preflight/core/model'

export interface EncodedValue {
  readonly version: number
  readonly bytes: Uint8Array
}

/** Encodes values. Each one is encoded only once, because nodes and the store mostly contain the same ones. */
export interface Encoder {
  /** Returns the encoded value, using the given function. */
  encoded<Body extends object>(body: Body, spell: (body: Body, encoding: Encoding) => Writable): Uint8Array
  /** The value of a key in the store; undefined if it does not exist. */
  stored(model: ClusterModel, key: string): EncodedValue | undefined
}

export const createEncoder = (encoding: Encoding): Encoder => {
  const known = new WeakMap<object, Uint8Array>()
  const encoded: Encoder['encoded'] = (body, spell) =>
    known.getOrInsertComputed(body, () => encodeMetadataValue(spell(body, encoding)))
  const valueOf = <Body extends object>(
    { version, body }: StoreEntry<Body>,
    spell: (body: Body, encoding: Encoding) => Writable,
  ): EncodedValue => ({
    version,
    bytes: body instanceof Uint8Array ? body : encoded(body, spell),
  })
  return {
    encoded,
    stored: ({ store }, key) => {
      if (store === null) return undefined
      if (key === 'nodes_config') return valueOf(store.nodes, nodesBody)
      if (key === 'partition_table') return valueOf(store.table, tableBody)
      if (key === 'bifrost_config') return valueOf(store.logs, logsBody)
      const partition = parseEpochKey(key)
      const entry = partition === null ? undefined : store.epochs[Number(partition)]
      return entry == null
        ? undefined
        : valueOf(entry, (body, context) => epochBody(Number(partition), body, context))
    },
  }
}
