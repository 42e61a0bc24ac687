import { developerAt, serverVersions, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, service } from '@restatedev/restate-sdk'
import { it, vi } from 'vitest'
import { openQuery } from '../src/admin/outcome-queries.ts'

it.concurrent.for(serverVersions)(
  'counts calls as failing while their service is down, and as running once they are back in their step: %s',
  { timeout: 120_000 },
  async (version, { expect }) => {
    await using local = await startCluster({ driver: 'processes', nodes: 1, version })
    await local.provision({ partitions: 1 })
    await local.waitUntilServing({ settled: false })
    const developer = developerAt(local.node('n1'))
    const untilAll = (condition: string) =>
      vi.waitFor(
        async () =>
          expect(await developer.sql(`SELECT id FROM sys_invocation WHERE ${condition}`)).toHaveLength(5),
        { timeout: 60_000, interval: 200 },
      )
    const states = async (now = 'now()') => {
      const scope = { sample: undefined, splits: [], hasScheduler: version !== '1.6.2', listsIds: true }
      return new Set(
        (await developer.sql<{ state: string }>(openQuery(scope).replaceAll('now()', now))).map(
          ({ state }) => state,
        ),
      )
    }
    const ask = (context: Context) => context.run('think', () => new Promise<void>(() => undefined))
    const options = { retryPolicy: { initialInterval: 200, maxInterval: 500 } }
    const agent = [service({ name: 'Agent', handlers: { ask }, options })]
    const first = await serveServices(agent)
    await developer.register(first)
    for (let call = 0; call < 5; call++) await developer.send('Agent/ask')
    await untilAll('journal_size = 2')

    await first[Symbol.asyncDispose]()
    await untilAll('retry_count > 3')
    expect(await states()).toEqual(new Set(['retrying']))

    await using _second = await serveServices(agent, first)
    await untilAll("status = 'running' AND last_start_at < now() - INTERVAL '12 seconds'")
    expect(await states()).toEqual(new Set(['running']))

    // Restate 1.6 has the same error for a connection that times out, so it still counts within that time.
    if (version !== '1.6.2') return
    const [{ at } = { at: '' }] = await developer.sql<{ at: string }>(
      "SELECT max(last_start_at) + INTERVAL '2 seconds' AS at FROM sys_invocation",
    )
    expect(await states(`TIMESTAMP '${at}'`)).toContain('retrying')
  },
)
