import { html, type Markup, printable } from '@restate-preflight/reporters/page'
import { clusterPath } from '../paths.ts'
import type { ClusterSummary } from '../summary.ts'

export type StatusTone = 'good' | 'notice' | 'warning' | 'bad'

const iconColors: Readonly<Record<StatusTone, string>> = {
  good: '2f9e63',
  notice: '3b78c9',
  warning: 'd08a00',
  bad: 'd0342c',
}

/** The parts of a document that differ between the pages. */
export interface DashboardPage {
  readonly title: string
  readonly tone: StatusTone
  readonly main: Markup
  /** The cluster whose checks change the page. Default: all clusters. */
  readonly cluster?: string | undefined
  /** Set if the page has no results yet. After a restart of `serve`, open pages keep their content until then. */
  readonly isUnchecked?: boolean
}

export type NamedCluster = Pick<ClusterSummary, 'name' | 'title'>

/** The way back from a page: to all clusters, and to its own. */
export const wayBack = (cluster: NamedCluster | undefined): Markup =>
  html`<nav aria-label="Clusters">
    <a href="/">All clusters</a>
    ${cluster === undefined ? null : html`/ <a href="${clusterPath(cluster.name)}">${printable(cluster.title)}</a>`}
  </nav>`

/** A page for what cannot be shown. `reason` is a sentence. */
export const missingPage = (title: string, reason: string, cluster?: NamedCluster): DashboardPage => ({
  title,
  tone: 'notice',
  cluster: cluster?.name,
  main: html`${wayBack(cluster)}
    <h1>${title}</h1>
    <p>${reason}</p>
    <p class="pages">
      <a href="${cluster === undefined ? '/' : clusterPath(cluster.name)}">Show the current state</a>
      <a href="/incidents">Show the latest incidents</a>
    </p>`,
})

/** A page with the problems of `serve` itself. Its script replaces the title, the icon and `main` when a cluster changes. */
export const drawDocument = (
  { title, tone, main, cluster, isUnchecked = false }: DashboardPage,
  notices: readonly string[] = [],
): string =>
  html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>${title}</title>
        <link
          rel="icon"
          href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Ccircle cx='8' cy='8' r='7' fill='%23${iconColors[tone]}'/%3E%3C/svg%3E"
        />
        <link rel="stylesheet" href="/assets/dashboard.css" />
        <script type="module" src="/assets/dashboard.js"></script>
      </head>
      <body>
        <a class="skip" href="#main">Skip to the content</a>
        <header class="top">
          <a href="/">restate-preflight</a>
          <span id="connection" role="status"></span>
        </header>
        <main
          id="main"
          tabindex="-1"
          data-cluster="${cluster ?? ''}"
          ${isUnchecked ? 'data-unchecked' : null}
        >
          <div id="notices">
            ${printable(notices).map((notice) => html`<p class="problem">${notice}</p>`)}
          </div>
          ${main}
        </main>
      </body>
    </html>`.markup
