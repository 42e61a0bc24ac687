import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './places.ts'

interface GuideGroup {
  readonly text: string
  readonly items: { readonly text: string; readonly link: string }[]
}

/** The tutorials and guides in their groups, which are the sections of `docs/index.md` that have a list. */
export const guideGroups = (): GuideGroup[] =>
  readFileSync(join(root, 'docs/index.md'), 'utf8')
    .split(/^## /m)
    .filter((section) => section.includes('\n- ['))
    .map((section) => ({
      text: section.slice(0, section.indexOf('\n')),
      items: Array.from(section.matchAll(/^- \[(.+)\]\((.+)\.md\)/gm), ([, text = '', path = '']) => ({
        text,
        link: `/${path}`,
      })),
    }))
