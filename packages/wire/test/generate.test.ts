import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { checksumFile, computeChecksum } from './checksum.ts'

it('the generated code matches proto/', () => {
  expect(computeChecksum(), 'Run `npm run generate -w @restate-preflight/wire`').toBe(
    readFileSync(checksumFile, 'utf8'),
  )
})
