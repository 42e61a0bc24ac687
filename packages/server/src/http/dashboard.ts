import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parsePeriod } from '@restate-preflight/config'
import { dayMs } from '@restate-preflight/core/host'
import { htmlReport, style } from '@restate-preflight/reporters/page'
import { Hono } from 'hono'
import type { Audit } from '../audits.ts'
import { alertsPage } from '../dashboard/alerts.ts'
import { clusterPage } from '../dashboard/cluster.ts'
import { documentOf, missingPage, type DashboardPage } from '../dashboard/document.ts'
import { overviewPage } from '../dashboard/overview.ts'
import { servicePage } from '../dashboard/service.ts'
import type { LiveCluster, LiveClusters } from '../live.ts'
import type { Setup } from '../setup.ts'
import type { ClusterSummary } from '../summary.ts'
import { positionIn, type Records, timelinePageIn } from './records.ts'
import { storePage } from '../dashboard/store.ts'

export interface DashboardInput extends Pick<Setup, 'explain'> {
  readonly live: LiveClusters
  readonly summarize: (cluster: LiveCluster) => ClusterSummary
  readonly auditsOf: (cluster: LiveCluster) => readonly Audit[]
  readonly records: Records
  /** The problems of `serve` itself. */
  readonly notices: () => Promise<readonly string[]>
  /** The folder with the script and the style. */
  readonly assets: string
}

/** The lengths of lists. */
const limits = { events: 12, latestAlerts: 5, alerts: 50 }

/** The time that the page of a service shows at first. */
const recentMs = 15 * 60_000

/** The pages of the dashboard. */
export const dashboard = ({
  live,
  summarize,
  auditsOf,
  records,
  notices,
  assets,
  explain,
}: DashboardInput): Hono => {
  const read = (name: string) => readFileSync(join(assets, name), 'utf8')
  const files = {
    'dashboard.js': { type: 'text/javascript', text: read('dashboard.js') },
    'dashboard.css': { type: 'text/css', text: style + read('dashboard.css') },
  }
  const shown = async (page: DashboardPage) => documentOf(page, await notices())
  const app = new Hono()
  for (const [name, { type, text }] of Object.entries(files))
    app.get(`/assets/${name}`, (context) =>
      context.body(text, 200, { 'content-type': `${type}; charset=utf-8` }),
    )
  app.get('/', async (context) => {
    const rows = []
    // One by one, so that a page with many clusters leaves connections to the database for the checks.
    for (const cluster of live.all())
      rows.push({ summary: summarize(cluster), report: cluster.report, past: await records.past(cluster) })
    const alerts = await records.alerts(undefined, undefined, limits.latestAlerts)
    return context.html(shown(overviewPage(rows, alerts)))
  })
  app.get('/alerts', async (context) => {
    const { cluster, before } = context.req.query()
    const list = await records.alerts(cluster, positionIn(before), limits.alerts)
    if (list === null) return context.html(shown(missingPage('The history cannot be read')), 503)
    return context.html(shown(alertsPage(list, cluster)))
  })
  app.get('/checks/:id{.+}', async (context) => {
    const id = context.req.param('id')
    const markdown = await explain(id)
    if (markdown === null) return context.html(shown(missingPage('No loaded plugin has this check')), 404)
    const { runbookPage } = await import('../dashboard/check.ts')
    return context.html(shown(runbookPage(id, markdown)))
  })
  app.get('/clusters/:name', async (context) => {
    const cluster = live.get(context.req.param('name'))
    if (cluster === undefined)
      return context.html(shown(missingPage('This cluster is not in the configuration')), 404)
    const page = timelinePageIn(context.req.query()) ?? { periodMs: dayMs, before: undefined }
    const audits = []
    for (const audit of auditsOf(cluster)) {
      const report = audit.report ?? (await records.lastAudit(cluster, audit.profile))
      audits.push({ ...audit, report, past: report && (await records.auditPast(cluster.name, report)) })
    }
    return context.html(
      shown(
        clusterPage({
          cluster,
          summary: summarize(cluster),
          timeline: await records.timeline(cluster, { ...page, limit: limits.events }),
          alerts: await records.alerts(cluster.name, undefined, limits.latestAlerts),
          audits,
          last: context.req.query('last') ?? '24h',
        }),
      ),
    )
  })
  app.get('/clusters/:name/services/:service', async (context) => {
    const { name, service } = context.req.param()
    const cluster = live.get(name)
    if (cluster === undefined)
      return context.html(shown(missingPage('This cluster is not in the configuration')), 404)
    const periodMs = parsePeriod(context.req.query('last') ?? '') ?? recentMs
    const past = await records.servicePast(cluster, service, periodMs)
    const page = servicePage({ report: cluster.report, summary: summarize(cluster), service, past, periodMs })
    return context.html(
      shown(page ?? missingPage('This service is not registered')),
      page === null ? 404 : 200,
    )
  })
  app.get('/clusters/:name/metadata', async (context) => {
    const cluster = live.get(context.req.param('name'))
    if (cluster === undefined)
      return context.html(shown(missingPage('This cluster is not in the configuration')), 404)
    const periodMs = parsePeriod(context.req.query('last') ?? '') ?? dayMs
    const past = await records.storePast(cluster, periodMs)
    return context.html(
      shown(storePage({ report: cluster.report, summary: summarize(cluster), past, periodMs })),
    )
  })
  app.get('/clusters/:name/report', (context) => {
    const report = live.get(context.req.param('name'))?.report ?? null
    return report === null ? context.notFound() : context.html(htmlReport(report))
  })
  app.get('/clusters/:name/runs/:run', async (context) => {
    const report = await records.report(context.req.param('name'), context.req.param('run'))
    if (report === null) return context.html(shown(missingPage('The history has no report of this run')), 404)
    return context.html(htmlReport(report))
  })
  return app
}
