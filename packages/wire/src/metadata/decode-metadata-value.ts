import { mask, maskData, mayHoldSecrets } from '@restate-preflight/core/host'
import { codecName, type CodecName, type Json, type Undecoded } from '@restate-preflight/core/model'
import { openAny, openBilrost, openFlexbuffers, type Open } from './open-value.ts'
import { flexToJson } from './plain.ts'
import { ruleBookMessage } from './rule-book.ts'
import { openSchemaRegistry, type Unpack } from './schema-registry.ts'

/** The value of any key as JSON, for display. */
export interface MetadataJson {
  /** The codec byte, and its name if it is known; null for an empty value. */
  readonly codec: number | null
  readonly codecName: CodecName | null
  /** Length of the value, including the codec byte. */
  readonly bytes: number
  readonly body:
    | {
        readonly ok: true
        /**
         * The complete stored content with its stored names, like the output of `restatectl metadata get`. Integers beyond
         * 2⁵³ are decimal strings, and bytes are a list of numbers.
         */
        readonly json: Json
      }
    | Undecoded
}

/**
 * Decodes the value of any metadata key. Never throws. Credentials and blobs in `schema_registry` and in unknown keys are hidden
 * unless `secrets` is `keep`. The result must then not be used in a report. A compressed `schema_registry` needs `unpack`, and only its
 * outline is returned.
 */
export const decodeMetadataValue = (
  key: string,
  bytes: Uint8Array,
  {
    secrets = 'hide',
    fitsInMemory,
    unpack,
  }: {
    readonly secrets?: 'hide' | 'keep'
    readonly fitsInMemory?: (bytes: number) => boolean
    readonly unpack?: Unpack
  } = {},
): MetadataJson => {
  const codec = bytes[0] ?? null
  const opened = openerOf(key, unpack)(bytes, fitsInMemory)
  const isHiding = secrets === 'hide' && mayHoldSecrets(key)
  return {
    codec,
    codecName: codec === null ? null : codecName(codec),
    bytes: bytes.length,
    body: opened.ok
      ? { ok: true, json: isHiding ? maskData(flexToJson(opened.tree, () => mask)) : flexToJson(opened.tree) }
      : opened,
  }
}

const openerOf = (key: string, unpack: Unpack | undefined): Open => {
  if (key === 'rule_book') return openBilrost(ruleBookMessage)
  if (key === 'schema_registry') return openSchemaRegistry('whole', unpack)
  return mayHoldSecrets(key) ? openAny : openFlexbuffers
}
