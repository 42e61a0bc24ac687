import { existsSync, globSync, statSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'

export const root = join(import.meta.dirname, '../..')
const vitepress = join(root, 'docs/.vitepress')
/** The folder in which all pages are collected before the build. */
export const staged = join(vitepress, 'pages')
export const built = join(vitepress, 'dist')
/** For temporary files. */
export const scratch = join(vitepress, 'cache')

/** The base path of the site: `DOCS_BASE=/x/ npm run docs`. */
export const base = process.env['DOCS_BASE'] ?? '/'
if (!/^\/(?:[\w.-]+\/)*$/.test(base))
  throw new Error(`Invalid DOCS_BASE: "${base}". It must start and end with a slash, for example /x/.`)

/** The sections of the documentation, based on Diátaxis, in the displayed order. */
export const sections = [
  {
    folder: 'tutorial',
    title: 'Tutorials',
    lead: 'Learn restate-preflight step by step, with a server on your own machine.',
  },
  { folder: 'how-to', title: 'How-to guides', lead: 'Instructions for common tasks.' },
  {
    folder: 'reference',
    title: 'Reference',
    lead: 'Commands, configuration, checks, errors and formats, generated from the code.',
  },
  { folder: 'explanation', title: 'Explanation', lead: 'How restate-preflight works, and why.' },
  { folder: 'adr', title: 'Decisions', lead: 'Architecture decision records.' },
] as const

/** Path of each page → its source file, relative to the root of the repository. */
export const sourcesOfPages = (): ReadonlyMap<string, string> =>
  new Map([
    ...globSync('docs/{index.md,{tutorial,how-to,reference,explanation,adr}/**/*.md}', { cwd: root })
      .filter((file) => !file.endsWith('0000-template.md'))
      .map((file) => [posix.relative('docs', file).replace(/\/README\.md$/, '.md'), file] as const),
    ...globSync('plugins/*/src/checks/*/*.md', { cwd: root }).map((file) => {
      const [, plugin = '', , , check = ''] = file.split('/')
      return [`reference/checks/${plugin}/${check}.md`, file] as const
    }),
    ['contributing.md', 'CONTRIBUTING.md'],
    ['proofs.md', 'e2e/proofs/README.md'],
    ['benchmarks.md', 'e2e/bench/README.md'],
    ['changelog.md', 'CHANGELOG.md'],
  ])

/** The page for a linked file that is not a page itself. */
export const pageOfFile = (file: string): string => `files/${file.replace(/\.md$/, '')}.md`

/** The target of a link in a source file, as a path in the repository; null if it does not exist. */
export const linkedFile = (source: string, path: string): string | null => {
  const target = posix.normalize(posix.join(dirname(source), decodeURI(path)))
  if (target.startsWith('..') || !existsSync(join(root, target))) return null
  return target.replace(/\/$/, '')
}

export const isFolder = (file: string): boolean => statSync(join(root, file)).isDirectory()
