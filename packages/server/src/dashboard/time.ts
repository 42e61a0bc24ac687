import { parsePeriod } from '@restate-preflight/config'
import { formatTime } from '@restate-preflight/core/host'
import { html, type Markup } from '@restate-preflight/reporters/page'
import { utcTime } from '../utc-time.ts'

export const timeElement = (at: string): Markup => html`<time datetime="${at}">${utcTime(at)}</time>`

/** A time of which the script shows the age, which changes without a new page. */
export const ageMarkup = (at: string): Markup =>
  html`<time class="age" datetime="${at}">at ${formatTime(at, 'hh:mm:ss')} UTC</time>`

/** A time of which the script shows how far away it is. */
export const waitMarkup = (at: string): Markup => html`<time class="wait faint" datetime="${at}"></time>`

/** Links that select the time that a page shows. `fragment` keeps a section further down in view. */
export const periodLinks = (periods: readonly string[], shownMs: number | null, fragment = ''): Markup =>
  html`<nav class="periods" aria-label="Time to show">
    ${periods.map((period) => html`<a href="?last=${period}${fragment}" ${parsePeriod(period) === shownMs ? html`aria-current="true"` : null}>${period}</a>`)}
  </nav>`
