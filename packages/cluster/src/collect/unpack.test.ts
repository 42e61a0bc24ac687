import { constants, zstdCompressSync } from 'node:zlib'
import { decodeMetadataValue } from '@restate-preflight/wire'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { contentOf } from '../metadata/content.ts'
import { unpack } from './unpack.ts'

/** Version 2 as Restate 1.8.1 has stored it: two deployments with the header `Bearer hunter2-token`. */
const recorded = Buffer.from(
  'CCi1L/0AWE0IAMQOBAIF4AIWARQA7uL3mvXEtdAABLu2zefhuorQeNcABQUdBRdodHRwOi8vMTI3LjAuMC4xOjQ0ODM1LwQB' +
    'BAMJJwUlDWF1dGhvcml6YXRpb24WCRRCZWFyZXIgaHVudGVyMi10b2tlbgUEAAoEDgUdcmVzdGF0ZS1zZGstdHlwZXNjcmlw' +
    'dC8xLjE3LjIE/cW80KwzCUkBQUYFAUEFPQFhOgUBYQkbBQABFwUVCRMBC2FwcGxpYwUEanNvbgUYBRYFFAUSCRAvanNvbhAB' +
    'BAEWARQA5K2d6KiE7KaUzJKCEjEyMzGm2UJGBQFCDAEKAACQBi4OMBFQoGcCkM+5GYuPLUuLL3nX0wk=',
  'base64',
)

const read = (bytes: Uint8Array, version?: number) => contentOf('schema_registry', bytes, version, 'keep')
const readFrameOnly = (bytes: Uint8Array) => decodeMetadataValue('schema_registry', bytes).body
const pack = (content: Uint8Array, params: Record<number, boolean> = {}): Buffer =>
  Buffer.concat([Buffer.of(8), zstdCompressSync(content, { params })])

/** Version 2 and a repeated unknown field. The long ones have several blocks, and the frames have each form of header. */
const registries = fc.oneof(
  fc.constant(recorded),
  fc
    .tuple(
      fc.uint8Array({ maxLength: 120, size: 'max' }),
      fc.constantFrom(0, 1, 20, 3_000),
      fc.boolean(),
      fc.boolean(),
    )
    .map(([data, count, hasChecksum, hasSize]) => {
      const fields = Array<Buffer>(count).fill(Buffer.of(1, data.length, ...data))
      return pack(Buffer.concat([Buffer.of(4, 2, 25, 0), ...fields]), {
        [constants.ZSTD_c_checksumFlag]: hasChecksum,
        [constants.ZSTD_c_contentSizeFlag]: hasSize,
      })
    }),
)

it('reads the outline of a real registry, and nothing else', () => {
  expect(read(recorded, 7)).toMatchObject({
    version: 7,
    bodyVersion: 2,
    bytes: 275,
    codecName: 'zstdBilrost',
    failure: null,
    object: null,
  })
  expect(decodeMetadataValue('schema_registry', recorded, { unpack }).body).toEqual({
    ok: true,
    json: {
      version: 2,
      deployments_v2: [
        ['44835', 'A'],
        ['41231', 'B'],
      ].map(([port, name]) => ({
        id: expect.stringMatching(/^dp_1\w{22}$/) as string,
        ty: { Http: { address: `http://127.0.0.1:${port}/` } },
        services: [{ name, revision: 1, handlers: [{ name: 'a' }] }],
      })),
      subscriptions: [],
    },
  })
})

