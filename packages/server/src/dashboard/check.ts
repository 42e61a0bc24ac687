import { manualHtml } from '@restate-preflight/reporters/manual'
import { html } from '@restate-preflight/reporters/page'
import type { DashboardPage } from './document.ts'

/** The documentation of a check, as `explain` prints it. */
export const runbookPage = (id: string, markdown: string): DashboardPage => ({
  title: id,
  tone: 'notice',
  main: html`<nav aria-label="Clusters"><a href="/">All clusters</a></nav>
    <article class="manual">${manualHtml(markdown)}</article>`,
})
