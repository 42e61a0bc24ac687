/**
 * The table of healthy set-ups, which every rule has to pass. The truth is a caller whose calls all succeed.
 * It has each pair of version, size, profile and way in, and not all their combinations.
 */
import {
  availableVersions,
  defaultVersion,
  developerAt,
  serveServices,
  type ServerVersion,
  startCluster,
} from '@restate-preflight/local-cluster'
import { callAll, serveCounter } from '@restate-preflight/local-cluster/harness'
import { type Context, service } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { nginx } from '../../src/nginx.ts'
import { apartFromPace, check, preflight, problems } from '../../src/preflight.ts'
import { isRepeat } from '../../src/versions-of-run.ts'
import { serveGeneratedSchema, serveInOnePiece } from './endpoints.ts'
import {
  byAdminApi,
  byDotenv,
  byNode,
  throughNginx,
  type WayIn,
  withRefusals,
  withSlowCounts,
} from './ways-in.ts'

const ways = {
  'a node': byNode,
  'the Admin API': byAdminApi,
  "an application's .env": byDotenv,
  'an Admin API with slow counts': withSlowCounts,
  'nginx that refuses above 10 requests a second': throughNginx('10r/s', 'burst=10 nodelay'),
  'nginx that refuses above 2 requests a second': throughNginx('2r/s', 'burst=10 nodelay'),
  'nginx that answers 429 above 2 requests a second': throughNginx('2r/s', 'burst=10 nodelay', 429),
  'nginx that delays above 5 requests a second': throughNginx('5r/s', 'burst=50'),
} satisfies Record<string, WayIn>

type Row = readonly [command: string, way: keyof typeof ways, shows?: RegExp]

interface Setup {
  readonly title: string
  readonly version: ServerVersion
  readonly nodes: number
  readonly partitions?: number
  readonly env?: Readonly<Record<string, string>>
  readonly rows: readonly Row[]
  /** How many checks under load must have no finding above info. Such a set-up only runs in the stage `repeats`. */
  readonly repeats?: number
}

const gate = 'gate pre-deploy'
const callsUnread = /^\s*[^\s✓].*The calls of the services could not be read/

/** The profiles take turns in their way in. `maintenance` always needs a node. */
const profileRows = (turn: number): readonly Row[] => [
  ...['check audit', gate, 'check default'].map((command, index): Row => [
    command,
    (turn + index) % 2 === 0 ? 'a node' : 'the Admin API',
  ]),
  ['check maintenance', 'a node'],
]

/** On a crowded machine, a query can hold up the gossip of its node for over a second. Its peers would then count it as dead. */
const patientGossip = { RESTATE_GOSSIP_FAILURE_THRESHOLD: '50', RESTATE_GOSSIP_LONELINESS_THRESHOLD: '150' }

const setups: readonly Setup[] = [
  ...availableVersions().flatMap((version, turn): Setup[] => [
    { title: 'one node', version, nodes: 1, rows: [...profileRows(turn), [gate, "an application's .env"]] },
    {
      title: 'three nodes',
      version,
      nodes: 3,
      env: patientGossip,
      rows: [...profileRows(turn + 1), [gate, 'an Admin API with slow counts', callsUnread]],
    },
  ]),
  {
    title: 'five nodes',
    version: defaultVersion,
    nodes: 5,
    partitions: 8,
    env: patientGossip,
    rows: profileRows(0),
    repeats: 20,
  },
  {
    title: 'little query memory',
    version: defaultVersion,
    nodes: 1,
    partitions: 24,
    env: { RESTATE_ADMIN__QUERY_ENGINE__MEMORY_SIZE: '4MiB' },
    rows: [
      [gate, 'the Admin API', callsUnread],
      ['can-i register ENDPOINT', 'the Admin API', /the calls could not be read/],
      ['wait --for serving --timeout 1m', 'the Admin API'],
      [gate, 'nginx that refuses above 10 requests a second'],
      [gate, 'nginx that refuses above 2 requests a second'],
      [gate, 'nginx that delays above 5 requests a second'],
    ],
  },
]

const cart = service({ name: 'Cart', handlers: { add: (context: Context) => context.run('price', () => 1) } })

