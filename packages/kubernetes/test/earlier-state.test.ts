import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parseState } from '../src/guard/state.ts'

it('the guard keeps the approvals and the waiting pods that c7e92b09 has stored', () => {
  const file = new URL('../../../e2e/fixtures/releases/c7e92b09/guard-configmap.json', import.meta.url)
  const { data } = JSON.parse(readFileSync(file, 'utf8')) as { data: { 'state.json': string } }
  const { version: _, ...stored } = JSON.parse(data['state.json']) as Record<string, unknown>
  expect(parseState(data['state.json'], 'restate-guard')).toMatchObject(stored)
})
