/**
 * `npm run test:file -- PATH… [OPTION…]` runs test files or folders of one package, with options of vitest.
 * vitest itself needs the root of the package, and ignores a missing file as long as another one exists.
 */
import { existsSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const repository = join(import.meta.dirname, '..')
const usageExitCode = 64

const args = process.argv.slice(2)
const firstOption = args.findIndex((arg) => arg.startsWith('-'))
const paths = firstOption < 0 ? args : args.slice(0, firstOption)
const [root, otherRoot] = new Set(paths.map(findPackage))
if (root === undefined) fail('Missing test file.')
if (otherRoot !== undefined) fail('The files belong to different packages. Run each package separately.')

const vitest = join(repository, 'node_modules/vitest/vitest.mjs')
const filters = paths.map((path) => relative(root, resolve(repository, path))).filter((path) => path !== '')
process.chdir(root)
process.argv = [process.execPath, vitest, 'run', ...filters, ...args.slice(paths.length)]
await import(pathToFileURL(vitest).href)

function findPackage(path: string): string {
  const start = resolve(repository, path)
  if (!existsSync(start)) fail(`The test file ${path} does not exist.`)
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'vitest.config.ts'))) return folder
  return fail(`${path} is not in a package with tests.`)
}

function fail(message: string): never {
  console.error(`${message}\nExample: npm run test:file -- e2e/test/gate/readme.e2e.test.ts`)
  process.exit(usageExitCode)
}
