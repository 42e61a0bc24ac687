import { expect, it } from 'vitest'
import { clipped } from './clipped.ts'

it.each([
  ['Run `resume 1`', 'Run `resume 1`'],
  ['Run `resume 1` and wait', 'Run `resume 1`…'],
  ['Run `resume 1 --deployment latest`', 'Run …'],
  ['A single ` in a long text', 'A single ` in …'],
])('clips %j', (text, expected) => {
  expect(clipped(text, 14)).toBe(expected)
})
