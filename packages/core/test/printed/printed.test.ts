import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { maskText } from '../../src/secrets/mask-text.ts'

const recorded = 'Zq8xV2mKp4R7Lw'

/** How Go and Rust print the first bytes of the secret. */
const asBytes = /90,? 113|0x5a, 0x71/

const readTexts = (language: string, kind: string) =>
  readFileSync(`${import.meta.dirname}/recorded/${language}.txt`, 'utf8')
    .split(/^--- /m)
    .filter((part) => part.startsWith(kind))
    .map((part) => part.slice(kind.length).trim())

describe.each(['typescript', 'python', 'go', 'java', 'rust'])('what %s prints', (language) => {
  it.each(readTexts(language, 'secret'))('loses its secret: %j', (text) => {
    expect(text.includes(recorded) || asBytes.test(text)).toBe(true)
    for (const secret of [recorded, 'tangerine42', 'tangerine']) {
      const masked = maskText(text.replaceAll(recorded, secret))
      expect(masked).not.toContain(secret.slice(0, 4))
      expect(masked).not.toContain(secret.slice(-4))
      expect(masked).not.toMatch(asBytes)
      // The mask leaves more than itself.
      expect(masked).not.toBe('***')
      expect(maskText(masked)).toBe(masked)
    }
  })

  it.each(readTexts(language, 'harmless'))('stays as it is: %j', (text) => {
    expect(maskText(text)).toBe(text)
  })
})
