import { isDeepStrictEqual } from 'node:util'
import { type Developer, developerAt, startCluster } from '@restate-preflight/local-cluster'
import { runCli, until } from '@restate-preflight/local-cluster/harness'
import type { Revision } from './revisions.ts'

/** A server on which the old code is registered. */
export interface Stage extends Developer, AsyncDisposable {
  readonly before: Revision
  readonly after: Revision
  /** The JSON report of a command. */
  ask<Report>(...args: readonly string[]): Promise<Report & { readonly exitCode: number | undefined }>
}

/** What a part of the proof has seen. */
export interface Findings {
  /** The cells of the table, by column. */
  readonly cells: Readonly<Record<string, string | number>>
  /** Passes that were followed by harm, and harm that the command did itself. */
  readonly harmful: readonly string[]
  readonly wrong: readonly string[]
}

export const openStage = async (before: Revision, after: Revision, maxAttempts: number): Promise<Stage> => {
  const env = {
    RESTATE_DEFAULT_RETRY_POLICY__INITIAL_INTERVAL: '500ms',
    RESTATE_DEFAULT_RETRY_POLICY__MAX_INTERVAL: '2s',
    RESTATE_DEFAULT_RETRY_POLICY__MAX_ATTEMPTS: String(maxAttempts),
    RESTATE_DEFAULT_RETRY_POLICY__ON_MAX_ATTEMPTS: 'pause',
    RESTATE_WORKER__INVOKER__INACTIVITY_TIMEOUT: '1s',
  }
  await using starting = new AsyncDisposableStack()
  const cluster = starting.use(await startCluster({ driver: 'processes', nodes: 1, env }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  const developer = developerAt(node)
  await developer.register(before)
  const started = starting.move()
  return {
    ...developer,
    before,
    after,
    ask: async <Report>(...args: readonly string[]) => {
      const { stdout, stderr, exitCode } = await runCli([
        ...args,
        '--admin-url',
        node.adminUrl,
        '--rpc-timeout',
        '1m',
        '-o',
        'json',
      ])
      if (stdout === '') throw new Error(`${args.join(' ')}: ${stderr}`)
      return { ...(JSON.parse(stdout) as Report), exitCode }
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}

/** A call that is suspended for this long waits for something that only the proof can send. */
const quietMs = 2_000

/** Waits until no call runs, and returns the state of each: `success`, its error, `paused` or `suspended`. */
export const settle = async (stage: Stage): Promise<ReadonlyMap<string, string>> => {
  const query = `SELECT id, journal_size, coalesce(completion_failure, completion_result, status) AS state FROM sys_invocation_status ORDER BY id`
  let rows: readonly { readonly id: string; readonly state: string }[] = []
  let sinceMs = 0
  await until(
    'no call runs',
    async () => {
      const last = rows
      rows = await stage.sql(query)
      if (!isDeepStrictEqual(rows, last)) sinceMs = performance.now()
      return (
        rows.every(({ state }) => state !== 'invoked' && state !== 'inboxed') &&
        performance.now() - sinceMs > quietMs
      )
    },
    { timeoutMs: 120_000, everyMs: 500 },
  )
  return new Map(rows.map(({ id, state }) => [id, state]))
}
