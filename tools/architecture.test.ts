import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')

/** The page leaves out `packages/` and `src/`. */
const exists = (path: string): boolean =>
  [path, path.replace(/^(?:plugins\/)?[^/]+/u, '$&/src')].some(
    (full) => existsSync(join(root, full)) || existsSync(join(root, 'packages', full)),
  )

it('the page on the architecture only names files and folders that exist', () => {
  const page = readFileSync(join(root, 'docs/explanation/architecture.md'), 'utf8')
  const paths = page.match(/(?<=`)(?!restate-preflight)[\w-]+\/[\w./-]+(?=`)/gu) ?? []
  expect(paths).toContain('cli/commands/check.ts')
  expect(paths.filter((path) => !exists(path))).toEqual([])
})
