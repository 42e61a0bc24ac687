import { XMLParser, XMLValidator } from 'fast-xml-parser'
import { parse } from 'junit2json'
import { describe, expect, it } from 'vitest'
import { ciFormats, type CiResult } from '../src/ci.ts'

const failed: CiResult = {
  command: 'verify',
  result: 'failed',
  headline: 'Cart does worse',
  details: ['After 14 s.'],
  cases: [
    { service: 'Cart', handler: 'view', result: 'passed', message: '0 of 30 fail' },
    { service: 'Cart', handler: 'add', result: 'failed', message: '<b>|@all\n::error::100%' },
    { service: 'Cart', handler: 'expire', result: 'skipped', message: 'no calls' },
  ],
  nextSteps: [{ text: 'Register it:', command: 'restate deployments register <URL>' }],
  startedAt: '2026-01-01T00:00:00.000Z',
  durationMs: 14_000,
}

describe('the CI formats of a command without checks', () => {
  it.each([
    ['passed', [], { tests: 1, failures: 0, errors: 0 }],
    ['inconclusive', [], { tests: 1, failures: 0, errors: 1 }],
    ['failed', failed.cases, { tests: 4, failures: 2, errors: 0 }],
  ] as const)('count a run that is %s as a JUnit case', async (result, cases, totals) => {
    const xml = ciFormats.junit({ ...failed, result, cases })
    expect(XMLValidator.validate(xml)).toBe(true)
    expect(await parse(xml)).toMatchObject(totals)
  })

  it('have the reason of a failed handler as text, which GitLab shows', () => {
    const cases = [
      { service: 'Cart', handler: 'add', result: 'failed', message: '9 of 30 fail with <b>' },
      { service: 'Cart', handler: 'view', result: 'passed', message: '0 of 30 fail' },
    ] as const
    expect(new XMLParser().parse(ciFormats.junit({ ...failed, cases }))).toHaveProperty(
      'testsuites.testsuite.testcase',
      [expect.anything(), { failure: '9 of 30 fail with <b>' }, { 'system-out': '0 of 30 fail' }],
    )
  })

  it('list failures first in Markdown, and keep texts from being markup', () => {
    expect(ciFormats.markdown(failed)).toMatchInlineSnapshot(`
      "## ✗ Cart does worse

      After 14 s.

      |  | handler | result |
      | --- | --- | --- |
      | ✗ | Cart/add | \`<b>\\|@all\` : :error::100% |
      | ✓ | Cart/view | 0 of 30 fail |
      | – | Cart/expire | no calls |

      1. Register it: \`restate deployments register <URL>\`
      "
    `)
  })

  it.each([true, false])(
    'leave a long sequence out of an annotation as a whole (optional: %s)',
    (optional) => {
      const move = ['pause', 'move', 'resume'].map((text) => ({ text, command: 'x'.repeat(400), optional }))
      const [annotation] = ciFormats
        .github({ ...failed, nextSteps: [...failed.nextSteps, ...move] })
        .split('\n')
      expect(annotation).toContain(`Left out: ${optional ? 3 : 4} steps`)
      expect(annotation).not.toContain('pause')
    },
  )

  it('annotate the result and each failure on GitHub', () => {
    expect(ciFormats.github(failed)).toMatchInlineSnapshot(`
      "::error title=restate-preflight verify::Cart does worse%0AAfter 14 s.%0ARegister it:%0Arestate deployments register <URL>
      ::error title=Cart/add::<b>|@all : :error::100%25
      "
    `)
  })
})
