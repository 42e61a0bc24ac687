import { expect, it } from 'vitest'
import { parseByteSize } from './byte-size.ts'

it.each([
  ['500GB', 500e9],
  ['1.8 TB', 1.8e12],
  ['2GiB', 2 * 1_024 ** 3],
  ['32.0 MiB', 32 * 1_024 ** 2],
  ['100 b', 100],
  ['500Gi', 500 * 1_024 ** 3],
  ['500G', 500e9],
  ['1.5 ti', 1.5 * 1_024 ** 4],
  ['100 bytes', 100],
  ['5iB', null],
  [42, 42],
  ['0GB', null],
  ['500', null],
  ['GB', null],
  ['-1GB', null],
  [1.5, null],
])('the size %j has %j bytes', (text, bytes) => {
  expect(parseByteSize(text)).toBe(bytes)
})
