import type { Check, Plugin } from '@restate-preflight/core'
import { releases, releasesOfMinor } from '@restate-preflight/core/helpers'
import { confirmationOf, markdownTable } from '@restate-preflight/core/host'
import { serverVersions } from '@restate-preflight/local-cluster'
import { pageProblems } from '@restate-preflight/testkit'
import { checkName, checksById, contentOf } from '@restate-preflight/testkit/internal'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { errorIndex, errorPageProblems } from './error-pages.ts'
import { lifecyclePage } from './lifecycle-page.ts'
import { referencePages } from './reference/reference.ts'
import { pagesWithScreens } from './screens.ts'
import { filesWithVersion } from './version-files.ts'

/**
 * Generates the parts of the documentation that are derived from code:
 *
 *   node --conditions=@restate-preflight/source tools/pages.ts [--check]
 *
 * - the generated pages of `docs/reference`: the lists of checks, errors and states, and everything in `reference/`.
 * - the screens in README and guides (`screens.ts`), and the tested versions in the README.
 * - our own version, in the manual, the packages and the chart (`version-files.ts`).
 *
 * All of these are committed. With `--check`, nothing is written, and the command fails if a file is out of date.
 *
 * It also reports missing and incomplete pages of checks and error codes. It never changes them: they contain only hand-written text, and
 * `explain` and the site add their headers with `composeCheckPage` and `composeErrorPage`.
 */
const root = join(dirname(fileURLToPath(import.meta.url)), '..')

interface LoadedPlugin {
  readonly folder: string
  readonly plugin: Plugin
}

const main = async (words: readonly string[]): Promise<number> => {
  const unknown = words.filter((word) => word !== '--check')
  if (unknown.length > 0)
    return complain([`Unknown argument: ${unknown.join(' ')}. The only option is --check.`])
  const all = await loadPlugins()
  const problems = [
    ...all.flatMap(({ folder, plugin }) => pageProblems(plugin, join(root, 'plugins', folder, 'src'))),
    ...errorPageProblems(
      join(root, 'docs', 'reference', 'errors'),
      new Set(all.flatMap(({ plugin }) => plugin.checks.map(({ id }) => id))),
    ),
  ]
  const generated = await referencePages(
    root,
    all.map(({ plugin }) => plugin),
    pageFrom(all),
  )
  const screens = pagesWithScreens(root)
  const folder = join(root, 'docs', 'reference')
  const pages = new Map([
    reference(all),
    [join(folder, 'lifecycle.md'), lifecyclePage()],
    [join(folder, 'errors.md'), errorIndex()],
    ...[...generated].map(([name, text]) => [join(folder, name), text] as const),
    ...screens,
    readme(screens),
  ])
  const files = new Map([...pages, ...filesWithVersion(root, pages)])
  const stale = [...files].flatMap(([path, text]) => (contentOf(path) === text ? [] : [path]))
  if (words.includes('--check')) {
    return complain([
      ...problems,
      ...stale.map((path) => `${shown(path)} is out of date. Run: npm run pages`),
    ])
  }
  for (const path of stale) console.log(`wrote ${shown(path)}`)
  write(new Map([...files].filter(([path]) => stale.includes(path))))
  return complain(problems)
}

const write = (files: ReadonlyMap<string, string>): void => {
  for (const [path, text] of files) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
}

const complain = (problems: readonly string[]): number => {
  for (const problem of problems) console.error(problem)
  return problems.length === 0 ? 0 : 1
}

const shown = (path: string): string => relative(root, path)

const loadPlugins = async (): Promise<readonly LoadedPlugin[]> => {
  const folders = readdirSync(join(root, 'plugins')).filter((name) =>
    existsSync(join(root, 'plugins', name, 'src', 'index.ts')),
  )
  return Promise.all(
    folders.sort().map(async (folder) => {
      const url = pathToFileURL(join(root, 'plugins', folder, 'src', 'index.ts')).href
      const module = (await import(url)) as { readonly default: Plugin }
      return { folder, plugin: module.default }
    }),
  )
}

/** The README with the versions that ran, and the newest ones that did not. */
const readme = (screens: ReadonlyMap<string, string>): readonly [path: string, content: string] => {
  const path = join(root, 'README.md')
  const words = new Intl.ListFormat('en-GB')
  const unrun = releases
    .filter((release) => release.isTested !== true && releasesOfMinor(release.version).at(-1) === release)
    .map(({ version }) => version)
  const onlyRead = ` Of ${words.format(unrun.toReversed())}, only the release notes and the source were read.`
  const versions = `Tested with Restate ${words.format(serverVersions)}.${unrun.length === 0 ? '' : onlyRead}`
  const between = /(?<=<!-- generated: versions -->)[^]*?(?=<!-- \/generated -->)/
  return [path, (screens.get(path) ?? readFileSync(path, 'utf8')).replace(between, versions)]
}

const reference = (plugins: readonly LoadedPlugin[]): readonly [path: string, content: string] => {
  const sections = plugins.flatMap(({ folder, plugin }) => [
    `## ${plugin.namespace}`,
    markdownTable(
      ['check', 'expected condition', 'severity', 'per', 're-checked'],
      checksById(plugin).map((check) => [
        `[${check.id}](${pagePath(folder, check)})`,
        check.should,
        check.severity,
        check.per,
        confirmationOf(check),
      ]),
    ),
  ])
  const text = [
    '<!-- Generated by tools/pages.ts; do not edit. -->',
    '# Checks',
    'All built-in checks. Those of `services` need [the Admin API](../how-to/check-your-services.md). `restate-preflight explain ID` prints the documentation of a check. The severity can differ for some findings; see the page of the check.',
    ...sections,
  ]
  return [join(root, 'docs', 'reference', 'checks.md'), `${text.join('\n\n')}\n`]
}

/** Relative to docs/reference. */
const pagePath = (folder: string, check: Check): string =>
  `../../plugins/${folder}/src/checks/${checkName(check)}/${checkName(check)}.md`

const pageFrom =
  (plugins: readonly LoadedPlugin[]) =>
  (check: Check): string =>
    pagePath(plugins.find(({ plugin }) => plugin.checks.includes(check))?.folder ?? '', check)

if (import.meta.main) process.exitCode = await main(process.argv.slice(2))
