/** A real cluster with a service and a caller. */
import {
  defaultVersion,
  type Developer,
  developerAt,
  type LocalCluster,
  type RunnableVersion,
  startCluster,
} from '@restate-preflight/local-cluster'
import { openShop } from '@restate-preflight/local-cluster/harness'
import { expect, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, preflight } from '../../src/preflight.ts'
import { serveGeneratedSchema, serveInOnePiece } from './endpoints.ts'
import { planRegions, replicationOverRegions } from './two-regions.ts'
import type { WayIn } from './ways-in.ts'

export interface Layout {
  readonly version: RunnableVersion
  readonly nodes: number
  readonly partitions?: number
  readonly env?: Readonly<Record<string, string>>
  /** Whether the nodes are in two regions, with a bucket each. */
  readonly hasRegions?: true
}

export interface Shop {
  readonly cluster: LocalCluster
  readonly developer: Developer
  readonly partitions: number
  /** Runs a command line, in which `ENDPOINT` is an unregistered copy of the service. `program` is another installation of the command. */
  run(command: string, way: WayIn, program?: string): Promise<{ exitCode: number | undefined; text: string }>
  /** Stops the caller, and returns the results of all its calls. */
  endCalls(): Promise<unknown[]>
}

export interface BatchShop extends Shop {
  /** Runs the action once the batch has been silent for longer than a handler without timeouts may. The batch then has to succeed. */
  duringBatch<Result>(action: () => Promise<Result>): Promise<Result>
  /** Releases and calls a service whose schema has a generated default. Returns its URL. */
  releaseGeneratedSchema(): Promise<string>
}

export const startShop = async (
  { version, nodes, partitions = 4, env = {}, hasRegions }: Layout,
  running: AsyncDisposableStack,
): Promise<Shop> => {
  const planned = hasRegions ? await planRegions(nodes, running) : nodes
  const cluster = running.use(await startCluster({ driver: 'processes', version, nodes: planned, env }))
  await cluster.provision({ partitions, ...(hasRegions && replicationOverRegions) })
  // The queries of this wait need memory, and a single node has no leaders to move.
  if (nodes > 1) await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  const shop = running.use(openShop(cluster.node('n1')))
  const endpoint = await shop.serve()
  await vi.waitFor(() => developer.register(endpoint), eventually)
  const callEverywhere = () =>
    Promise.all(Array.from({ length: 10 * partitions }, () => developer.call('Cart/add')))
  await vi.waitFor(callEverywhere, eventually)
  const caller = shop.keepCalling(500)
  const next = await shop.serve()
  return {
    cluster,
    developer,
    partitions,
    run: async (command, way, program) => {
      const { flags = [], ...options } = await way(cluster.node('n1'), running)
      const args = [...command.replace('ENDPOINT', next.uri).split(' '), ...flags]
      if (/^(check|gate) /.test(command)) args.push(...apartFromPace)
      if (command.startsWith('gate ')) args.push('--', 'true')
      const { exitCode, stdout, stderr } = await preflight(args, { ...options, program })
      return { exitCode, text: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') }
    },
    endCalls: () => caller.end(),
  }
}

/** One node with 24 partitions. Its first batch has to be silent for minutes, so start it early. */
export const startWithBatch = async (running: AsyncDisposableStack): Promise<BatchShop> => {
  const shop = await startShop({ version: defaultVersion, nodes: 1, partitions: 24 }, running)
  const { developer } = shop
  await shop.endCalls()
  const work = Promise.withResolvers<number>()
  await developer.register({ uri: await serveInOnePiece(work.promise, running) }, { use_http_11: true })
  await Promise.all(Array.from({ length: 12 }, () => developer.send('Batch/run')))
  const countBatch = async (condition: string): Promise<number> => {
    const query = `select id from sys_invocation where target_service_name = 'Batch' and ${condition}`
    return (await developer.sql(query)).length
  }
  return {
    ...shop,
    duringBatch: async (action) => {
      const isSilent = "pinned_deployment_id is null and created_at < now() - interval '150 seconds'"
      await expect.poll(() => countBatch(isSilent), { timeout: 300_000, interval: 2_000 }).toBe(12)
      const result = await action().finally(() => work.resolve(1))
      await expect.poll(() => countBatch("completion_result = 'success'"), eventually).toBe(12)
      return result
    },
    releaseGeneratedSchema: async () => {
      const endpoint = running.use(await serveGeneratedSchema())
      await developer.register(endpoint)
      for (let call = 0; call < 30; call++) await developer.call('Order/place', {})
      return endpoint.uri
    },
  }
}
