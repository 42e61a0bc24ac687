import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exitCodes } from '@restate-preflight/engine'
import { defineCheck, facts, type Plugin } from '@restate-preflight/core'
import { afterAll, describe, expect, it } from 'vitest'
import { cliPage } from './cli-page.ts'
import { configPage } from './config-page.ts'
import { environmentPage } from './environment-page.ts'
import { exitCodesPage } from './exit-codes-page.ts'
import { factsPage } from './facts-page.ts'
import { faultMatrixPage, recordedFaults } from './fault-matrix-page.ts'
import { escaped } from './page.ts'
import { schemaPage } from './schema-page.ts'
import { untestedAdvice } from './untested-advice.ts'

const root = join(import.meta.dirname, '../..')
const folder = mkdtempSync(join(tmpdir(), 'reference-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** The cells of the row that starts with the given cell. */
const row = (page: string, first: string): readonly string[] | undefined =>
  page
    .split('\n')
    .map((line) => line.split(/(?<!\\)\|/).map((cell) => cell.trim()))
    .find((cells) => cells[1] === first)
    ?.slice(2, -1)

const loadPlugins = (): Promise<readonly Plugin[]> =>
  Promise.all(
    ['consistency', 'health', 'provisioning', 'services'].map(async (name) => {
      const module = (await import(join(root, 'plugins', name, 'src/index.ts'))) as {
        readonly default: Plugin
      }
      return module.default
    }),
  )

const written = (name: string, text: string): string => {
  const file = join(folder, name)
  writeFileSync(file, text)
  return file
}

describe('the fault matrix', () => {
  const check = defineCheck({
    id: 'acme/works',
    should: 'it works',
    facts: {},
    messages: { broken: { summary: 'It is broken' }, odd: { summary: 'It is odd' } },
    run: () => undefined,
  })

  it('has a row for each solved finding, and lists the others', async () => {
    const record = { fault: 'A disk is full', state: 'serving', check: 'acme/works', message: 'broken' }
    const records = [{ ...record, detectedAfterSeconds: 3, solvedBy: ['commands', 'operator'] }]
    mkdirSync(join(folder, 'faults'))
    written('faults/disks.json', JSON.stringify(records))
    const page = await faultMatrixPage(join(folder, 'faults'), [check], () => 'works.md')
    expect(row(page, 'A disk is full')).toEqual([
      'serving',
      '[acme/works](works.md) `broken`',
      '3 s',
      'commands and operator',
    ])
    expect(page).toContain('Not tested yet:\n\n- [acme/works](works.md) `odd`')
  })

  it('gives a reason for every finding that is not tested, and for no other', async () => {
    const existing = (await loadPlugins())
      .flatMap(({ checks }) => checks)
      .flatMap(({ id, messages }) => Object.keys(messages).map((message) => `${id} ${message}`))
    const tested = recordedFaults(join(root, 'e2e/recorded/faults')).map(
      ({ check: id, message }) => `${id} ${message}`,
    )
    const explained = untestedAdvice.flatMap(({ findings }) => findings)
    expect(explained.toSorted()).toEqual(existing.filter((finding) => !tested.includes(finding)).toSorted())
  })
})

describe('the page of the configuration', () => {
  it('has the words of the validation, the default settings and the doc comments', async () => {
    const page = await configPage(join(root, 'packages/core/src/settings/config.ts'), await loadPlugins())
    expect(row(page, '`failOn`')).toEqual([
      'low, medium, high, critical or never',
      '`high`',
      'Lowest severity that fails the gate.',
    ])
    expect(row(page, '`addresses`')).toEqual([
      'a list; each is a string',
      'Fabric addresses of one or more nodes. The other nodes are discovered. Required unless `namespace` or `adminUrl` is set.',
    ])
    expect(row(page, '`concurrency`')?.[0]).toBe('a whole number from 1 to 1000')
    expect(row(page, '`plugins`')?.[0]).toBe('a list; each is a string, or a plugin')
    expect(row(page, '`tls.ca`')?.[0]).toBe('a string')
    expect(row(page, '`audit`')?.[1]).toMatch(/^\d+ RPCs, [\d.]+ MB$/)
  })

  it('requires a doc comment for every key', async () => {
    const file = written('config.ts', 'export interface ConfigFile { readonly failOn?: string }')
    await expect(async () => configPage(file, [])).rejects.toThrow('no doc comment of ConfigFile.failOn')
  })
})

describe('the page of the environment', () => {
  it('has the variables of all settings, with the description of the flag', async () => {
    const page = await environmentPage(root, everyFlag)
    expect(row(page, '`RESTATE_PREFLIGHT_FAIL_ON`')).toEqual(['`--fail-on`', 'what fail-on means'])
  })

  it('refuses a variable without a flag', async () => {
    await expect(async () => environmentPage(root, {})).rejects.toThrow('there is no flag for the variable')
  })

  it('refuses a description of a variable that nothing reads', async () => {
    await expect(async () => environmentPage(folder, everyFlag)).rejects.toThrow('which nothing reads')
  })
})

const everyFlag = new Proxy({}, { get: (_, name) => ({ description: `what ${String(name)} means` }) })

it('escapes placeholders, except in code', () => {
  expect(escaped('<ID> in `get <ID>`')).toBe('\\<ID> in `get <ID>`')
})

it('the page of exit codes has every code once', async () => {
  const page = await exitCodesPage()
  for (const [name, code] of Object.entries(exitCodes))
    expect(row(page, String(code))?.[0]).toBe(`\`${name}\``)
})

it('the page of facts has every fact with its requests and its fields', async () => {
  const page = await factsPage(root)
  const sections = [...page.matchAll(/^## (.*)$/gm)].map(([, title]) => title)
  expect(sections).toEqual([...Object.values(facts).map(({ id }) => id), 'Types'])
  expect(row(page.slice(page.indexOf('\n## admin.services')), 'value')?.[0]).toContain('[Service](#service)')
  expect(row(page.slice(page.indexOf('\n### Service\n')), '`isPublic`')?.[0]).toBe('boolean')
  expect(row(page.slice(page.indexOf('\n## node.metrics')), 'calls')).toEqual(['`GET /metrics`'])
})

it('the page of a schema has nested fields and references', async () => {
  const page = await schemaPage('x', {
    type: 'object',
    required: ['run'],
    properties: {
      run: { type: 'object', properties: { at: { $ref: '#/definitions/instant', description: 'When.' } } },
      all: { type: 'array', maxItems: 3, items: { properties: { id: { type: ['string', 'null'] } } } },
    },
    definitions: { instant: { type: 'string', pattern: '^a$' } },
  })
  expect(row(page, '`run`')).toEqual(['object', ''])
  expect(row(page, '`run.at` (may be absent)')).toEqual(['[instant](#instant)', 'When.'])
  expect(row(page, '`all` (may be absent)')).toEqual(['list of object, at most 3', ''])
  expect(row(page, '`all[].id` (may be absent)')).toEqual(['string or null', ''])
  expect(page).toContain('## instant\n\nstring like `^a$`.')
})

it('the page of a schema links to what an earlier page defines in the same way', async () => {
  const properties = { id: { type: 'string' } }
  const first = { properties, definitions: { Same: { type: 'string' }, Other: { type: 'string' } } }
  const definitions = { First: { properties }, Same: { type: 'string' }, Other: { type: 'number' } }
  const anyOf = Object.keys(definitions).map((name) => ({ $ref: `#/definitions/${name}` }))
  const page = await schemaPage('x', { required: ['a'], properties: { a: { anyOf } }, definitions }, [
    ['first', first],
  ])
  expect(row(page, '`a`')?.[0]).toBe(
    '[First](schema-first.md#fields) or [Same](schema-first.md#same) or [Other](#other)',
  )
  expect(page.match(/^## .*/gm)).toEqual(['## Fields', '## Other'])
})

it('the page of commands distinguishes the flags of a command from shared ones', async () => {
  const shared = { description: 'for each call' }
  const page = await cliPage(
    {
      look: {
        summary: 'Look.',
        flags: { wait: shared, own: { char: 'o', type: 'boolean', description: 'mine' } },
      },
      stay: { summary: 'Stay.', flags: { wait: { description: 'for ever' } } },
      'not:told': { summary: 'Hidden.', hidden: true },
    },
    { connection: { wait: shared } },
  )
  expect(row(page, '`-o, --own`')).toEqual(['mine'])
  expect(page.slice(page.indexOf('## look'), page.indexOf('## stay'))).toContain(
    '[connection](#connection-flags)',
  )
  expect(row(page.slice(page.indexOf('## stay')), '`--wait VALUE`')).toEqual(['for ever'])
  expect(page).not.toContain('Hidden')
})
