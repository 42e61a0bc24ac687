import { expect, it } from 'vitest'
import { readsScript } from '../src/commands/verify/smoke-command.ts'

it.each([
  ['sh', true],
  ['/bin/bash -e', true],
  ['bash --norc -euo pipefail', true],
  ['sh -s staging', true],
  ['sh -ec true', false],
  ['bash -o pipefail smoke.sh -s', false],
  ['./smoke.sh', false],
])('%s reads its script from the input: %s', (line, reads) => {
  expect(readsScript(line.split(' '))).toBe(reads)
})
