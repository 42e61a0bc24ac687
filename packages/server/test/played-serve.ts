import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineCheck, facts } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'
import type { OutageReport, Report } from '@restate-preflight/engine'
import { historyAt } from '@restate-preflight/history'
import { clusterBuilder, deployment, invocations, service } from '@restate-preflight/testkit'
import { expect } from 'vitest'
import type { Alert } from '../src/alerts/alert.ts'
import { afterRun } from '../src/alerts/incidents.ts'
import { alertStateIn, noIncidents } from '../src/alerts/state.ts'
import { dashboard } from '../src/http/dashboard.ts'
import { recordsIn } from '../src/http/records.ts'
import { liveClusters } from '../src/live.ts'
import { summaryOf } from '../src/summary.ts'
import { alive, reportOf } from './reports.ts'
import { watchedClusterOf } from './serving.ts'

/** The handlers of `Cart` and `Stock` fail, N1 leads a partition, and the loss of N4 or N5 stops nothing. */
export type Fault = 'Cart' | 'Stock' | 'N1' | 'N4' | 'N5' | 'silence'

/** `audit` is a second schedule. `partial` is a `check --record` that does not examine services. */
export type Profile = 'default' | 'audit' | 'partial'

/** The faults, each with the second in which a run thinks that it began. */
export type Faults = Readonly<Partial<Record<Fault, number>>>

interface RunOptions {
  readonly profile?: Profile
  /** Whether the run takes the calls that wait behind the failing ones for the outage. */
  readonly areStuck?: boolean
  /** Whether no schedule runs again within minutes. */
  readonly isRare?: boolean
}

/** The given second of a test. */
export const second = (count: number): string => instantOf(Date.parse('2026-01-05T12:00:00Z') + count * 1_000)

/** The history, the alerts and the pages of `serve`, with a clock that moves from run to run. The first schedule runs each minute. */
export const playServe = async () => {
  const folder = await mkdtempDisposable(join(tmpdir(), 'preflight-played-'))
  let now = 0
  const open = () => historyAt(join(folder.path, 'history.db'), { synchronous: 'normal', now: () => now })
  let [history, live] = [open(), liveClusters(['shop'])]
  const alerts: Alert[] = []
  const records = () => {
    const watched = watchedClusterOf('shop', history, () => reportOf('shop'))
    return recordsIn(
      history,
      (name) =>
        name === 'shop'
          ? { ...watched, schedules: [{ ...watched.schedules[0], intervalMs: 60_000 }] }
          : undefined,
      () => now,
    )
  }
  return {
    alerts,
    history: () => history,
    /** Records a run that ends in this second, and returns its alerts. */
    check: async (at: number, faults: Faults = {}, options: RunOptions = {}): Promise<readonly Alert[]> => {
      const { profile = 'default' } = options
      const schedule = {
        cluster: 'shop',
        profile,
        profiles: ['default', 'audit'],
        failsSoon: options.isRare ? null : () => true,
        url: '',
      }
      const sent: Alert[] = []
      now = Date.parse(second(at))
      const report = await history.record({
        report: await buildReport(at, faults, options),
        watched:
          profile === 'partial'
            ? undefined
            : {
                cluster: 'shop',
                schedule: profile,
                decide: (stored, recorded, _, record) => {
                  const next = afterRun(alertStateIn(stored) ?? noIncidents, schedule, recorded, record)
                  sent.push(...next.alerts.map(({ last }) => last))
                  return {
                    state: next.state,
                    alerts: sent.map((body) => ({ id: body.id, body, receivers: [] })),
                  }
                },
              },
      })
      if (profile !== 'partial')
        live.update('shop', profile === 'audit' ? { others: [report] } : { report, status: report })
      alerts.push(...sent)
      return sent
    },
    restart: async (): Promise<void> => {
      await history[Symbol.asyncDispose]()
      ;[history, live] = [open(), liveClusters(['shop'])]
    },
    timeline: () => records().timeline(live.all()[0]!, { periodMs: 86_400_000, before: undefined }),
    /** A page, as HTML and as text. */
    read: async (path: string) => {
      const app = dashboard({
        live,
        records: records(),
        summarize: (cluster) => summaryOf(cluster, Infinity, now),
        auditsOf: () => [],
        unrecordedAlerts: () => [],
        notices: async () => [],
        now: () => now,
        assets: join(import.meta.dirname, 'assets'),
        explain: async () => null,
      })
      const html = await (await app.request(path)).text()
      return { html, text: toText(html) }
    },
    [Symbol.asyncDispose]: async () => {
      await history[Symbol.asyncDispose]()
      await folder.remove()
    },
  }
}

