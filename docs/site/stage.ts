import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { apiPages } from './api.ts'
import { hrefsOf, localLink } from './links.ts'
import { pageText } from './page-text.ts'
import { isFolder, linkedFile, pageOfFile, root, sections, sourcesOfPages, staged } from './places.ts'
import { guideGroups } from './guide-groups.ts'

/** The title of a page and other data for navigation. */
export interface Page {
  /** For example `how-to/read-a-report.md`. */
  readonly path: string
  /** The source file, which links refer to; null if there is none. */
  readonly source: string | null
  readonly title: string
  /** The first paragraph. */
  readonly lead: string
}

/**
 * Collects all pages in one folder: the files in `docs`, the pages of checks, the API reference, and a page for each linked file of
 * the repository. Returns them sorted by path, and writes the list for the configuration of the site.
 */
export const stagePages = async (): Promise<readonly Page[]> => {
  rmSync(staged, { recursive: true, force: true })
  const sources = sourcesOfPages()
  const texts = new Map([...sources].map(([path, file]) => [path, pageText(path, file)]))
  const api = await apiPages()
  const described = new Set(api.map(({ source }) => source))
  const files = linkedFiles(sources, texts).filter((file) => !described.has(file))
  for (const [path, file] of sources) stagePage(path, file)
  for (const image of globSync('how-to/*.png', { cwd: join(root, 'docs') }))
    cpSync(join(root, 'docs', image), join(staged, image))
  for (const file of files) write(pageOfFile(file), filePage(file))
  for (const { path, text } of api) write(path, text)
  const pages = [
    ...[...texts].map(([path, text]) => pageOf(path, text, sources.get(path) ?? null)),
    ...api.map(({ path, text, source }) => pageOf(path, text, source)),
  ]
  for (const [path, text] of pluginPages(pages)) {
    write(path, text)
    pages.push(pageOf(path, text, null))
  }
  for (const section of sections) {
    if (!texts.has(`${section.folder}/index.md`))
      write(`${section.folder}/index.md`, indexPage(section, pages))
  }
  const inOrder = pages.toSorted((a, b) => (a.path < b.path ? -1 : 1))
  writeFileSync(join(staged, 'pages.json'), JSON.stringify(inOrder))
  return inOrder
}

/** Writes the page of a single source file to the folder. */
export const stagePage = (path: string, file: string): void => {
  const text = pageText(path, file)
  write(path, path === 'index.md' ? landingPage(text) : withoutComments(text))
}

const write = (path: string, text: string): void => {
  const file = join(staged, path)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}

/**
 * Inserts an output of README.md into the landing page. The front matter contains the line above this output.
 * @throws Error if README.md does not contain the line.
 */
const landingPage = (text: string): string =>
  text.replace(/^terminal: (.*)$/m, (_, title: string) => {
    const readme = readFileSync(join(root, 'README.md'), 'utf8')
    const [, output] =
      new RegExp(`^${title}.*?^\\\`\\\`\\\`console\\n(.*?)^\\\`\\\`\\\`$`, 'ms').exec(readme) ?? []
    if (output === undefined) throw new Error(`README.md has no output below "${title}"`)
    return `terminal: ${JSON.stringify(output.trimEnd())}`
  })

/** Removes comments for generators. HTML is not rendered, so that `<NODE>` is shown as text. */
const withoutComments = (text: string): string => text.replaceAll(/^<!--.*?-->\n*/gms, '')

const linkedFiles = (
  sources: ReadonlyMap<string, string>,
  texts: ReadonlyMap<string, string>,
): readonly string[] => {
  const known = new Set(sources.values())
  const linked = [...texts].flatMap(([path, text]) =>
    hrefsOf(text).flatMap((href) => {
      const link = localLink(href)
      return link === null ? [] : (linkedFile(sources.get(path) ?? '', link.path) ?? [])
    }),
  )
  return [...new Set(linked)].filter(
    (file) => !known.has(file) && file !== 'README.md' && !file.endsWith('.png') && !isFolder(file),
  )
}

const languages: Readonly<Record<string, string>> = {
  cjs: 'js',
  mjs: 'js',
  cfg: 'ini',
  service: 'ini',
  timer: 'ini',
  '': 'text',
}

/** Longer files are shown without syntax highlighting, which would take a second and several hundred kB for each. */
const maxColouredLines = 400

const filePage = (file: string): string => {
  const text = readFileSync(join(root, file), 'utf8')
  // Its links lead to files and folders that are not on the site.
  if (file.endsWith('.md')) return withoutLinks(text)
  const extension = text.split('\n').length > maxColouredLines ? '' : extname(file).slice(1)
  const fence = '`'.repeat(3 + (text.includes('```') ? 1 : 0))
  return `---\nsearch: false\n---\n\n# \`${file}\`\n\n${fence}${languages[extension] ?? extension}\n${text.trimEnd()}\n${fence}\n`
}

const pageOf = (path: string, text: string, source: string | null): Page => {
  const prose = withoutComments(text)
  const title = /^# (.*)$/m.exec(prose)?.[1] ?? path
  const [lead = ''] = prose
    .replace(/^---\n.*?^---\n/ms, '')
    .replace(/^# .*$/m, '')
    .trim()
    .split(/\n\n/)
  return {
    path,
    source,
    title: title.replaceAll('`', ''),
    lead: /^[\w`[*]/.test(lead) ? lead.replaceAll('\n', ' ') : '',
  }
}

/** A page for each plugin, with a list of its checks. */
const pluginPages = (pages: readonly Page[]): ReadonlyMap<string, string> => {
  const checks = Map.groupBy(pages, ({ path }) => /^reference\/checks\/(.*)\//.exec(path)?.[1])
  return new Map(
    [...checks].flatMap(([plugin, own]) =>
      plugin === undefined
        ? []
        : [
            [
              `reference/checks/${plugin}.md`,
              [
                `# ${plugin}`,
                'Checks of this plugin. See also [all checks](/reference/checks.md).',
                ...own.map(listed),
              ].join('\n\n'),
            ],
          ],
    ),
  )
}

const indexPage = ({ folder, title, lead }: (typeof sections)[number], pages: readonly Page[]): string => {
  const own = pages.filter(({ path }) => path.startsWith(`${folder}/`) && path.split('/').length === 2)
  const list = folder === 'how-to' ? listedByGroup() : own.map(listed)
  return ['---\neditLink: false\n---', `# ${title}`, lead, ...list].join('\n\n')
}

const listedByGroup = (): readonly string[] =>
  guideGroups().flatMap(({ text, items }) => [
    `## ${text}`,
    items.map((item) => `- [${item.text}](${item.link}.md)`).join('\n'),
  ])

const listed = ({ title, path, lead }: Page): string => `- [${title}](/${path})${linkless(lead)}`

/** Removes links, because they are relative to another page. */
const linkless = (lead: string): string => (lead === '' || lead.length > 300 ? '' : `: ${withoutLinks(lead)}`)

const withoutLinks = (text: string): string => text.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
