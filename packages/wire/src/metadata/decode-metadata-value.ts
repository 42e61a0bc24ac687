import { mayHoldSecrets } from '@restate-preflight/core/host'
import type { DecodeFailure, Json } from '@restate-preflight/core/model'
import { codecName, type CodecName } from './envelope.ts'
import { openAny, openBilrost, openFlexbuffers, type Open } from './open-value.ts'
import { flexToJson } from './plain.ts'
import { ruleBookMessage } from './rule-book.ts'
import { hideSecrets } from './secrets.ts'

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
    | { readonly ok: false; readonly failure: DecodeFailure }
}

/**
 * Decodes the value of any metadata key. Never throws. Credentials in `schema_registry` and in unknown keys are hidden unless
 * `secrets` is `keep`. The result must then not be used in a report.
 */
export const decodeMetadataValue = (
  key: string,
  bytes: Uint8Array,
  {
    secrets = 'hide',
    fitsInMemory,
  }: { readonly secrets?: 'hide' | 'keep'; readonly fitsInMemory?: (bytes: number) => boolean } = {},
): MetadataJson => {
  const codec = bytes[0] ?? null
  const opened = openerOf(key)(bytes, fitsInMemory)
  const isHiding = secrets === 'hide' && mayHoldSecrets(key)
  return {
    codec,
    codecName: codec === null ? null : codecName(codec),
    bytes: bytes.length,
    body: opened.ok
      ? { ok: true, json: flexToJson(isHiding ? hideSecrets(opened.tree) : opened.tree) }
      : opened,
  }
}

const openerOf = (key: string): Open => {
  if (key === 'rule_book') return openBilrost(ruleBookMessage)
  return key === 'schema_registry' || !mayHoldSecrets(key) ? openFlexbuffers : openAny
}
