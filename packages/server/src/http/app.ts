import { Hono } from 'hono'
import { secureHeaders } from 'hono/secure-headers'
import { streamSSE } from 'hono/streaming'
import type { ServeWorkerSummary } from '../fleet/workers.ts'
import type { LiveCluster } from '../live.ts'
import { restrictAccess } from './access.ts'
import { dashboard, type DashboardInput } from './dashboard.ts'
import { parseListPosition, type Records, timelinePageIn } from './records.ts'

export interface AppInput extends DashboardInput {
  /** For the API, which waits for the history as long as its queries may take. */
  readonly records: Records
  /** The records for the dashboard. */
  readonly pageRecords: Records
  readonly workers: () => readonly ServeWorkerSummary[]
  readonly metrics: () => Promise<string>
  /** False while the process cannot check clusters, because its database is down. */
  readonly canWork: () => boolean
  /** Whether other processes check clusters too. One that none of them can reach must not make all of them unready. */
  readonly isShared: boolean
  readonly token: string | null
  readonly hasClientCertificates: boolean
}

/** The dashboard only uses its own files. The HTML report contains its style. */
const contentSecurityPolicy = {
  defaultSrc: ["'none'"],
  scriptSrc: ["'self'"],
  styleSrc: ["'self'", "'unsafe-inline'"],
  connectSrc: ["'self'"],
  imgSrc: ['data:'],
  frameAncestors: ["'none'"],
}

/** Keeps proxies from closing the connection. */
const heartbeatMs = 20_000

/** Events that wait for a client, for example a suspended one. With more, its stream ends, because they need memory. */
const maxUnread = 1_000

const maxAlerts = 100

/** All HTTP endpoints. They only read results that exist already, so requests never reach a cluster. */
export const createApp = (input: AppInput): Hono => {
  const { live, summarize, records } = input
  const app = new Hono()
  app.use(secureHeaders({ strictTransportSecurity: false, contentSecurityPolicy }))
  app.get('/livez', (context) => context.text('ok\n'))
  app.get('/readyz', (context) => {
    if (!input.canWork()) return context.text('the database is not available\n', 503)
    const waiting = live.all().filter(({ report }) => report === null)
    return input.isShared || waiting.length === 0
      ? context.text('ok\n')
      : context.text(`${waiting.length} clusters have not been checked yet\n`, 503)
  })

  app.use(restrictAccess(input.token, input.hasClientCertificates))
  app.get('/metrics', async (context) =>
    context.body(await input.metrics(), 200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }),
  )
  app.get('/api/clusters', (context) => context.json(live.all().map(summarize)))
  app.get('/api/notices', async (context) => context.json(await input.notices()))
  app.get('/api/workers', (context) => context.json(input.workers()))
  app.get('/api/alerts', async (context) => {
    const { cluster, before } = context.req.query()
    const list = await records.alerts(cluster, parseListPosition(before), maxAlerts)
    return list === null ? context.json({ error: 'the history cannot be read' }, 503) : context.json(list)
  })
  app.get('/api/events', (context) =>
    streamSSE(context, async (stream) => {
      let unread = 0
      const send = async (cluster: LiveCluster) => {
        if (unread === maxUnread) return stream.abort()
        unread += 1
        await stream.writeSSE({ event: 'cluster', data: JSON.stringify(summarize(cluster)) })
        unread -= 1
      }
      stream.onAbort(live.subscribe((cluster) => void send(cluster)))
      while (!stream.aborted) {
        await stream.write(': heartbeat\n\n')
        await stream.sleep(heartbeatMs)
      }
    }),
  )

  const known = (
    name: string,
    answer: (cluster: LiveCluster) => Response | Promise<Response>,
  ): Response | Promise<Response> => {
    const cluster = live.get(name)
    return cluster === undefined
      ? Response.json({ error: `unknown cluster "${name}"` }, { status: 404 })
      : answer(cluster)
  }
  app.get('/health/:name', (context) =>
    known(context.req.param('name'), (cluster) => {
      const summary = summarize(cluster)
      return context.json(summary, summary.healthy ? 200 : 503)
    }),
  )
  app.get('/api/clusters/:name', (context) =>
    known(context.req.param('name'), (cluster) =>
      cluster.report === null
        ? context.json({ error: 'not checked yet' }, 503)
        : context.json(cluster.report),
    ),
  )
  app.get('/api/clusters/:name/timeline', (context) =>
    known(context.req.param('name'), async (cluster) => {
      const page = timelinePageIn(context.req.query())
      if (page === null)
        return context.json(
          { error: 'Invalid duration or time. Use values such as ?last=7d&before=2026-01-05T12:00:00Z.' },
          400,
        )
      const timeline = await records.timeline(cluster, page)
      return timeline === null ? context.json({ error: 'no recorded runs' }, 503) : context.json(timeline)
    }),
  )
  app.get('/api/clusters/:name/runs/:run', async (context) => {
    const report = await records.report(context.req.param('name'), context.req.param('run'))
    return report === null
      ? context.json({ error: 'the history has no report of this run' }, 404)
      : context.json(report)
  })
  app.get('/api/*', (context) => context.json({ error: 'unknown path' }, 404))
  app.route('/', dashboard({ ...input, records: input.pageRecords }))
  return app
}
