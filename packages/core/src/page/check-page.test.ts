import { describe, expect, it } from 'vitest'
import { defineCheck } from '../checks/check.ts'
import { facts } from '../facts/facts.ts'
import { composeCheckPage } from './check-page.ts'

const check = defineCheck({
  id: 'sample/lights-on',
  should: 'the lights are on',
  severity: 'low',
  facts: { ident: facts.ident },
  messages: { dark: { summary: 'It is dark' } },
  options: { lamps: { type: 'integer', default: 1, minimum: 1, maximum: 9, summary: 'how many lamps' } },
  run: () => {},
})
const prose = '## What it checks\n\nWhether they are on.\n'

describe('the page of a check', () => {
  it.each([
    ['its ID as title', '# sample/lights-on\n\n'],
    ['another title', '# Lights\r\n\r\n'],
    ['no title', ''],
  ])('has one current header if the text starts with %s', (_what, start) => {
    expect(composeCheckPage(check, `${start}${prose}`)).toBe(`# sample/lights-on

The lights are on.

| property            | value              |
| ------------------- | ------------------ |
| severity            | low                |
| checked per         | cluster            |
| re-checked          | after 2 s          |
| waits for settling  | no                 |
| before provisioning | skipped            |
| required            | yes                |
| tags                | none               |
| cost                | no additional RPCs |

Options:

| option  | type            | default | meaning        |
| ------- | --------------- | ------- | -------------- |
| \`lamps\` | integer, 1 to 9 | 1       | how many lamps |

Messages:

- \`dark\`: It is dark

${prose}`)
  })

  it('omits missing messages and missing descriptions of options', () => {
    const plain = defineCheck({
      id: 'sample/lights-on',
      should: 'the lights are on',
      facts: { ident: facts.ident },
      options: { lamps: 1 },
      run: () => {},
    })
    expect(composeCheckPage(plain, 'Prose.')).toMatch(/\n\| `lamps` \| number \| 1 {7}\| {9}\|\n\nProse\.$/)
  })

  it.each([
    ['with `--since FILE`', { phase: 'compared' }],
    ['if you select it', { onRequest: true }],
    ['in the profile `audit`, or if you select it', { facts: { metrics: facts.metrics } }],
  ] as const)('shows that a check runs only %s', (condition, settings) => {
    expect(composeCheckPage({ ...check, ...settings }, prose)).toMatch(
      new RegExp(`^\\| runs +\\| only ${condition} +\\|$`, 'm'),
    )
  })
})
