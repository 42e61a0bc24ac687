// @module-tag clusters
// @module-tag slow
/** Every rule has to pass the table of healthy set-ups. The truth is a caller whose calls all succeed. */
import { callAll, serveCounter } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nginx } from '../../src/nginx.ts'
import { check, problems } from '../../src/preflight.ts'
import { isRepeat } from '../../src/versions-of-run.ts'
import { experimentalSwitches, gate, limitRows, setups, ways } from './healthy-setups.ts'
import { type BatchShop, type Shop, startShop, startWithBatch } from './shop.ts'
import { drainWest } from './two-regions.ts'
import { byAdminApi, byNode, withRefusals, withSlowCounts } from './ways-in.ts'

const setupsOfStage = setups.filter(({ repeats }) => isRepeat === (repeats !== undefined))

const lasting = new AsyncDisposableStack()
let batchShop: BatchShop
beforeAll(async () => void (batchShop = await startWithBatch(lasting)))
afterAll(() => lasting.disposeAsync())

describe.for(setupsOfStage)('Restate $version with $title', (setup) => {
  const running = new AsyncDisposableStack()
  let shop: Shop
  beforeAll(async () => void (shop = await startShop(setup, running)))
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

  const { repeats, drainedRows } = setup
  if (drainedRows !== undefined)
    it('passes while one region is drained', async () => {
      await drainWest(shop.cluster)
      for (const [command, way] of drainedRows) {
        const { exitCode, text } = await shop.run(command, ways[way])
        expect(exitCode, text).toBe(0)
      }
    })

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

  if (setup.title === 'every experimental switch')
    it('has turned each of them on', async () => {
      const rows = await shop.cluster.sql(
        "select key from config where key like 'experimental-%' and value = 'true' order by key",
      )
      expect(rows.map(({ key }) => key)).toEqual(experimentalSwitches.toSorted())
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
    const { exitCode, text } = await batchShop.duringBatch(() => batchShop.run('check default', byNode))
    expect(exitCode, text).toBe(0)
  })

  it('verifies a release whose schema has a generated default', async () => {
    const url = await batchShop.releaseGeneratedSchema()
    const { exitCode, text } = await batchShop.run(`verify ${url}`, byAdminApi)
    expect(exitCode, text).toBe(0)
  })

  it.for(limitRows)('passes %s through %s', async ([command, way, shows = /./], { skip }) => {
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
