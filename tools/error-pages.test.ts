import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { errorPageProblems } from './error-pages.ts'

const reference = fileURLToPath(new URL('../docs/reference', import.meta.url))
const checks = new Set(
  [...readFileSync(join(reference, 'checks.md'), 'utf8').matchAll(/^\| \[([a-z-]+\/[a-z-]+)\]/gm)].map(
    ([, id = '']) => id,
  ),
)

let folder = ''
const change = (name: string, edit: (page: string) => string) => {
  const path = join(folder, 'errors', name)
  writeFileSync(path, edit(readFileSync(path, 'utf8')))
}
const found = () => errorPageProblems(join(folder, 'errors'), checks)

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'error-pages-'))
  cpSync(reference, folder, { recursive: true })
})
afterEach(() => rmSync(folder, { recursive: true }))

describe('the pages of error codes', () => {
  it('exist for every code and no other, and are complete', () => {
    expect(found()).toEqual([])
  })

  it('are reported if they are missing or unknown', () => {
    rmSync(join(folder, 'errors/RP2101.md'))
    writeFileSync(join(folder, 'errors/RP0000.md'), 'odd')
    expect(found()).toEqual(['RP2101 has no page RP2101.md', 'RP0000.md does not belong to an error code'])
  })

  it.each([
    ['the title is another code', '# RP2104', '# RP2101', ['the first line must be "# RP2104"']],
    [
      'a heading is missing',
      '## What to do',
      '## To do',
      ['the heading "## What to do" is missing', '"## To do" is not a valid heading for this page'],
    ],
    [
      'a check does not exist',
      '`health/node-alive`',
      '`health/node-alvie`',
      ['there is no check health/node-alvie'],
    ],
    [
      'a section is empty',
      /## How it appears\n\n[^#]*/,
      '## How it appears\n\n',
      ['the section "How it appears" is empty'],
    ],
  ] as const)('are refused if %s', (_title, what, by, problems) => {
    change('RP2104.md', (page) => page.replace(what, by))
    expect(found()).toEqual(problems.map((problem) => `RP2104.md: ${problem}`))
  })

  it('keep the order of headings', () => {
    change('RP2104.md', (page) =>
      page
        .replace('How it appears', '-')
        .replace('What to do', 'How it appears')
        .replace('## -', '## What to do'),
    )
    expect(found()).toEqual(['RP2104.md: the headings must be in this order: How it appears, What to do'])
  })
})
