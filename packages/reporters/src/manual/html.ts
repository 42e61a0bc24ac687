import markdownIt from 'markdown-it'
import type { Markup } from '../html/markup.ts'

/** A page as a part of a document. HTML in the page is escaped. Links to files become text, because the files are not served. */
export const manualHtml = (markdown: string): Markup => {
  const parser = markdownIt({ html: false }).disable('image')
  const tokens = parser.parse(markdown, {})
  let isFile = false
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    if (token.type === 'link_open') isFile = !/^https?:/.test(String(token.attrGet('href')))
    if (token.tag === 'a') token.hidden = isFile
  }
  return { markup: parser.renderer.render(tokens, parser.options, {}) }
}
