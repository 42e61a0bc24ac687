// @module-tag one-node
import { readFile, writeFile } from 'node:fs/promises'
import {
  developerAt,
  findFreePorts,
  serveServices,
  startCluster,
  startPostgres,
  whyNoPostgres,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import axe from 'axe-core'
import { execa } from 'execa'
import { chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { browser } from '../../src/browser.ts'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { program } from '../../src/program.ts'

const promtool = program('promtool', 'promtool')
const skip = browser.skip ?? promtool.skip ?? whyNoPostgres()
const soon = { ...eventually, interval: 500 }
const hostile = '</pre><img src=x onerror=alert(1)>'

const named = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index}`)
const called = named('com.example.orders.OrderFulfillmentOrchestrationService', 21)
const idle = named('MonthlyFinancialStatementExporter', 8)
const broken = 'WarehousePaymentAuthorizationService'
const servicePath = `/clusters/shop/services/${broken}`

const working = (name: string) => service({ name, handlers: { run: async () => 1 } })
const failing = service({
  name: broken,
  handlers: { run: (): Promise<number> => Promise.reject(new TypeError(hostile)) },
  options: { retryPolicy: { maxAttempts: 1_000, initialInterval: 2_000, maxInterval: 10_000 } },
})

/** Each minute of this hour and the next, in a time zone in which these are other hours than in UTC. */
const everyMinuteInIndia = (): string => {
  const hour = new Date(Date.now() + 5.5 * 3_600_000).getUTCHours()
  return `* ${hour},${(hour + 1) % 24} * * * Asia/Kolkata`
}

// Skipped only if a program is missing, which the title shows, and never with CI=true.
describe.skipIf(skip)(
  `the dashboard of two workers with 30 services${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  () => {
    const running = new AsyncDisposableStack()
    const pageErrors: string[] = []
    let workers: readonly string[]
    let page: Page
    let adminUrl: string
    let hostAddress: string
    let query: (sql: string) => Promise<readonly string[]>

    const startWorker = (port: number): string => {
      const stopping = new AbortController()
      const args = ['serve', '--config', fixture('dashboard.json'), '--listen', `127.0.0.1:${port}`]
      const ended = preflight(args, { signal: stopping.signal, timeoutMs: 900_000 })
      running.defer(async () => {
        stopping.abort()
        await ended
      })
      return `http://127.0.0.1:${port}`
    }
    const open = (path: string) => page.goto(`${workers[0]}${path}`)
    const figuresOf = async (name: string) =>
      (await page.locator(`tr[data-name="${name}"] td`).allInnerTexts()).slice(0, 3)

    beforeAll(async () => {
      if (browser.skip !== undefined) return
      const cluster = running.use(await startCluster({ nodes: 1 }))
      await cluster.provision({ partitions: 2 })
      await cluster.waitUntilServing({ settled: false })
      ;({ adminUrl, hostAddress } = cluster.node('n1'))
      const developer = developerAt(cluster.node('n1'))
      {
        await using dead = await serveServices([...idle, broken].map(working), cluster)
        await developer.register(dead)
      }
      await developer.register(running.use(await serveServices([...called.map(working), failing], cluster)))
      for (let count = 0; count < 37; count++) await developer.send(`${broken}/run`)
      for (const name of [...called, ...called]) await developer.call(`${name}/run`)

      const postgres = running.use(await startPostgres())
      const url = await postgres.createDatabase()
      query = (sql) => postgres.query(url, sql)
      const settings = {
        clusters: { shop: { addresses: cluster.addresses } },
        history: { url },
        checks: { 'health/metadata-reads-are-quick': 'off' },
        outages: { [broken]: { after: '5s' } },
        serve: { schedules: { default: '5s', audit: everyMinuteInIndia() } },
      }
      await writeFile(fixture('dashboard.json'), JSON.stringify(settings))
      workers = (await findFreePorts(2)).map(startWorker)
      const chrome = await chromium.launch({
        executablePath: browser.path,
        args: ['--no-sandbox'],
        timeout: 90_000,
      })
      page = await running.use(chrome).newPage()
      page.setDefaultTimeout(180_000)
      page.on('pageerror', ({ message }) => pageErrors.push(message))
      for (const worker of workers) await vi.waitFor(() => fetch(`${worker}/livez`), soon)
      await open('/clusters/shop')
      await page.locator('tr.outage', { hasText: '100%' }).waitFor()
    })
    afterAll(() => running.disposeAsync())

    it.each(['/clusters/shop', '/clusters/shop/report'])(
      'shows in %s what the callers have counted',
      async (path) => {
        await open(path)
        expect(await page.locator('.calls tbody tr').first().getAttribute('data-name')).toBe(broken)
        expect(await figuresOf(broken)).toEqual(['37', '100%', '37'])
        for (const name of called) expect(await figuresOf(name)).toEqual(['2', '0%', '0'])
        expect((await page.locator('#idle').innerText()).trim()).toBe('8 idle services')
        expect(await page.locator('#idle .good, img').count()).toBe(0)
        expect(await page.locator('#findings').textContent()).toContain(hostile)
      },
    )

    it('filters the services, also the idle ones, and keeps the filter through a refresh and Back', async () => {
      await open('/clusters/shop')
      await page.getByRole('searchbox').fill('statement 7')
      const checked = await page.locator('.hero time').getAttribute('datetime')
      await page.locator(`.hero time:not([datetime="${checked}"])`).waitFor()
      expect(await page.locator('[data-name]:visible').allInnerTexts()).toEqual([idle[7]])
      expect(await page.locator('input:focus').inputValue()).toBe('statement 7')
      await page.getByRole('link', { name: 'latest report' }).click()
      await page.goBack()
      await page.locator('#connection.live').waitFor()
      expect(await page.locator('[data-name]:visible').allInnerTexts()).toEqual([idle[7]])
      expect(await page.getByRole('searchbox').inputValue()).toBe('statement 7')
      // The filter also outlasts a reload, which is how the next test opens this page.
      await page.getByRole('searchbox').clear()
    })

    it('has a page for a service, with its handlers, errors and releases', async () => {
      await open('/clusters/shop')
      await page.locator('tr.outage a').click()
      await page.locator('#plots canvas').nth(2).waitFor()
      expect(await figuresOf('run')).toEqual(['37', '100%', '37'])
      expect(await page.locator('.hero').innerText()).toMatch(
        new RegExp(`revision 2\\s+http://${RegExp.escape(hostAddress)}:`, 'u'),
      )
      expect(await page.locator('.chart').first().getAttribute('data-axis')).toContain('revision 2')
      expect(await page.locator('#errors pre').first().innerText()).toContain(hostile)
      expect(await page.locator('#errors a').first().getAttribute('href')).toContain(
        `${adminUrl}/ui/invocations/inv_`,
      )
      await open(`${servicePath}?last=24h`)
      expect(await page.locator('figure', { hasText: 'Failed calls' }).locator('strong').innerText()).toBe(
        '100%',
      )
      expect((await open('/clusters/shop/services/Other'))?.status()).toBe(404)
    })

    it('has the metrics that the Grafana dashboard queries', async () => {
      if (promtool.skip !== undefined) return
      const all = await (await fetch(`${workers[0]}/metrics`)).text()
      const input = `${all.match(/^.*restate_preflight_handler.*$/gmu)?.join('\n')}\n`
      expect(
        (await execa(promtool.path, ['check', 'metrics'], { input, all: true, timeout: 60_000 })).all,
      ).toBe('')
      for (const name of ['outage', 'failing_ratio'])
        expect(input).toMatch(new RegExp(`_${name}\\{.*service="${broken}"\\} 1\n`, 'u'))
      const panels = await readFile(
        new URL('../../../docs/examples/recipes/grafana-dashboard.json', import.meta.url),
        'utf8',
      )
      const namesIn = (text: string) => new Set(text.match(/restate_preflight_handler_\w+/gu))
      expect(namesIn(panels)).toEqual(namesIn(input))
    })

    it.each([
      ['light', 1280],
      ['dark', 390],
    ] as const)(
      'is accessible, and has the finding on the first screen: %s, %i px',
      async (colorScheme, width) => {
        await page.emulateMedia({ colorScheme })
        await page.setViewportSize({ width, height: 720 })
        for (const path of [
          servicePath,
          '/clusters/shop/metadata',
          '/clusters/shop/report',
          '/clusters/shop',
        ]) {
          await open(path)
          expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
          await page.evaluate(axe.source)
          expect(
            await page.evaluate(
              'axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + nodes[0].html))',
            ),
          ).toEqual([])
        }
        expect(
          await page.evaluate('document.querySelector(".finding h3").getBoundingClientRect().bottom'),
        ).toBeLessThan(720)
        expect(pageErrors).toEqual([])
      },
    )

    it('runs the audit once at each time of its cron expression, and both workers show it', async () => {
      for (const worker of workers) {
        await page.goto(`${worker}/clusters/shop`)
        await page.locator('#audits .chip').first().waitFor()
        expect(await page.locator('#audits .wait').getAttribute('datetime')).toMatch(/:00\.000Z$/u)
      }
      const minutes = await query(
        `select date_trunc('minute', start_after) from restate_preflight.job where singleton_key like 'check shop audit %'`,
      )
      expect(minutes.length).toBeGreaterThan(1)
      expect(new Set(minutes).size).toBe(minutes.length)
    })
  },
)
