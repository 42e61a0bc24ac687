import { globSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { expect, it } from 'vitest'

const docs = join(import.meta.dirname, '../docs')

const linksOf = (page: string): readonly string[] =>
  Array.from(readFileSync(join(docs, page), 'utf8').matchAll(/\]\((.+?)\)/g), ([, link = '']) =>
    posix.join(posix.dirname(page), link),
  )

it('the two indexes link to every page, except the schemas that the page of formats lists', () => {
  const linked = ['index.md', 'reference/index.md'].flatMap(linksOf)
  const pages = globSync('{tutorial,how-to,reference,explanation}/*.md', {
    cwd: docs,
    exclude: ['reference/schema-*'],
  })
  expect(pages).toContain('how-to/install.md')
  expect(pages.filter((page) => !linked.includes(page))).toEqual([])
})
