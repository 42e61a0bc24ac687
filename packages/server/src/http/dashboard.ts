import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { dayMs } from '@restate-preflight/core/host'
import { parsePeriod } from '@restate-preflight/config'
import type { History } from '@restate-preflight/history'
import { htmlReport, style } from '@restate-preflight/reporters/page'
import { Hono } from 'hono'
import { clusterPage } from '../dashboard/cluster.ts'
import { overviewPage } from '../dashboard/overview.ts'
import type { LiveCluster, LiveClusters } from '../live.ts'
import type { ClusterSummary } from '../summary.ts'
import { pastOf, timelineOf } from '../timeline.ts'

export interface DashboardInput {
  readonly live: LiveClusters
  readonly summarize: (cluster: LiveCluster) => ClusterSummary
  readonly history: History
  /** The problems of `serve` itself. */
  readonly notices: () => Promise<readonly string[]>
  /** The name under which the alerts of a cluster are stored. */
  readonly keyOf: (name: string) => string
  /** The folder with the script and the style. */
  readonly assets: string
}

/** The pages of the dashboard. */
export const dashboard = ({ live, summarize, history, assets }: DashboardInput): Hono => {
  const read = (name: string) => readFileSync(join(assets, name), 'utf8')
  const files = {
    'dashboard.js': { type: 'text/javascript', text: read('dashboard.js') },
    'dashboard.css': { type: 'text/css', text: style + read('dashboard.css') },
  }
  const app = new Hono()
  for (const [name, { type, text }] of Object.entries(files))
    app.get(`/assets/${name}`, (context) =>
      context.body(text, 200, { 'content-type': `${type}; charset=utf-8` }),
    )
  app.get('/', async (context) => {
    const from = Date.now() - dayMs
    const rows = await Promise.all(
      live.all().map(async (cluster) => ({
        summary: summarize(cluster),
        past: await pastOf(history, cluster, from),
      })),
    )
    return context.html(overviewPage(rows))
  })
  app.get('/clusters/:name', async (context) => {
    const cluster = live.get(context.req.param('name'))
    if (cluster === undefined) return context.notFound()
    const last = context.req.query('last') ?? '24h'
    const from = Date.now() - (parsePeriod(last) ?? dayMs)
    const timeline = await timelineOf(history, cluster, from)
    return context.html(clusterPage({ cluster, summary: summarize(cluster), timeline, last }))
  })
  app.get('/clusters/:name/report', (context) => {
    const report = live.get(context.req.param('name'))?.report ?? null
    return report === null ? context.notFound() : context.html(htmlReport(report))
  })
  return app
}
