import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const block = /(?<=<!-- screen: (?<name>[\w-]+)(?: (?<command>[^>]+))? -->\n)[^]*?(?=<!-- \/screen -->)/g
const goldenFiles = [
  'packages/cli/test/screens',
  'packages/reporters/test/golden/pages',
  'e2e/recorded/screens',
]
const places = [
  'README.md',
  'packages/*/README.md',
  'docs/{*,{adr,explanation,how-to,reference,tutorial}/**/*}.md',
]

/**
 * Updates the screens in Markdown files. Between `<!-- screen: NAME -->` and `<!-- /screen -->`, they contain the output of
 * `check` for the cluster NAME, or with `<!-- screen: NAME status -->` the output of `status`, and likewise of other commands in its
 * golden file. `<!-- screen: NAME text -->` is a text without a command.
 */
export const pagesWithScreens = (root: string): ReadonlyMap<string, string> =>
  new Map(
    globSync(places, { cwd: root })
      .map((name) => [join(root, name), readFileSync(join(root, name), 'utf8')] as const)
      .filter(([, page]) => page.includes('<!-- screen: '))
      .map(([path, page]) => [
        path,
        withScreens(
          page,
          goldenFiles.map((folder) => join(root, folder)),
        ),
      ]),
  )

/** @throws Error if no golden file in the folders has a screen. */
export const withScreens = (page: string, folders: readonly string[]): string =>
  page.replace(block, (_, name: string, command = 'check') => {
    const files = folders.map((folder) => join(folder, `${name}.txt`)).filter((file) => existsSync(file))
    // A golden file can have each command in several widths. The last one is the widest.
    const screen = files
      .flatMap((file) => readFileSync(file, 'utf8').split(/^── /m))
      .findLast((part) => part.startsWith(`${command} ─`))
    if (screen === undefined) throw new Error(`no golden file has the screen "${name} ${command}"`)
    const output = screen.slice(screen.indexOf('\n')).trim()
    if (command === 'text') return `\n\`\`\`text\n${output}\n\`\`\`\n\n`
    return `\n\`\`\`console\n$ restate-preflight ${command}\n${output}\n\`\`\`\n\n`
  })
