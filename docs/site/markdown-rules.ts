import type { MarkdownRenderer } from 'vitepress'
import { diagram } from './diagrams.ts'
import { localLink, siteLink } from './links.ts'
import type { Page } from './stage.ts'

/** Converts links to repository files and Mermaid diagrams. @throws Error for a broken link. */
export const markdownRules = (md: MarkdownRenderer, pages: readonly Page[]): void => {
  const sources = new Map(
    pages.flatMap(({ path, source }) => (source === null ? [] : [[path, source] as const])),
  )
  md.core.ruler.push('repository-links', ({ tokens, env }) => {
    const page = String((env as { readonly relativePath?: string }).relativePath ?? '')
    const source = sources.get(page)
    if (source === undefined) return
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.type === 'link_open' ? token.attrGet('href') : null
      const link = href === null || href.startsWith('/') ? null : localLink(href)
      if (link === null) continue
      const target = siteLink(source, link, sources)
      if (target === null) throw new Error(`${source}: broken link to ${href}`)
      token.attrSet('href', target)
    }
  })
  const fence = md.renderer.rules.fence
  md.renderer.rules.fence = (tokens, index, options, env, self) => {
    const token = tokens[index]
    if (token?.info.trim() === 'mermaid') return diagram(token.content, `diagram-${index}`)
    return fence?.(tokens, index, options, env, self) ?? ''
  }
  // A browser may break a line after any hyphen.
  const code = md.renderer.rules.code_inline
  md.renderer.rules.code_inline = (...args) =>
    (code?.(...args) ?? '').replaceAll(/(?<=[> ])--?[a-z][\w-]*/gi, '<span class="flag">$&</span>')
  // Vue would interpret `{{` in a text as an expression.
  const text = md.renderer.rules.text
  md.renderer.rules.text = (...args) => (text?.(...args) ?? '').replaceAll('{{', '&#123;&#123;')
}