it('reads the same IDs, addresses and revisions that Restate 1.8.1 had in flexbuffers before it compressed them', () => {
  const compressed = Buffer.from(
    'CCi1L/0AWCUOAPQYBAYF7QMWARQAn7SklJSBvtAABICt96DZzNDp9ocBBQk3BTVhcm46YXdzOmxhbWJkYTpldS1jZW50cmFsLTE6' +
      'MTIzNDU2Nzg5MDEyOmZ1bmN0aW9uOmY6MQkEAAoEEAUdcmVzdGF0ZS1zZGstdHlwZXNjcmlwdC8xLjE4LjQEqaTE364zCYcAAUGD' +
      'AAUBQQV6AXk6BQF5CRsFAAEXBRUJEwELYXBwbGljYXRpb24FBGpzb24FGAUWBRQFEgkQL2pzb24BeDoFAXgQAQQBFgEUANjc95XP' +
      'uavnmvjwosu0BR0FF2h0dHA6Ly8xMjcuMC4wLjE6MjM2MjEvBAEEAw3dzhACBAEBQkQFAUIFPQF6OgUBegV9kaS9l7nxjd2zvO+k' +
      'pWUFBgUBawUBdAUKBQgFBgUBQgUBegU3CWNsaWVudC5pZAcIZ3JvdXAuaWQbc3ViXzExS1ZzaVBkMk54Rlh6bTBNV1FCUDlMBS0B' +
      'ayoFAWsFHhFib290c3RyYXAuc2VydmVycwsxBP6kxN+uMwQBEgAC7NoxUUT2PAmi6EVgCASYpfYMGa1kYRoZwBwMDBLWQz2ThYFG' +
      'dkgEwvEen7G86+kE',
    'base64',
  )
  const service = (name: string, revision: number, ...handlers: readonly string[]) => ({
    name,
    revision,
    handlers: handlers.map((handler) => ({ name: handler })),
  })
  expect(decodeMetadataValue('schema_registry', compressed, { unpack, secrets: 'keep' }).body).toEqual({
    ok: true,
    json: {
      version: 6,
      deployments_v2: [
        {
          id: 'dp_100aCCg15OM2MBQLBp17Mw9',
          ty: { Lambda: { arn: 'arn:aws:lambda:eu-central-1:123456789012:function:f:1' } },
          services: [service('A', 1, 'y', 'x')],
        },
        {
          id: 'dp_12phFp8oMW35sJPK9vLY5mF',
          ty: { Http: { address: 'http://127.0.0.1:23621/' } },
          services: [service('A', 2, 'x', 'y'), service('B', 1, 'z')],
        },
      ],
      subscriptions: [['sub_11KVsiPd2NxFXzm0MWQBP9L', {}]],
    },
  })
})

it('accepts the codec only for the registry', () => {
  expect(contentOf('nodes_config', recorded, 2).failure?.reason).toContain('instead of 2')
})

it('accepts every complete frame, also without Zstandard', async () => {
  await fc.assert(
    fc.property(registries, (bytes) => {
      expect(read(bytes)).toMatchObject({ version: 2, failure: null })
      expect(readFrameOnly(bytes)).toMatchObject({ notUnpacked: 'unsupported' })
    }),
  )
})

it('calls every frame damaged that is cut off, also without Zstandard', async () => {
  await fc.assert(
    fc.property(registries, fc.nat(), (bytes, place) => {
      const cut = bytes.subarray(0, -1 - (place % (bytes.length - 1)))
      const failure = { offset: cut.length, path: '$', reason: 'the Zstandard frame is cut off' }
      expect(read(cut).failure).toEqual(failure)
      expect(readFrameOnly(cut)).toEqual({ ok: false, failure })
    }),
  )
})

it('returns a version or a failure for a frame with changed bytes, and never its content', async () => {
  const edits = fc.array(fc.tuple(fc.integer({ min: 1, max: recorded.length - 1 }), fc.nat(255)), {
    minLength: 1,
  })
  await fc.assert(
    fc.property(edits, (changes) => {
      const bytes = Buffer.from(recorded)
      for (const [at, byte] of changes) bytes[at] = byte
      const content = read(bytes)
      expect(content.failure === null).toBe(content.version !== null)
      expect(JSON.stringify(content)).not.toMatch(/hunter|token/)
    }),
    { numRuns: 2_000 },
  )
})

it.for([
  ['not a Zstandard frame', Buffer.from('\bsome text')],
  ['data follows the Zstandard frame', Buffer.concat([recorded, Buffer.of(0)])],
  ['invalid type of a Zstandard block', Buffer.from(recorded).fill(7, 7, 8)],
  ['cannot be unpacked', Buffer.from(recorded).fill(255, 10)],
  ['9 bytes do not fit', pack(Buffer.of(4, 2, 5, 9, 1))],
] as const)('reports damage: %s', ([reason, bytes]) => {
  expect(read(bytes).failure?.reason).toContain(reason)
})

it('takes the version of the entry if the content exceeds the limit', () => {
  // Each block repeats one byte for 128 KiB, so these make 1 GiB.
  const blocks = Buffer.from(`${'02001000'.repeat(8_191)}03001000`, 'hex')
  expect(read(Buffer.concat([recorded.subarray(0, 7), blocks]), 7)).toMatchObject({
    version: 7,
    failure: null,
    notUnpacked: 'too-large',
  })
})
