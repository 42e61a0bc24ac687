import { describe, expect, it } from 'vitest'
import { json } from './json.ts'
import { printable } from './printable.ts'

describe('printable', () => {
  it.each([
    ['n1\u001b[31mRED', 'n1 [31mRED'],
    ['n1\n::error::X', 'n1 : :error::X'],
    ['::ADD-MASK::x', ': :ADD-MASK::x'],
    ['a##[error]b ###vso[task.complete]', 'a# #[error]b ## #vso[task.complete]'],
  ])('defuses %j', (text, expected) => {
    expect(printable({ names: [text] })).toEqual({ names: [expected] })
  })

  it.each(['http://[::1]:5122', 'at ::ffff:10.0.0.1', 'restate_core::network::error', '## Title'])(
    'keeps %s',
    (text) => {
      expect(printable(text)).toBe(text)
    },
  )
})

describe('json', () => {
  it('keeps the value, but contains no command for a pipeline', () => {
    const text = json({ name: 'a##[error]b' })
    expect(text).not.toContain('##[')
    expect(JSON.parse(text)).toEqual({ name: 'a##[error]b' })
  })
})
