import { html, type Markup, timeOf } from '@restate-preflight/reporters/page'

/** A time that the script shows in the time zone of the browser. */
export const timeElement = (at: string): Markup => html`<time datetime="${at}">${timeOf(at)} UTC</time>`

/** A time of which the script shows the age, which changes without a new page. */
export const ageMarkup = (at: string): Markup =>
  html`<time class="age" datetime="${at}">at ${at.slice(11, 19)} UTC</time>`
