import { expect, it } from 'vitest'
import { bodyVersionOf } from './content.ts'

it.for([
  [{ version: 7 }, 7],
  [{ version: '7' }, null],
  [null, null],
] as const)('the plain value %j has the version %s', ([value, version]) => {
  expect(bodyVersionOf({ kind: 'plain', value })).toBe(version)
})
