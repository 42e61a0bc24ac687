import { resolveSettings } from '@restate-preflight/config'
import { expect, it } from 'vitest'
import { connect } from '../src/connect/connection.ts'

it.each([
  [2, 'c1, c2'],
  [5, 'c1, c2, c3, c4, c5'],
  [7, 'c1, c2, c3, c4, c5, and 2 more'],
])('if none of %i clusters is selected, the error names them', async (count, names) => {
  const clusters = Object.fromEntries(
    Array.from({ length: count }, (_, index) => [`c${index + 1}`, { addresses: ['http://n1:5122'] }]),
  )
  const settings = resolveSettings({
    flags: {},
    env: {},
    config: { config: { clusters }, file: null, directory: '/etc/acme', origin: 'none', source: null },
  })
  await expect(connect(settings)).rejects.toThrow(
    `The configuration has several clusters, and none is selected: ${names}.`,
  )
})
