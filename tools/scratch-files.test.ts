import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../e2e')

/** The names of the files that a test creates in the installation. */
const findScratchFiles = (test: string): readonly string[] => {
  const calls = readFileSync(join(root, test), 'utf8').matchAll(/(?<!mkdtemp\()\bfixture\('([^']+)'\)/g)
  const names = new Set(Array.from(calls, ([, name = '']) => name))
  return [...names].filter(
    (name) => !name.startsWith('node_modules') && !existsSync(join(root, 'fixtures', name)),
  )
}

it('no two end-to-end files create the same file, because they share one installation', () => {
  const uses = globSync('test/**/*.test.ts', { cwd: root }).flatMap((test) =>
    findScratchFiles(test).map((name) => ({ name, test })),
  )
  const byName = Map.groupBy(uses, ({ name }) => name)
  expect(byName.size).toBeGreaterThan(0)
  expect([...byName.values()].filter((same) => same.length > 1)).toEqual([])
})
