import { describe, expect, it } from 'vitest'
import { fingerprintHash } from './fingerprint-hash.ts'

describe('fingerprintHash', () => {
  // The hashes of the empty text and of "a" are published with the algorithm.
  it.each([
    ['', 'cbf29ce484'],
    ['a', 'af63dc4c86'],
  ])('of %j is %s', (text, hash) => {
    expect(fingerprintHash(text)).toBe(hash)
  })

  it('encodes texts beyond ASCII as UTF-8', () => {
    expect(fingerprintHash('ü')).not.toBe(fingerprintHash('u'))
  })
})
