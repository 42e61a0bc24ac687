import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { pageProblems } from '../src/index.ts'

const check = defineCheck({
  id: 'sample/lights-on',
  should: 'the lights are on',
  severity: 'low',
  facts: { ident: facts.ident },
  messages: { dark: { summary: 'It is dark' } },
  run: () => {},
})
const plugin = definePlugin('sample', [check])

const prose = [
  '# sample/lights-on',
  '## What it checks\n\nWhether they are on.',
  '## Why it matters\n\nOne stumbles.',
  '## What to do\n\n### dark\n\nPress `the ${switch}`.\n\n```\n## not a heading\n```',
  '## When to disable it\n\nAt night.',
].join('\n\n')

let folder = ''
const write = (path: string, text: string) => {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pages-'))
  mkdirSync(join(folder, 'checks'))
})
afterEach(() => rmSync(folder, { recursive: true }))

describe('pages', () => {
  it('need only a title and hand-written text', () => {
    write('checks/lights-on/lights-on.md', `${prose}\n`)
    expect(pageProblems(plugin, folder)).toEqual([])
  })

  it.each([
    ['', 'the first line must be "# sample/lights-on"'],
    ['# sample/lights-off', 'the first line must be "# sample/lights-on"'],
    [
      '<!-- generated: header -->\n\n# sample/lights-on\n\n<!-- /generated -->',
      'replace the generated header with "# sample/lights-on"',
    ],
  ])('must not start with %j', (start, problem) => {
    write('checks/lights-on/lights-on.md', prose.replace('# sample/lights-on', start))
    expect(pageProblems(plugin, folder)).toEqual([`checks/lights-on/lights-on.md: ${problem}`])
  })

  it('report missing pages and folders without a check', () => {
    write('checks/lamp/lamp.md', prose)
    expect(pageProblems(plugin, folder)).toEqual([
      'sample/lights-on has no page checks/lights-on/lights-on.md',
      'checks/lamp does not belong to a check of the plugin',
    ])
  })

  it('must have every heading', () => {
    write('checks/lights-on/lights-on.md', prose.replace('## Why it matters', '## Why'))
    expect(pageProblems(plugin, folder)).toEqual([
      'checks/lights-on/lights-on.md: the heading "## Why it matters" is missing',
    ])
  })

  it('must explain every message, and no section may be empty', () => {
    const page = prose.replace('### dark', '### dim').replace('One stumbles.', '')
    write('checks/lights-on/lights-on.md', page)
    expect(pageProblems(plugin, folder)).toEqual([
      'checks/lights-on/lights-on.md: the message dark has no "### dark" under "What to do"',
      'checks/lights-on/lights-on.md: "### dim" is not a message of the check',
      'checks/lights-on/lights-on.md: the section "Why it matters" is empty',
    ])
  })

  it('keep the order of headings', () => {
    const [title, first, ...rest] = prose.split(/\n\n(?=## [A-Z])/)
    write('checks/lights-on/lights-on.md', [title, ...rest, first].join('\n\n'))
    expect(pageProblems(plugin, folder)).toEqual([
      'checks/lights-on/lights-on.md: the headings must be in this order: What it checks, Why it matters, What to do',
    ])
  })
})
