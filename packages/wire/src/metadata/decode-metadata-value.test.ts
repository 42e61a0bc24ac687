import { describe, expect, it } from 'vitest'
import { encodeBilrost } from '../../test/bilrost-encoder.ts'
import { partitionTable, stored } from '../../test/stored.ts'
import { decodeMetadataValue } from './decode-metadata-value.ts'

const bytesOf = (codec: number, content: string | Uint8Array): Uint8Array =>
  new Uint8Array(Buffer.concat([Buffer.from([codec]), Buffer.from(content)]))

describe('decodeMetadataValue', () => {
  it('returns everything that is stored', () => {
    const content = decodeMetadataValue(
      'partition_table',
      stored({
        ...partitionTable,
        weather: 'fair',
        partitions: [[0, { key_range: { start: 0, end: 1n << 60n }, mood: 1 }]],
      }),
    )
    expect(content).toMatchObject({ codec: 2, codecName: 'flexbuffers' })
    expect(content.body).toEqual({
      ok: true,
      json: {
        version: 1,
        num_partitions: 2,
        partitions: [[0, { key_range: { start: 0, end: '1152921504606846976' }, mood: 1 }]],
        replication: { limit: 2 },
        weather: 'fair',
      },
    })
  })

  it('returns a value that does not match its key', () => {
    const { body } = decodeMetadataValue('pp_epoch_7', stored({ version: -1 }))
    expect(body).toEqual({ ok: true, json: { version: -1 } })
  })

  it.each([
    ['JSON', bytesOf(5, '{"a":[1,18446744073709551615]}'), 'json', { a: [1, '18446744073709551615'] }],
    ['flexbuffers', stored({ a: 1 }), 'flexbuffers', { a: 1 }],
    ['bilrost', bytesOf(6, encodeBilrost([[4, { varint: 9n }]])), 'bilrost', { 'tag 4': 9 }],
    // Bytes can contain anything, so they are hidden like a credential.
    ['raw bytes', bytesOf(3, Uint8Array.of(2, 0, 0, 0, 65, 66)), 'lengthPrefixedRaw', '***'],
  ])('decodes an unknown key: %s', (_codec, bytes, codecName, json) => {
    expect(decodeMetadataValue('pp_epoch_x', bytes)).toMatchObject({
      codecName,
      body: { ok: true, json },
    })
  })

  it.each([
    ['nothing', new Uint8Array(), null, 'the value is empty'],
    ['protobuf', bytesOf(1, 'x'), 'protobuf', 'unsupported codec 1 (protobuf)'],
    ['custom', bytesOf(7, 'x'), 'custom', 'unsupported codec 7 (custom)'],
    ['a retired codec', bytesOf(4, 'x'), null, 'there is no codec 4'],
    ['broken JSON', bytesOf(5, '{'), 'json', 'expected JSON'],
    ['JSON that is not UTF-8', bytesOf(5, Uint8Array.of(0xff)), 'json', 'text is not UTF-8'],
    [
      'truncated raw bytes',
      bytesOf(3, Uint8Array.of(9, 0, 0, 0, 1)),
      'lengthPrefixedRaw',
      'announces 9 bytes, but 1 follow',
    ],
  ])('reports why it cannot decode %s', (_what, bytes, codecName, reason) => {
    expect(decodeMetadataValue('a_key_of_others', bytes)).toMatchObject({
      codecName,
      body: { ok: false, failure: { reason } },
    })
  })

  it('refuses another codec for a known key', () => {
    expect(decodeMetadataValue('rule_book', stored({ version: 1 })).body).toMatchObject({
      ok: false,
      failure: { offset: 0, reason: 'the codec is 2 (flexbuffers) instead of 6 (bilrost)' },
    })
  })
})
