import { expect, it } from 'vitest'
import { hasExternalMetadataStore } from './metadata-store.ts'

it.for([
  [[['worker'], ['admin']], false, true],
  [[['worker'], ['metadata-server']], false, false],
  [[['worker'], ['metadata-server']], true, true],
  [[['worker'], []], false, false],
  [[], false, false],
] as const)(
  'with the roles %j and hasMovedOut %s, the store is external: %s',
  ([all, hasMovedOut, expected]) => {
    expect(hasExternalMetadataStore({ nodes: all.map((roles) => ({ roles })), hasMovedOut })).toBe(expected)
  },
)
