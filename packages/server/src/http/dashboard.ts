import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parsePeriod } from '@restate-preflight/config'
import { dayMs } from '@restate-preflight/core/host'
import { style } from '@restate-preflight/reporters/page'
import { type Context, Hono } from 'hono'
import type { Alert } from '../alerts/alert.ts'
import { summarizeIncident } from '../alerts/incident-summary.ts'
import type { Audit } from '../audits.ts'
import { alertsPage } from '../dashboard/alerts.ts'
import { clusterPage } from '../dashboard/cluster.ts'
import { drawDocument, missingPage, type DashboardPage } from '../dashboard/document.ts'
import { incidentPage } from '../dashboard/incident.ts'
import { incidentsPage } from '../dashboard/incidents.ts'
import { overviewPage } from '../dashboard/overview.ts'
import { reportPage } from '../dashboard/report.ts'
import { servicePage } from '../dashboard/service.ts'
import type { LiveCluster, LiveClusters } from '../live.ts'
import type { Setup } from '../setup.ts'
import type { ClusterSummary } from '../summary.ts'
import { parseListPosition, type Records, timelinePageIn } from './records.ts'
import { storePage } from '../dashboard/store.ts'

export interface DashboardInput extends Pick<Setup, 'explain'> {
  readonly live: LiveClusters
  readonly summarize: (cluster: LiveCluster) => ClusterSummary
  readonly auditsOf: (cluster: LiveCluster) => readonly Audit[]
  readonly records: Records
  /** The alerts that were sent while the history was not available. */
  readonly unrecordedAlerts: () => readonly Alert[]
  /** The problems of `serve` itself. */
  readonly notices: () => Promise<readonly string[]>
  readonly now: () => number
  /** The folder with the script and the style. */
  readonly assets: string
}

/** The lengths of lists. */
const limits = { events: 12, latestIncidents: 5, alerts: 50, incidents: 50, linkedIncidents: 100 }

/** The time that the page of a service shows at first. */
const recentMs = 15 * 60_000

