import { releases } from '@restate-preflight/core/helpers'
import { serverVersions } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'

it('marks the versions of Restate that the tests run', () => {
  const marked = releases.filter(({ isTested }) => isTested).map(({ version }) => version)
  expect(marked.toReversed()).toEqual(serverVersions)
})
