import type { Report } from '@restate-preflight/engine'
import { checkedPlugins, gradeScale } from '../summary/plugin-lines.ts'
import type { Summary } from '../summary/summary.ts'
import { printable } from '../printable.ts'
import { glyph, html, type Markup, prose } from './markup.ts'

/** A tile for each plugin with its grade and counts, and the scale of grades. Null if the report has no checks. */
export const gradeTiles = (summary: Summary): Markup | null => {
  const graded = summary.plugins.map(
    ({ name, grade, reason, mark, parts }) =>
      html`<li class="${mark.tone}">
        <b
          ><span class="hidden">${grade === null ? 'no grade' : 'grade'} </span
          >${grade ?? glyph(mark.glyph)}</b
        >
        <strong>${name}</strong>
        <span>${parts.map((part, index) => html`${index === 0 ? '' : ', '}<span>${part}</span>`)}</span>
        ${reason === null ? null : html`<span class="why">No grade: ${reason}.</span>`}
      </li>`,
  )
  const unchecked = summary.unchecked.map(
    (group) =>
      html`<li class="faint">
        <b>${glyph('–')}</b> <strong>${group.names.join(', ')}</strong>
        <span>${prose(group.text)}</span>
      </li>`,
  )
  if (graded.length + unchecked.length === 0) return null
  return html`<section class="grades" aria-label="Grades">
    <ul>
      ${graded}${unchecked}
    </ul>
    <p class="faint">${gradeScale}</p>
  </section>`
}

/** The grades of the plugins in one line, for lists of clusters and audits. */
export const gradeChips = (report: Report): Markup =>
  html`${printable(checkedPlugins(report)).map(
    ({ name, grade, mark }) =>
      html`<span class="chip ${mark.tone}"
        >${glyph(grade ?? mark.glyph)}
        ${name}${grade === null ? html`<span class="hidden">, no grade</span>` : html`<span class="hidden">, grade ${grade}</span>`}</span
      > `,
  )}`
