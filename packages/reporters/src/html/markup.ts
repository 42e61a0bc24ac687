import { escapeXml } from '../xml.ts'

/** Escaped HTML. Only `html` and `manualHtml` create it. */
export interface Markup {
  readonly markup: string
}

/** A value in a template. Texts are escaped, null is omitted. */
export type Part = string | number | null | Markup | readonly Part[]

/**
 * An HTML template. All inserted texts are escaped for elements and quoted attributes, so that a report cannot inject markup. Do not
 * insert texts into styles, scripts or URLs. The fixed part must be ASCII, because the bundle is read as ASCII and bundlers cannot
 * escape it here.
 */
export const html = (fixed: TemplateStringsArray, ...parts: readonly Part[]): Markup => ({
  markup: fixed
    .map((text, index) => text + (index < parts.length ? textOf(parts[index] ?? null) : ''))
    .join(''),
})

const textOf = (part: Part): string => {
  if (part === null) return ''
  if (typeof part === 'string') return escapeXml(part)
  if (typeof part === 'number') return String(part)
  return 'markup' in part ? part.markup : part.map(textOf).join('')
}

/** A text in which the parts in backticks are shown as code. */
export const prose = (text: string): Markup =>
  html`${text.split(/`([^`]+)`/u).map((part, index) => (index % 2 === 1 ? html`<code>${part}</code>` : breakable(part)))}`

/** A text whose long names wrap between their words, such as after `Checkout` in `CheckoutPayment`. IDs of Restate stay whole. */
export const breakable = (text: string): Markup =>
  html`${text.split(/(?<!\S)(?!dp_|inv_)(\w[\w./]{24,})/u).map((part, index) => (index % 2 === 0 ? part : longName(part)))}`

const longName = (name: string): Markup => ({
  markup: name
    .split(/(?<=[a-z])(?=[A-Z])|(?<=[._/])/u)
    .map(escapeXml)
    .join('<wbr>'),
})

/** A symbol that repeats the meaning of the word next to it. */
export const glyph = (sign: string): Markup => html`<span class="glyph" aria-hidden="true">${sign}</span>`

/** A table that can be scrolled, also with the keyboard, if it is wider than the page. */
export const wideTable = (caption: string, head: readonly string[], rows: readonly Markup[]): Markup =>
  html`<div class="wide" role="group" tabindex="0" aria-label="${caption}">
    <table>
      <caption>
        ${caption}
      </caption>
      <thead>
        <tr>
          ${head.map((title) => html`<th scope="col">${title}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows}
      </tbody>
    </table>
  </div>`

/** A table with a row for each node. On a narrow screen, a row wraps, and each cell shows the title of its column. */
export const nodeRows = (caption: string, head: readonly string[], rows: readonly Markup[]): Markup => {
  const labelled = rows.map(({ markup }): Markup => {
    // The first cell is a `th`. Texts are escaped, so they cannot contain a tag.
    const titles = head.slice(1)
    return { markup: markup.replaceAll('<td', () => `<td data-label="${escapeXml(titles.shift() ?? '')}"`) }
  })
  return html`<div class="stacked">${wideTable(caption, head, labelled)}</div>`
}

/** A section of the page. The table of contents links to its heading. */
export const section = (id: string, title: string, ...content: readonly Part[]): Markup =>
  html`<section id="${id}" aria-labelledby="${id}-title">
    <h2 id="${id}-title">${title}</h2>
    ${content}
  </section>`
