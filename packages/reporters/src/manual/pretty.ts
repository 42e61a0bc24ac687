import markdownIt, { type Token } from 'markdown-it'
import { hanging, wrap } from '../screen/layout.ts'
import { type Block, joinBlocks, type Page, pageOf, textWidth } from '../screen/page.ts'
import type { ReporterOptions } from '../reporter.ts'
import { tableBlock } from './table.ts'

/** A page for a terminal. Headings keep their `#` and code its backticks, so that no meaning depends on color. */
export const manualPretty = (markdown: string, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const elements = treeOf(markdownIt({ html: true }).parse(markdown, {}))
  return joinBlocks(elements.map((element) => blockOf({ ...page, width: textWidth(page) }, element)))
}

interface Element {
  readonly token: Token
  readonly children: readonly Element[]
}

/** The parser returns a flat list, in which tokens open and close the elements. */
const treeOf = (tokens: readonly Token[]): readonly Element[] => {
  const root: Element[] = []
  const open = [root]
  for (const token of tokens) {
    const children = [...treeOf(token.children ?? [])]
    if (token.nesting === -1) open.pop()
    else open.at(-1)?.push({ token, children })
    if (token.nesting === 1) open.push(children)
  }
  return root
}

const blockOf = (page: Page, element: Element): Block => {
  const { token, children } = element
  switch (token.type) {
    case 'heading_open':
      return wrap(`${token.markup} ${textOf(element)}`, page.width).map(page.style.strong)
    // Code is not wrapped, so that it can be copied.
    case 'fence':
    case 'code_block':
      return token.content
        .trimEnd()
        .split('\n')
        .map((line) => `    ${line}`.trimEnd())
    case 'bullet_list_open':
      return children.flatMap((item) => indented(page, '• ', item))
    case 'ordered_list_open':
      return children.flatMap((item) => indented(page, `${item.token.info}. `, item))
    case 'blockquote_open':
      return indented(page, '> ', element)
    case 'table_open':
      return tableBlock(
        page,
        children.flatMap((part) => part.children).map((row) => row.children.map(textOf)),
      )
    default: {
      const text = textOf(element).trim()
      return text === '' ? [] : wrap(text, page.width)
    }
  }
}

const indented = (page: Page, head: string, { children }: Element): Block =>
  hanging(
    head,
    children.flatMap((child) => blockOf({ ...page, width: page.width - head.length }, child)),
  )

const textOf = ({ token, children }: Element): string => {
  const text = children.map(textOf).join('')
  switch (token.type) {
    case 'text':
      return token.content
    case 'code_inline':
      return `\`${token.content}\``
    case 'softbreak':
    case 'hardbreak':
      return ' '
    // Other tags stay, because the parser also takes a placeholder such as <URL> for one.
    case 'html_block':
    case 'html_inline':
      return token.content.replaceAll(/<!--.*?-->|<\/?(?:a|br)\b[^>]*>/gs, ' ')
    case 'link_open': {
      const target = String(token.attrGet('href'))
      return /^https?:/.test(target) && target !== text ? `${text} (${target})` : text
    }
    default:
      return text
  }
}
