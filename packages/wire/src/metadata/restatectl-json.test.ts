import { expect, it } from 'vitest'
import { encodeFlexbuffers, envelop } from '../../test/flex-encoder.ts'
import { stored } from '../../test/stored.ts'
import { toRestatectlJson } from './restatectl-json.ts'

it('prints 64-bit numbers exactly, and keeps digits in a text as text', () => {
  const bytes = stored({ end: 18446744073709551615n, name: '18446744073709551615' })
  expect(toRestatectlJson(bytes)).toBe(
    '{\n  "end": 18446744073709551615,\n  "name": "18446744073709551615"\n}',
  )
})

it.each([
  ['damaged bytes', Uint8Array.of(2, 9)],
  ['a blob', envelop(encodeFlexbuffers(new Map([['id', Uint8Array.of(1)]])))],
  ['an infinite number', stored({ factor: Infinity })],
])('prints nothing of a value with %s', (_, bytes) => {
  expect(toRestatectlJson(bytes)).toBeNull()
})
