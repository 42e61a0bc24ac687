import { describe, expect, it } from 'vitest'
import { manualHtml, manualPretty } from '../src/manual/index.ts'

const shown = (...lines: readonly string[]): readonly string[] =>
  manualPretty(lines.join('\n'), { width: 60 }).trimEnd().split('\n')

const long = 'The time after which a node that does not answer counts as hanging.'

describe('a page in a terminal', () => {
  it('wraps text, but not code', () => {
    expect(shown('<!-- generated -->', '# Title', `3. ${long}`, '   - inner', '```', long, '```')).toEqual([
      '# Title',
      '',
      '3. The time after which a node that does not answer counts',
      '   as hanging.',
      '   • inner',
      '',
      `    ${long}`,
    ])
  })

  it('keeps placeholders and the addresses of other sites', () => {
    expect(shown('**Pass** <URL>: [a](a.md),', '[`b`](https://b.example) &amp; c')).toEqual([
      'Pass <URL>: a, `b` (https://b.example) & c',
    ])
  })

  it('wraps the last column of a table', () => {
    expect(shown('| key | meaning |', '|-|-|', `| \`a\\|b\` | ${long} |`)).toEqual([
      'KEY    MEANING',
      '`a|b`  The time after which a node that does not answer',
      '       counts as hanging.',
    ])
  })

  it('shows each row of a wide table as a paragraph', () => {
    expect(
      shown('| key | meaning | default |', '|-|-|-|', `| a | ${long} | 5s |`, '| b | Short. | |'),
    ).toEqual([
      'a',
      '  meaning: The time after which a node that does not',
      '    answer counts as hanging.',
      '  default: 5s',
      '',
      'b',
      '  meaning: Short.',
    ])
  })
})

it('a page in a browser has no markup of its own, and no links to files', () => {
  expect(manualHtml('<b> [a](a.md) [b](https://b.example)').markup).toBe(
    '<p>&lt;b&gt; a <a href="https://b.example">b</a></p>\n',
  )
})
