import { serverVersions } from '@restate-preflight/local-cluster'
import { describe, expect, it } from 'vitest'
import { shape } from '../src/metadata/cursor.ts'
import { samples } from './every-field.ts'
import { asStored, recordedFields, rowsOf } from './field-treatments.ts'
import { flex } from './stored.ts'

describe.each(samples)('every field of $key', (sample) => {
  it('is known', () => {
    expect(shape(flex(asStored(sample.value)), sample.read)).toMatchObject({ ok: true, unknownFields: [] })
  })

  it.each(serverVersions)('that %s writes is included in this test', async (version) => {
    const known = new Set(rowsOf(sample).map(({ field }) => field))
    const seen = (await recordedFields(version)).get(sample.key) ?? new Set()
    expect([...seen].filter((field) => !known.has(field))).toEqual([])
  })

  it('is required or optional as before', async () => {
    const required = rowsOf(sample).flatMap(({ field, isRequired }) => (isRequired ? [`${field}\n`] : []))
    await expect(required.join('')).toMatchFileSnapshot(`required-fields/${sample.key}.txt`)
  })

  it('is decoded', () => {
    expect(rowsOf(sample).filter(({ treatment }) => treatment === 'not read')).toEqual([])
  })
})
