import { setTimeout as delay } from 'node:timers/promises'
import type { CallGroup } from '@restate-preflight/core/model'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { groupsAt } from '@restate-preflight/testkit/traffic'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { type AdminClient, openAdminClient } from '../src/admin/admin-client.ts'
import { serviceReads } from '../src/admin/read-services.ts'

const add = async (_: Context, number: number) => {
  if (number % 10 === 3) await new Promise(() => undefined)
  await delay((number * 613) % 2_600)
  if (number % 4 === 0 || number > 85)
    throw new TerminalError('no price', { errorCode: number % 8 ? 500 : 404 })
}

const outline = (groups: readonly CallGroup[] = []) =>
  groups
    .map(({ state, error, count, started, changed }) => {
      const ages = [...started, ...changed]
      return `${state} ${error?.status} ${count} ${ages.map((age) => age.toFixed(3)).join()}`
    })
    .sort()

it('groups simulated calls as the queries group real ones', { timeout: 120_000 }, async () => {
  await using local = await startCluster({ driver: 'processes', nodes: 1 })
  await local.provision({ partitions: 2 })
  await local.waitUntilServing({ settled: false })
  await using endpoint = await serveServices([service({ name: 'Cart', handlers: { add } })])
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  for (let input = 0; input < 100; input++) await delay(40, await developer.send('Cart/add', { input }))
  const rows = await vi.waitFor(
    async () => {
      const all = await developer.sql<{ began: number; ended?: number; error?: string }>(
        `SELECT CAST(created_at AS BIGINT) AS began, CAST(completed_at AS BIGINT) AS ended, completion_failure AS error FROM sys_invocation`,
      )
      expect(all.filter(({ ended }) => ended !== undefined)).toHaveLength(90)
      return all
    },
    { timeout: 60_000, interval: 300 },
  )
  const zero = Math.min(...rows.map(({ began }) => began)) - 1
  const calls = rows.map(({ began, ended = Infinity, error }) => ({
    at: (began - zero) / 1_000,
    takes: (ended - began) / 1_000,
    ...(error !== undefined && { error }),
  }))

  const { adminUrl: url } = local.node('n1')
  using real = await openAdminClient({ url, tls: {} })
  for (const laterMs of [100, 7_000, 27_000, 897_000, 36_000_000]) {
    const nowMs = Math.max(...rows.map(({ ended = 0 }) => ended)) + laterMs
    const client: AdminClient = {
      ...real,
      query: (sql, signal) =>
        real.query(
          sql
            .replaceAll('now()', `TIMESTAMP '${new Date(nowMs).toISOString()}'`)
            // A simulated call starts when it arrives, and a real one a moment later.
            .replaceAll('coalesce(completed_at, modified_at)', 'coalesce(completed_at, created_at)'),
          signal,
        ),
    }
    const reads = serviceReads(client, { address: url, version: '1.8.1' }, {}, AbortSignal.timeout(60_000))
    expect(outline(groupsAt(calls, (nowMs - zero) / 1_000))).toEqual(outline((await reads.outcomes()).groups))
  }
})
