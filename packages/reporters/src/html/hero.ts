import type { Headline } from '../summary/headline.ts'
import { breakable, glyph, html, type Markup } from './markup.ts'

/** The top of a page: the verdict, what it means, and a line of facts. */
export const hero = (
  mark: { readonly glyph: string; readonly tone: string },
  { answer, effect, caveats = [] }: Headline & { readonly caveats?: readonly string[] },
  facts: readonly (Markup | string | null)[],
): Markup =>
  html`<header class="hero ${mark.tone}">
    <div>
      <h1><span class="${mark.tone}">${glyph(mark.glyph)}</span> <span>${breakable(answer)}</span></h1>
      <p>${breakable([effect, ...caveats].join(' '))}</p>
      <p class="parts faint">${facts.map((fact) => (fact === null ? null : html`<span>${fact}</span> `))}</p>
    </div>
  </header>`
