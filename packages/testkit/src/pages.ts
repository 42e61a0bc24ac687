import { type Check, list, type Plugin } from '@restate-preflight/core'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The required sections of a page. It can have more. */
const headings = ['What it checks', 'Why it matters', 'What to do'] as const

/**
 * The problems with the pages of a plugin whose source code is in `folder`; empty if there are none. The page of each check is
 * `checks/NAME/NAME.md`, where NAME is the second part of its ID.
 */
export const pageProblems = (plugin: Plugin, folder: string): readonly string[] => [
  ...checksById(plugin).flatMap((check) => fileProblems(check, folder)),
  ...strayFolders(plugin.checks, folder),
]

/**
 * Checks the hand-written page of a check: its title, its headings, and a section for each message.
 * @returns The problems, as sentences; empty if there are none.
 */
export const docs = (check: Check, page: string | undefined): readonly string[] =>
  page === undefined
    ? [`${check.id} has no page`]
    : textProblems(check, page).map((problem) => `${check.id}: ${problem}`)

/** What to write for a check whose page does not exist yet. */
export const describeMissingPage = ({ id }: Check, file: string): string =>
  `${id} has no page. Create ${file}, with the title "# ${id}" and the sections ${list(headings.map((heading) => `"## ${heading}"`))}.`

/** Checks that a hand-written page starts with `# TITLE`. This line is replaced with a header when the page is shown. */
export const titleProblems = (title: string, page: string): readonly string[] => {
  if (page.includes('<!-- generated: header -->')) return [`replace the generated header with "# ${title}"`]
  return page.split('\n')[0]?.trimEnd() === `# ${title}` ? [] : [`the first line must be "# ${title}"`]
}

/** The part of a check ID that is also the name of its folder. */
export const checkName = (check: Check): string => check.id.slice(check.id.indexOf('/') + 1)

/** The checks of a plugin, sorted by ID. */
export const checksById = (plugin: Plugin): readonly Check[] =>
  plugin.checks.toSorted((a, b) => (a.id < b.id ? -1 : 1))

/** The content of a file; null if it does not exist. */
export const contentOf = (path: string): string | null =>
  existsSync(path) ? readFileSync(path, 'utf8') : null

const fileProblems = (check: Check, folder: string): readonly string[] => {
  const name = checkName(check)
  const path = join('checks', name, `${name}.md`)
  const page = contentOf(join(folder, path))
  return page === null
    ? [`${check.id} has no page ${path}`]
    : textProblems(check, page).map((problem) => `${path}: ${problem}`)
}

const strayFolders = (checks: readonly Check[], folder: string): readonly string[] => {
  const names = new Set(checks.map(checkName))
  return readdirSync(join(folder, 'checks'))
    .filter((name) => !names.has(name))
    .map((name) => `checks/${name} does not belong to a check of the plugin`)
}

/** A heading of a Markdown page. */
export interface Heading {
  readonly level: number
  readonly title: string
  /** Whether there is text between this heading and the next one. */
  readonly filled: boolean
}

const textProblems = (check: Check, page: string): readonly string[] => [
  ...titleProblems(check.id, page),
  ...sectionProblems(check, page),
]

const sectionProblems = (check: Check, page: string): readonly string[] => {
  const found = headingsOf(page).filter(({ level }) => level > 1)
  const sections = found.filter(({ level }) => level === 2).map(({ title }) => title)
  const missing = headings.filter((title) => !sections.includes(title))
  if (missing.length > 0) return missing.map((title) => `the heading "## ${title}" is missing`)
  const known = sections.filter((title) => headings.some((heading) => heading === title))
  const explained = messagesUnder(found, 'What to do')
  const messages = Object.keys(check.messages)
  return [
    ...(known.join() === headings.join()
      ? []
      : [`the headings must be in this order: ${headings.join(', ')}`]),
    ...messages
      .filter((id) => !explained.includes(id))
      .map((id) => `the message ${id} has no "### ${id}" under "What to do"`),
    ...explained
      .filter((id) => !messages.includes(id))
      .map((id) => `"### ${id}" is not a message of the check`),
    ...found
      .filter(({ title, filled }) => !filled && title !== 'What to do')
      .map(({ title }) => `the section "${title}" is empty`),
  ]
}

const messagesUnder = (found: readonly Heading[], section: string): readonly string[] => {
  const below = found.slice(found.findIndex(({ level, title }) => level === 2 && title === section) + 1)
  const next = below.findIndex(({ level }) => level === 2)
  return below
    .slice(0, next < 0 ? below.length : next)
    .filter(({ level }) => level === 3)
    .map(({ title }) => title)
}

/** The headings of a text, except in code blocks. */
export const headingsOf = (prose: string): readonly Heading[] => {
  const found: { level: number; title: string; filled: boolean }[] = []
  let inCode = false
  for (const line of prose.split('\n')) {
    if (line.startsWith('```')) inCode = !inCode
    const [, marks, title] = (inCode ? null : /^(#+) (.*)$/.exec(line)) ?? []
    const last = found.at(-1)
    if (marks !== undefined && title !== undefined) {
      found.push({ level: marks.length, title: title.trim(), filled: false })
    } else if (last !== undefined && line.trim() !== '') last.filled = true
  }
  return found
}
