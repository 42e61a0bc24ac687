import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const docs = join(import.meta.dirname, '../docs')

it('the index links to every page, except the schemas that the page of formats lists', () => {
  const index = readFileSync(join(docs, 'index.md'), 'utf8')
  const pages = globSync('{tutorial,how-to,reference,explanation}/*.md', {
    cwd: docs,
    exclude: ['reference/schema-*'],
  })
  expect(pages).toContain('how-to/install.md')
  expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([])
})
