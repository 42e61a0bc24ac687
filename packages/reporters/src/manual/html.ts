import markdownIt, { type Token } from 'markdown-it'
import type { Markup } from '../html/markup.ts'

/**
 * A page as a part of a document. HTML in the page is escaped. Links to files become text, because the files are not served.
 * `first` are the titles of the section and the subsection that the page begins with, if it has them.
 */
export const manualHtml = (markdown: string, first: readonly string[] = []): Markup => {
  const parser = markdownIt({ html: false }).disable('image')
  const tokens = parser.parse(markdown, {})
  let isFile = false
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    if (token.type === 'link_open') isFile = !/^https?:/.test(String(token.attrGet('href')))
    if (token.tag === 'a') token.hidden = isFile
  }
  return { markup: parser.renderer.render(moveToFront(tokens, first), parser.options, {}) }
}

const moveToFront = (tokens: Token[], [title, ...below]: readonly string[], level = 2): Token[] => {
  const starts = tokens.flatMap(({ type, tag }, index) =>
    type === 'heading_open' && tag === `h${level}` ? index : [],
  )
  const start = starts.find((index) => tokens[index + 1]?.content === title)
  if (start === undefined) return tokens
  const end = starts.find((index) => index > start) ?? tokens.length
  return [
    ...tokens.slice(0, starts[0]),
    ...moveToFront(tokens.slice(start, end), below, level + 1),
    ...tokens.slice(starts[0], start),
    ...tokens.slice(end),
  ]
}
