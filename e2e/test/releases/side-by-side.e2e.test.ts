// @module-tag side-by-side
/**
 * Runs an earlier release and this build on the same real clusters, and compares their exit codes, JSON fields and metric samples.
 * What is new is printed, and anything that is lost or changed fails.
 */
import { mkdtemp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defaultVersion, serveServices } from '@restate-preflight/local-cluster'
import { service, TerminalError } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { fixture, status } from '../../src/preflight.ts'
import { gate, limitRows, patientGossip, type Row, setups, ways } from '../gate/healthy-setups.ts'
import { type BatchShop, type Shop, startShop, startWithBatch } from '../gate/shop.ts'
import { findDifferences, type Observed } from './differences.ts'
import { installEarlier, lacksEarlier } from './earlier-release.ts'

let earlierProgram: string

const observe = async (shop: Shop, [command, way]: Row, program?: string): Promise<Observed> => {
  const folder = await mkdtemp(fixture('outputs-'))
  const [json, metrics] = [join(folder, 'report.json'), join(folder, 'metrics.prom')]
  const hasMetrics = /^(check|gate) /.test(command)
  const outputs = hasMetrics ? `-o json=${json} -o prometheus=${metrics}` : `-o json=${json}`
  const { exitCode } = await shop.run(`${command} ${outputs}`, ways[way], program)
  return {
    exitCode,
    json: await readFile(json, 'utf8'),
    metrics: hasMetrics ? await readFile(metrics, 'utf8') : '',
  }
}

/**
 * Prints the differences, and returns both exit codes with what a program would miss. This build runs once. If its report differs, a second
 * run of the earlier release shows what the cluster has changed by itself.
 */
const compare = async (shop: Shop, row: Row) => {
  const earlier = await observe(shop, row, earlierProgram)
  const today = await observe(shop, row)
  const differs = earlier.exitCode === today.exitCode && findDifferences([earlier], today).broken.length > 0
  const controls = differs ? [await observe(shop, row, earlierProgram)] : []
  const { broken, added } = findDifferences([earlier, ...controls], today)
  const title = `exit code ${earlier.exitCode} → ${today.exitCode}`
  console.log([title, ...broken, ...added.map((name) => `${name} is new`)].join('\n  '))
  return { before: earlier.exitCode, now: today.exitCode, broken }
}

/** If the earlier release has stopped a healthy set-up, its report may differ. */
const expectPass = async (shop: Shop, row: Row): Promise<void> => {
  const { before, now, broken } = await compare(shop, row)
  expect(now).toBe(0)
  if (before === 0) expect(broken).toEqual([])
}

// Skipped only without EARLIER_PACKAGE, which the output shows, and never with CI=true.
describe.skipIf(lacksEarlier())('this build, next to an earlier release', () => {
  const lasting = new AsyncDisposableStack()
  let batchShop: BatchShop
  beforeAll(async () => {
    earlierProgram = await installEarlier()
    batchShop = await startWithBatch(lasting)
  })
  afterAll(() => lasting.disposeAsync())

  describe.for(setups)('Restate $version with $title', (setup) => {
    const running = new AsyncDisposableStack()
    let shop: Shop
    beforeAll(async () => void (shop = await startShop(setup, running)))
    afterAll(() => running.disposeAsync())

    it.for(setup.rows)('%s through %s', (row) => expectPass(shop, row))

    it('has answered every call', async () => {
      expect(new Set(await shop.endCalls())).toEqual(new Set([1]))
    })
  })

  describe('Restate with unusual endpoints and proxies', () => {
    it('a long first batch', () =>
      batchShop.duringBatch(() => expectPass(batchShop, ['check default', 'a node'])))

    it('a generated schema', async () => {
      const url = await batchShop.releaseGeneratedSchema()
      await expectPass(batchShop, [`verify ${url} --for 20s`, 'the Admin API'])
    })

    it.for(limitRows)('%s through %s', (row) => expectPass(batchShop, row))
  })

  describe('three nodes', () => {
    const running = new AsyncDisposableStack()
    let shop: Shop
    beforeAll(async () => {
      await lasting.disposeAsync()
      shop = await startShop({ version: defaultVersion, nodes: 3, env: patientGossip }, running)
    })
    afterAll(() => running.disposeAsync())

    const releaseBug = async (): Promise<void> => {
      const add = async (): Promise<never> => {
        throw new TerminalError('no price')
      }
      await shop.developer.register(
        running.use(await serveServices([service({ name: 'Cart', handlers: { add, view: add } })])),
      )
      for (let call = 0; call < 40; call++) await expect(shop.developer.call('Cart/add')).rejects.toThrow()
    }

    const kill = (name: string, state: string) => async (): Promise<void> => {
      await shop.cluster.node(name).kill()
      await vi.waitFor(async () => {
        const { lifecycle } = (await status(shop.cluster.node('n1').address)).cluster
        expect(lifecycle.state).toBe(state)
      }, eventually)
    }

    /** The findings about a lost node change until its peers have declared it dead, and have replaced its replicas. */
    const loseNode = async (): Promise<void> => {
      await kill('n3', 'degraded')()
      await shop.cluster.waitUntilServing()
    }

    const ofServices: readonly Row[] = [
      ['check audit', 'a node'],
      ['check default', 'the Admin API'],
      [gate, 'a node'],
      ['verify Cart --for 20s', 'the Admin API'],
      ['calls', 'the Admin API'],
    ]
    const ofNodes: readonly Row[] = [
      ['check audit', 'a node'],
      [gate, 'a node'],
      [`${gate} --rpc-timeout 3s`, 'the Admin API'],
      ['status', 'a node'],
      ['can-i stop n1', 'a node'],
      ['wait --for serving --timeout 5s', 'a node'],
    ]

    // Each fault comes on top of those before it.
    describe.for([
      { fault: 'a failing service', provoke: releaseBug, rows: ofServices },
      { fault: 'one node down', provoke: loseNode, rows: ofNodes },
      { fault: 'a lost quorum', provoke: kill('n2', 'metadata-unavailable'), rows: ofNodes },
    ])('with $fault', ({ provoke, rows }) => {
      beforeAll(provoke)

      it.for(rows)('%s through %s', async (row) => {
        const { before, now, broken } = await compare(shop, row)
        expect({ exitCode: now, broken }).toEqual({ exitCode: before, broken: [] })
      })
    })
  })
})
