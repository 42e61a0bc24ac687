import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineCheck } from '@restate-preflight/core'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')
const page = readFileSync(join(root, 'docs/reference/plugin-api.md'), 'utf8')
const advanced = readFileSync(join(root, 'docs/reference/advanced-plugin-api.md'), 'utf8')

const exportsIn = (entry: string): readonly string[] =>
  [...entry.matchAll(/^export (?:type )?\{([^}]+)\}/gm)].flatMap(
    ([, list = '']) => list.match(/\b(?!type\b)\w+/g) ?? [],
  )

it('the page of the plugin API only names exports of core', () => {
  const named = page.match(/(?<=^\| (?:public|experimental) .*`)\w+(?=`)/gm) ?? []
  const sources = globSync('packages/core/src/**/*.ts', { cwd: root }).map((file) =>
    readFileSync(join(root, file), 'utf8'),
  )
  const exported = new Set(
    sources.flatMap((text) =>
      [...text.matchAll(/^export (?:const|function|class|interface|type) (\w+)/gm)].map(([, name]) => name),
    ),
  )
  expect(named.length).toBeGreaterThan(10)
  expect(named.filter((name) => !exported.has(name))).toEqual([])
})

it('core exports at most 125 names for authors of checks', () => {
  const index = readFileSync(join(root, 'packages/core/src/index.ts'), 'utf8')
  const names = exportsIn(index)
  expect(index).not.toContain('export *')
  expect(names.length).toBeGreaterThan(50)
  expect(names.length).toBeLessThanOrEqual(125)
})

it('the page of the advanced API only lists exports of core/helpers', () => {
  const entry = readFileSync(join(root, 'packages/core/src/helpers.ts'), 'utf8')
  const [, section = ''] = advanced.split('## Helpers')
  const listed = section.match(/(?<=^\|[^|\n]*`)\w+(?=`)/gm) ?? []
  expect(listed).toContain('hasAbility')
  expect(exportsIn(entry)).toEqual(expect.arrayContaining(listed))
})

it('the pages of the plugin API have every property of a check', () => {
  const check = defineCheck({ id: 'acme/any', should: 'any', facts: {}, run: () => {} })
  const section = [page, advanced].map((text) => /^## Checks$([^]*?)^## /m.exec(text)?.[1]).join()
  const missing = Object.keys(check).filter((name) => !section.includes(`\`${name}\``))
  expect(missing).toEqual([])
})

it('the first example in collect-your-own-facts.md is load-balancer.ts, which is tested', () => {
  const text = (path: string) => readFileSync(join(root, 'docs', path), 'utf8')
  const [, shown] = /```ts\n([^]*?)```/.exec(text('how-to/collect-your-own-facts.md')) ?? []
  expect(shown).toBe(text('examples/load-balancer.ts'))
})