export const toText = (html: string): string =>
  html
    .replaceAll('<wbr>', '')
    .replaceAll(/(?:<[^>]*>|\s)+/gu, ' ')
    .trim()

const handlers = { Cart: 'add', Stock: 'count' } as const
const allNodes = ['N1', 'N2', 'N3', 'N4', 'N5']
const templates = new Map<string, Promise<Report>>()

const buildReport = async (
  at: number,
  faults: Faults,
  { profile = 'default', areStuck = false }: RunOptions,
): Promise<Report> => {
  const down = allNodes.filter((node) => node in faults || 'silence' in faults)
  const examines = profile !== 'partial' && !('silence' in faults)
  const services = (['Cart', 'Stock'] as const).filter((service) => examines && service in faults)
  const key = JSON.stringify([down, services, examines])
  const report = await templates.getOrInsertComputed(key, () => runChecks(down, examines ? services : null))
  const own = services.map((service): OutageReport => ({
    kind: 'handler',
    problem: `all calls to ${service}/${handlers[service]} ${areStuck ? 'are stuck' : 'fail'}`,
    effect: 'For 10 s. 3 calls wait.',
    nodes: [],
    since: second(faults[service] ?? at),
    service,
    handler: handlers[service],
    affectsAll: true,
    level: { result: areStuck ? 'stuck' : 'retried', share: 1 },
  }))
  const { impact, outages = [] } = report.cluster
  const { problem, effect } = outages.length > 0 ? impact : (own[0] ?? impact)
  const calls = {
    calls: 9,
    failed: 0,
    open: 0,
    medianMs: 1,
    p90Ms: 1,
    perMinute: 1,
    isEstimate: false,
    series: null,
  }
  const fine = Object.entries(handlers).map(([service, handler]) => ({
    ...calls,
    service,
    handler,
    state: 'fine' as const,
    problem: null,
    isRetained: false,
    errors: [],
  }))
  const traffic = { windowSeconds: 900, stepSeconds: 60, handlerCount: 2, handlers: fine, services: [] }
  return {
    ...report,
    run: { ...report.run, id: `run-${at}`, profile, endedAt: second(at) },
    scope: report.scope && {
      ...report.scope,
      services: examines ? { status: 'examined' } : { status: 'not-examined', reason: 'they were skipped' },
    },
    cluster: {
      ...report.cluster,
      impact: { ...impact, problem, effect },
      outages: [...outages, ...own],
      ...(examines && { services: { ...(report.cluster.services ?? expect.unreachable()), traffic } }),
    },
  }
}

const runChecks = (
  down: readonly string[],
  failing: readonly (keyof typeof handlers)[] | null,
): Promise<Report> => {
  const callsSucceed = defineCheck({
    id: 'services/calls-succeed',
    should: 'calls succeed',
    severity: 'high',
    facts: {},
    messages: {
      'all-fail': { summary: 'All calls to {name} fail', details: 'Error: TypeError.', fix: ['Repair it.'] },
    },
    run: ({ report }) => {
      for (const service of failing ?? [])
        report('all-fail', { name: `${service}/${handlers[service]}` }, { key: service })
    },
  })
  const planned = [alive, ...(failing === null ? [] : [callsSucceed])].map((check) => ({
    check,
    required: false,
    options: {},
  }))
  const cluster = down.reduce(
    (one, node) => one.down(node),
    clusterBuilder({ nodes: 5, partitions: 2 })
      .set(facts.deployments, [deployment({ services: ['Cart', 'Stock'] })])
      .set(facts.services, [service(), service({ name: 'Stock' })])
      .set(facts.invocations, invocations()),
  )
  return reportOf('shop', cluster, undefined, { plan: { planned, left: [] } })
}
