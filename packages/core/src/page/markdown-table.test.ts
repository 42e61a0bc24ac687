import { describe, expect, it } from 'vitest'
import { markdownTable } from './markdown-table.ts'

describe('a Markdown table', () => {
  it('is aligned, and keeps bars inside cells', () => {
    expect(markdownTable(['a', 'long'], [['x|y', '1']])).toBe(
      ['| a    | long |', '| ---- | ---- |', '| x\\|y | 1    |'].join('\n'),
    )
  })
})
