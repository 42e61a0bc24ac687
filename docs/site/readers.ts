import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './places.ts'

interface Reader {
  readonly text: string
  readonly items: { readonly text: string; readonly link: string }[]
}

/** The tutorials and guides for each kind of reader, as the sections "For …" of `docs/index.md` list them. */
export const guidesByReader = (): Reader[] =>
  readFileSync(join(root, 'docs/index.md'), 'utf8')
    .split(/^## /m)
    .filter((section) => section.startsWith('For '))
    .map((section) => ({
      text: section.slice(0, section.indexOf('\n')),
      items: Array.from(section.matchAll(/^- \[(.+)\]\((.+)\.md\)$/gm), ([, text = '', path = '']) => ({
        text,
        link: `/${path}`,
      })),
    }))