const start = async ({ version, nodes, partitions = 4, env = {} }: Setup, running: AsyncDisposableStack) => {
  const cluster = running.use(await startCluster({ driver: 'processes', version, nodes, env }))
  await cluster.provision({ partitions })
  // The queries of this wait need memory, and a single node has no leaders to move.
  if (nodes > 1) await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  const endpoint = running.use(await serveServices([cart]))
  await vi.waitFor(() => developer.register(endpoint), eventually)
  const callEverywhere = () =>
    Promise.all(Array.from({ length: 10 * partitions }, () => developer.call('Cart/add')))
  await vi.waitFor(callEverywhere, eventually)
  const results: Promise<unknown>[] = []
  const caller = running.adopt(
    setInterval(() => results.push(developer.call('Cart/add').catch(String)), 500),
    clearInterval,
  )
  const next = running.use(await serveServices([cart]))
  const run = async (command: string, way: WayIn) => {
    const { flags = [], ...options } = await way(cluster.node('n1'), running)
    const args = [...command.replace('ENDPOINT', next.uri).split(' '), ...flags]
    if (/^(check|gate) /.test(command)) args.push(...apartFromPace)
    if (command.startsWith('gate ')) args.push('--', 'true')
    const { exitCode, stdout, stderr } = await preflight(args, options)
    return { exitCode, text: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') }
  }
  const endCalls = (): Promise<unknown[]> => {
    clearInterval(caller)
    return Promise.all(results)
  }
  return { cluster, developer, partitions, run, endCalls }
}

const setupsOfStage = setups.filter(({ repeats }) => isRepeat === (repeats !== undefined))

/** Its first batch has to be silent for minutes, so it starts before the other set-ups, and is checked after them. */
const startWithBatch = async (running: AsyncDisposableStack) => {
  const shop = await start(
    { title: 'a batch', version: defaultVersion, nodes: 1, partitions: 24, rows: [] },
    running,
  )
  await shop.endCalls()
  const work = Promise.withResolvers<number>()
  await shop.developer.register({ uri: await serveInOnePiece(work.promise, running) }, { use_http_11: true })
  await Promise.all(Array.from({ length: 12 }, () => shop.developer.send('Batch/run')))
  const countBatch = async (condition: string): Promise<number> =>
    (
      await shop.developer.sql(
        `select id from sys_invocation where target_service_name = 'Batch' and ${condition}`,
      )
    ).length
  return { ...shop, countBatch, endWork: () => work.resolve(1) }
}

const lasting = new AsyncDisposableStack()
let batchShop: Awaited<ReturnType<typeof startWithBatch>>
beforeAll(async () => void (batchShop = await startWithBatch(lasting)))
afterAll(() => lasting.disposeAsync())

describe.for(setupsOfStage)('Restate $version with $title', (setup) => {
  const running = new AsyncDisposableStack()
  let shop: Awaited<ReturnType<typeof start>>
  beforeAll(async () => void (shop = await start(setup, running)))
  afterAll(() => running.disposeAsync())

  it.for(setup.rows)(
    'passes %s through %s',
    { concurrent: setup.nodes === 1 },
    async ([command, way, shows = /./], { skip }) => {
      skip(way.startsWith('nginx') && nginx.skip !== undefined, nginx.skip)
      const { exitCode, text } = await shop.run(command, ways[way])
      expect(exitCode, text).toBe(0)
      expect(text).toMatch(shows)
    },
  )

  const { repeats } = setup
  if (repeats !== undefined)
    it(`has no finding in ${repeats} checks, with calls to each partition through each node`, async () => {
      const { cluster, developer, partitions } = shop
      await developer.register(running.use(await serveCounter()))
      await using _callers = callAll(cluster.nodes, partitions)
      for (let turn = 0; turn < repeats; turn++) {
        const report = await check(cluster.node(`n${(turn % setup.nodes) + 1}`).address)
        expect([report.gate.exitCode, problems(report)]).toEqual([0, []])
      }
    })

  it('has answered every call', async () => {
    expect(new Set(await shop.endCalls())).toEqual(new Set([1]))
  })

  if (setup.nodes === 3)
    it('does not pass with slow counts once two nodes are dead', async () => {
      await Promise.all(['n2', 'n3'].map((name) => shop.cluster.node(name).kill()))
      expect(await shop.run(gate, withSlowCounts)).toEqual({
        exitCode: 3,
        text: expect.stringContaining('shows that the partitions work'),
      })
    })
})

describe('Restate with unusual endpoints and proxies', () => {
  it('passes during a long first batch on an endpoint that answers in one piece', async () => {
    const { countBatch, endWork, run } = batchShop
    const isSilent = "pinned_deployment_id is null and created_at < now() - interval '150 seconds'"
    await expect.poll(() => countBatch(isSilent), { timeout: 300_000, interval: 2_000 }).toBe(12)
    const { exitCode, text } = await run('check default', byNode)
    endWork()
    expect(exitCode, text).toBe(0)
    await expect.poll(() => countBatch("completion_result = 'success'"), eventually).toBe(12)
  })

  it('verifies a release whose schema has a generated default', async () => {
    const endpoint = lasting.use(await serveGeneratedSchema())
    await batchShop.developer.register(endpoint)
    for (let call = 0; call < 30; call++) await batchShop.developer.call('Order/place', {})
    const { exitCode, text } = await batchShop.run(`verify ${endpoint.uri}`, byAdminApi)
    expect(exitCode, text).toBe(0)
  })

  // A greeting and a probe for each partition make 25 requests, so nothing is repeated after a 429.
  it.for<Row>([
    [
      'check audit',
      'nginx that refuses above 2 requests a second',
      /^▲ shop: .*refused \d+ of \d+ probes with HTTP 503/,
    ],
    [
      gate,
      'nginx that answers 429 above 2 requests a second',
      /▲ shop: .*refused \d+ of 25 probes with HTTP 429/,
    ],
    ['wait --for serving --timeout 1m', 'nginx that answers 429 above 2 requests a second'],
  ])('passes %s through %s', async ([command, way, shows = /./], { skip }) => {
    skip(nginx.skip !== undefined, nginx.skip)
    const { exitCode, text } = await batchShop.run(command, ways[way])
    expect(exitCode, text).toBe(0)
    expect(text).toMatch(shows)
  })

  it('does not pass if a proxy refuses every fifth request', async () => {
    expect(await batchShop.run(gate, withRefusals)).toEqual({
      exitCode: 1,
      text: expect.stringContaining('the configured ingress refuses calls with HTTP 503'),
    })
  })
})
