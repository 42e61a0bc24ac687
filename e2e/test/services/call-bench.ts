import { writeFile } from 'node:fs/promises'
import {
  type Developer,
  developerAt,
  type Place,
  type ServerVersion,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { expect, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import type { Work } from './jobs.ts'
import { fixture, preflight, problems, type Report } from '../../src/preflight.ts'

type Finding = Report['findings'][number]

/** A real server on which advice is followed. */
export interface CallBench extends AsyncDisposable, Place {
  readonly developer: Developer
  /** Serves and registers a service. Returns the ID of the deployment. */
  deploy(definition: Parameters<typeof serveServices>[0][number]): Promise<string>
  /** Starts calls of `run`, each with its own key. Returns their IDs. */
  send(service: string, work: Work, count: number, delay?: string): Promise<readonly string[]>
  /** Waits until all of these calls, or `count` of them, meet a condition in SQL. */
  until(ids: readonly string[], condition: string, count?: number): Promise<void>
  /** The result of a command as JSON. */
  ask<Result>(...args: readonly string[]): Promise<Result>
  /** Waits for a finding such as `calls-succeed paused` whose summary and impact begin with these texts. */
  found(name: string, summary?: string, impact?: string): Promise<Finding & { readonly report: Report }>
  /** Runs the steps whose text matches, and expects that the `healthy` calls have not changed in any way. */
  follow(actions: Finding['actions'], text: RegExp, healthy: readonly string[]): Promise<void>
  /** Kills all open calls. */
  clear(): Promise<void>
}

/** Matches all steps of a move. */
export const moves = /move (it|them) there|^First pause|Then move|^Then resume, so/

/** The number of slots of the invoker. */
export const slots = 8

/** Starts a server. Its checks report single calls after three seconds. */
export const openCallBench = async (version: ServerVersion): Promise<CallBench> => {
  await using starting = new AsyncDisposableStack()
  const env = { RESTATE_WORKER__INVOKER__CONCURRENT_INVOCATIONS_LIMIT: String(slots) }
  const cluster = starting.use(await startCluster({ nodes: 1, version, env }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  const developer = developerAt(node)
  const config = fixture('call-advice.config.json')
  const checks = ['deployments-answer', 'calls-succeed', 'calls-start', 'no-deadlocks'].map((name) => [
    `services/${name}`,
    { options: { maxSeconds: 3 } },
  ])
  await writeFile(config, JSON.stringify({ checks: Object.fromEntries(checks), settle: 0, confirm: 'off' }))
  const running = starting.move()
  const rowsOf = (ids: readonly string[], condition = 'true') =>
    developer.sql(
      `SELECT id, pinned_deployment_id, modified_at, status FROM sys_invocation_status WHERE id IN ('${ids.join("', '")}') AND ${condition} ORDER BY id`,
    )
  const ask = async <Result>(...args: readonly string[]) =>
    JSON.parse(
      (await preflight([...args, '--admin-url', node.adminUrl, '--config', config, '-o', 'json'])).stdout,
    ) as Result
  let keys = 0
  return {
    hostAddress: cluster.hostAddress,
    developer,
    ask,
    deploy: async (definition) => developer.register(running.use(await serveServices([definition], cluster))),
    send: async (service, input, count, delay) => {
      const ids: string[] = []
      while (ids.length < count)
        ids.push(await developer.send(`${service}/k${keys++}/run`, { input, ...(delay && { delay }) }))
      return ids
    },
    until: (ids, condition, count = ids.length) =>
      vi.waitFor(async () => expect((await rowsOf(ids, condition)).length).toBe(count), eventually),
    found: (name, summary = '', impact = '') =>
      vi.waitFor(async () => {
        const report = await ask<Report>('check')
        const finding = report.findings.find(
          (one) =>
            `${one.check} ${one.message}` === `services/${name}` &&
            one.summary.startsWith(summary) &&
            one.impact.startsWith(impact),
        )
        const summaries = report.findings.map((one) => one.summary)
        return { ...(finding ?? expect.unreachable([...problems(report), ...summaries].join('; '))), report }
      }, eventually),
    follow: async (actions, text, healthy) => {
      const before = await rowsOf(healthy, "status <> 'completed'")
      expect(before).toHaveLength(healthy.length)
      const steps = actions.filter((step) => text.test(step.text))
      expect(await followAdvice({ actions: steps }, {}, { kills: true })).not.toEqual([])
      expect(await rowsOf(healthy)).toEqual(before)
    },
    clear: async () => {
      const open = "SELECT id FROM sys_invocation_status WHERE status <> 'completed'"
      for (const { id } of await developer.sql<{ readonly id: string }>(open))
        // Killing a call also ends those that it has made.
        await developer.admin('PATCH', `/invocations/${id}/kill`).catch(() => undefined)
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  }
}
