import { readFile } from 'node:fs/promises'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { checkPage, nearestHint, noSuchCheck } from '../src/help/check-page.ts'

const check = (id: string) =>
  defineCheck({ id, should: 'it holds', facts: { ident: facts.ident }, run: () => {} })
const plugins = [
  definePlugin('one', [check('one/told'), check('one/untold')], {
    page: async (id) => (id === 'one/told' ? `# ${id}\n\n<!-- A note. -->\n\nText.\n` : undefined),
  }),
  definePlugin('two', [check('two/silent')]),
]

describe('the page of a check', () => {
  it('is printed with a header and without comments', async () => {
    expect(await checkPage(plugins, 'one/told')).toMatch(
      /^# one\/told\n\nIt holds\.\n\n(?:\|.*\n)+\nOptions: none\.\n\nText\.\n$/,
    )
  })

  it('names its file if that is missing', async () => {
    const plugin = definePlugin('one', [check('one/new')], {
      page: () => readFile('/nowhere/new.md', 'utf8'),
    })
    expect(await checkPage([plugin], 'one/new')).toMatch(/^# one\/new\n[^]*is missing: `\/nowhere\/new\.md`/)
  })

  it.each(Object.entries(builtinPlugins))(
    'has a header and a text for each check of %s',
    async (_name, load) => {
      const plugin = await load()
      for (const { id, severity } of plugin.checks) {
        expect(await checkPage([plugin], id)).toMatch(
          new RegExp(`^# ${id}\n[^#]*\\| severity +\\| ${severity} [^]*\n## What it checks\n`),
        )
      }
    },
  )

  it('has the sentence and the properties if no text was written', async () => {
    expect(await checkPage(plugins, 'one/untold')).toMatch(
      /^# one\/untold\n\nIt holds\.\n[^]*severity +\| medium/,
    )
    expect(await checkPage(plugins, 'two/silent')).toMatch(/^# two\/silent\n\nIt holds\./)
  })

  it('is null for an unknown check', async () => {
    expect(await checkPage(plugins, 'one/tolt')).toBeNull()
    expect(await checkPage(plugins, 'toString')).toBeNull()
    expect(noSuchCheck('one/tolt', ['one/told'])).toMatchObject({
      code: 'RP1002',
      message: 'There is no check "one/tolt". Did you mean "one/told"?',
    })
  })
})

describe('the nearest word', () => {
  it.each([
    ['RP4010', ['RP4001', 'RP4011'], ' Did you mean "RP4001"?'],
    ['node-alive', ['health/node-alive'], ' Did you mean "health/node-alive"?'],
    ['something else', ['RP4001'], ''],
  ])('to %s of %j is%s', (word, known, hint) => {
    expect(nearestHint(word, known)).toBe(hint)
  })
})
