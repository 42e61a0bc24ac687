import type { DefaultTheme } from 'vitepress'
import { sections } from './places.ts'
import { guideGroups } from './guide-groups.ts'
import type { Page } from './stage.ts'

type Item = DefaultTheme.SidebarItem

/** Tutorials and guides share a sidebar. Other sections list their pages by title, with collapsed subfolders. */
export const sidebarOf = (pages: readonly Page[]): DefaultTheme.SidebarMulti =>
  Object.fromEntries(
    sections.map(({ folder, title }) => {
      if (folder === 'tutorial' || folder === 'how-to') return [`/${folder}/`, guideGroups()]
      const own = pages.filter(({ path }) => path.startsWith(`${folder}/`) && !path.endsWith('/index.md'))
      return [`/${folder}/`, [{ text: title, link: `/${folder}/`, items: itemsOf(own, `${folder}/`) }]]
    }),
  )

export const topNavigation = (): DefaultTheme.NavItem[] =>
  sections.map(({ folder, title }) => ({ text: title, link: `/${folder}/`, activeMatch: `^/${folder}/` }))

const itemsOf = (pages: readonly Page[], prefix: string): Item[] => {
  const { here = [], schemas = [] } = Object.groupBy(
    pages.filter(({ path }) => !path.slice(prefix.length).includes('/')),
    ({ path }) => (path.startsWith('reference/schema-') ? 'schemas' : 'here'),
  )
  const folders = [
    ...new Set(
      pages.flatMap(({ path }) => {
        const [folder, ...rest] = path.slice(prefix.length).split('/')
        return rest.length === 0 ? [] : [folder ?? '']
      }),
    ),
  ]
  const left = folders.filter((folder) => !here.some(({ path }) => path === `${prefix}${folder}.md`))
  const items: Item[] = [
    ...here
      .toSorted((a, b) => orderOf(a).localeCompare(orderOf(b), 'en'))
      .map((page) => pageItem(page, pages, prefix)),
    ...left.map((folder) =>
      group(
        folder,
        itemsOf(
          pages.filter(({ path }) => path.startsWith(`${prefix}${folder}/`)),
          `${prefix}${folder}/`,
        ),
      ),
    ),
  ]
  if (schemas.length > 0)
    items.push(
      group(
        'JSON schemas',
        schemas.map((page) => pageItem(page, pages, prefix)),
      ),
    )
  return items
}

/** A group leads to its first page. Without a link, VitePress nests two buttons, which screen readers cannot tell apart. */
const group = (text: string, items: Item[]): Item => {
  const link = items[0]?.link
  return { text, collapsed: true, items, ...(link !== undefined && { link }) }
}

/** Decision records by number, all other pages by title. */
const orderOf = ({ path, title }: Page): string => (/\/\d/.test(path) ? path : title)

/** Combines a page with the folder of the same name: `errors.md` and `errors/…`. */
const pageItem = (page: Page, pages: readonly Page[], prefix: string): Item => {
  const folder = page.path.replace(/\.md$/, '/')
  const inner = pages.filter(({ path }) => path.startsWith(folder))
  const item = { text: shortTitle(page, prefix), link: `/${page.path.replace(/\.md$/, '')}` }
  return inner.length === 0 ? item : { ...item, collapsed: true, items: itemsOf(inner, folder) }
}

/** Removes the name of the plugin or package from the title, because the parent item already shows it. */
const shortTitle = ({ title }: Page, prefix: string): string => {
  const above = /(?:checks|api)\/(.*)$/.exec(prefix)?.[1]
  const name = title.replace(/^@[^/]*\//, '')
  return above !== undefined && name.startsWith(above) ? name.slice(above.length) : title
}