/** The pages of the dashboard. They also answer every unknown path. */
export const dashboard = (input: DashboardInput): Hono => {
  const { live, summarize, auditsOf, records, notices, assets, explain } = input
  const read = (name: string) => readFileSync(join(assets, name), 'utf8')
  const files = {
    'dashboard.js': { type: 'text/javascript', text: read('dashboard.js') },
    'dashboard.css': { type: 'text/css', text: style + read('dashboard.css') },
  }
  const shown = async (page: DashboardPage) => drawDocument(page, await notices())
  const summaryOf = (name: string | undefined) => {
    const cluster = name === undefined ? undefined : live.get(name)
    return cluster && summarize(cluster)
  }
  /** The response for a page about the cluster in the path. The page is null if the cluster does not have what the path names. */
  const aboutCluster = async (
    context: Context,
    pageOf: (cluster: LiveCluster) => Promise<DashboardPage | null>,
    [title, reason]: Missing = missing.path,
  ) => {
    const cluster = live.get(context.req.param('name') ?? '')
    if (cluster === undefined) return context.html(shown(missingPage(...missing.cluster)), 404)
    const page = await pageOf(cluster)
    return context.html(
      shown(page ?? missingPage(title, reason, summarize(cluster))),
      page === null ? 404 : 200,
    )
  }
  const linkedIncidents = ({ name }: LiveCluster) =>
    records.incidents({ cluster: name, limit: limits.linkedIncidents })

  const app = new Hono()
  for (const [name, { type, text }] of Object.entries(files))
    app.get(`/assets/${name}`, (context) =>
      context.body(text, 200, { 'content-type': `${type}; charset=utf-8` }),
    )
  app.get('/revision', async (context) => {
    const cluster = live.get(context.req.query('cluster') ?? '')
    return context.text(await revisionOf(cluster === undefined ? live.all() : [cluster], input))
  })
  app.get('/', async (context) => {
    const rows = []
    // One by one, so that a page with many clusters leaves connections to the database for the checks.
    for (const cluster of live.all())
      rows.push({ summary: summarize(cluster), report: cluster.report, past: await records.past(cluster) })
    const incidents = await records.incidents({ limit: limits.latestIncidents })
    return context.html(shown(overviewPage(rows, incidents)))
  })
  app.get('/alerts', async (context) => {
    const { cluster, before } = context.req.query()
    const list = await records.alerts(cluster, parseListPosition(before), limits.alerts)
    if (list === null) return context.html(shown(missingPage(...missing.history)), 503)
    return context.html(shown(alertsPage(list, cluster, summaryOf(cluster))))
  })
  app.get('/incidents', async (context) => {
    const { cluster, before } = context.req.query()
    const list = await records.incidents({
      cluster,
      before: parseListPosition(before),
      limit: limits.incidents,
    })
    if (list === null) return context.html(shown(missingPage(...missing.history)), 503)
    return context.html(shown(incidentsPage(list, cluster, summaryOf(cluster))))
  })
  app.get('/incidents/:id', async (context) => {
    const id = context.req.param('id')
    const recorded = await records.incident(id)
    const all = [...input.unrecordedAlerts(), ...(recorded?.alerts ?? [])].filter(
      ({ incident }) => incident === id,
    )
    const [last, ...earlier] = [...new Map(all.map((alert) => [alert.id, alert])).values()].toSorted(
      (a, b) => b.revision - a.revision,
    )
    if (last === undefined && recorded === null)
      return context.html(shown(missingPage(...missing.history)), 503)
    if (last === undefined) return context.html(shown(missingPage(...missing.incident)), 404)
    const cluster = live.get(last.cluster)
    const incident = summarizeIncident([last, ...earlier], recorded?.state, input.now())
    const page = incidentPage({
      incident,
      state: recorded?.state ?? null,
      watched: cluster && { cluster, summary: summarize(cluster) },
      past: cluster === undefined ? null : await records.incidentPast(cluster, incident),
    })
    return context.html(shown(page))
  })
  app.get('/checks/:id{.+}', async (context) => {
    const check = context.req.param('id')
    const [cluster, message] = [summaryOf(context.req.query('cluster')), context.req.query('message')]
    const markdown = await explain(check)
    if (markdown === null) return context.html(shown(missingPage(...missing.check, cluster)), 404)
    const { runbookPage } = await import('../dashboard/check.ts')
    return context.html(shown(runbookPage({ check, markdown, cluster, message })))
  })
  app.get('/clusters/:name', (context) =>
    aboutCluster(context, async (cluster) => {
      const page = timelinePageIn(context.req.query()) ?? { periodMs: dayMs, before: undefined }
      const audits = []
      for (const audit of auditsOf(cluster)) {
        const report = audit.report ?? (await records.lastAudit(cluster, audit.profile))
        audits.push({ ...audit, report, past: report && (await records.auditPast(cluster.name, report)) })
      }
      return clusterPage({
        cluster,
        summary: summarize(cluster),
        timeline: await records.timeline(cluster, { ...page, limit: limits.events }),
        incidents: await linkedIncidents(cluster),
        audits,
        last: context.req.query('last') ?? '24h',
      })
    }),
  )
  app.get('/clusters/:name/services/:service', (context) => {
    const service = context.req.param('service')
    const periodMs = parsePeriod(context.req.query('last') ?? '') ?? recentMs
    const pageOf = async (cluster: LiveCluster) => {
      const past = await records.servicePast(cluster, service, periodMs)
      const linked = past?.lastOutage === undefined ? null : await linkedIncidents(cluster)
      return servicePage({
        report: cluster.report,
        summary: summarize(cluster),
        service,
        past,
        incidents: linked?.incidents ?? [],
        periodMs,
      })
    }
    return aboutCluster(context, pageOf, missing.service)
  })
  app.get('/clusters/:name/metadata', (context) =>
    aboutCluster(context, async (cluster) => {
      const periodMs = parsePeriod(context.req.query('last') ?? '') ?? dayMs
      const past = await records.storePast(cluster, periodMs)
      return storePage({ report: cluster.report, summary: summarize(cluster), past, periodMs })
    }),
  )
  app.get('/clusters/:name/report', async (context) => {
    const cluster = live.get(context.req.param('name'))
    if (cluster === undefined) return context.html(shown(missingPage(...missing.cluster)), 404)
    const summary = summarize(cluster)
    if (cluster.report !== null)
      return context.html(shown(reportPage(cluster.report, summary, summary.outdated)))
    return context.html(shown({ ...missingPage(...missing.firstReport, summary), isUnchecked: true }), 404)
  })
  app.get('/clusters/:name/runs/:run', (context) => {
    const pageOf = async (cluster: LiveCluster) => {
      const report = await records.report(cluster.name, context.req.param('run'))
      const summary = summarize(cluster)
      return (
        report && reportPage(report, summary, summary.outdated || report.run.id !== cluster.report?.run.id)
      )
    }
    return aboutCluster(context, pageOf, missing.run)
  })
  app.get('/clusters/:name/*', (context) => aboutCluster(context, async () => null))
  app.get('*', (context) => context.html(shown(missingPage(...missing.path)), 404))
  return app
}

type Missing = readonly [title: string, reason: string]

const missing = {
  path: ['Page not found', 'The dashboard has no page at this address.'],
  cluster: ['This cluster is not in the configuration', 'It may have been renamed or removed.'],
  service: ['This service is not registered', 'It may have been removed from the cluster.'],
  check: ['No loaded plugin has this check', 'Its plugin may have been removed from the configuration.'],
  firstReport: [
    'This cluster has not been checked yet',
    'Its report appears here when the first check ends.',
  ],
  run: ['The history has no report of this run', 'Reports are kept for 14 days.'],
  incident: ['The history does not have this incident', 'It keeps the latest 1,000 alerts of each cluster.'],
  history: ['The history cannot be read', 'The log of restate-preflight serve shows why.'],
} as const satisfies Record<string, Missing>

/**
 * A text that changes when the pages about these clusters do. Open pages ask for it, because a browser has too few connections for an
 * event stream in each tab. It also changes each minute, for the times and alerts that no check causes.
 */
const revisionOf = async (
  clusters: readonly LiveCluster[],
  { summarize, notices, now }: DashboardInput,
): Promise<string> =>
  hash('sha256', JSON.stringify([clusters.map(summarize), await notices(), Math.floor(now() / 60_000)]))
