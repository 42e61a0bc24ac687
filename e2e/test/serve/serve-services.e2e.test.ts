// @module-tag advice
import { writeFile } from 'node:fs/promises'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import axe from 'axe-core'
import { execa } from 'execa'
import { chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { browser } from '../../src/browser.ts'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, binary, fixture, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** The fields of `format: json` that are asserted. */
interface Alert {
  readonly cluster: string
  readonly change: string
  readonly severity: string
  readonly answer: string
  readonly link: string
  readonly since: string
  readonly endedAt?: string
  readonly changedAt: string
  readonly durationSeconds: number
}

const soon = { ...eventually, interval: 500 }
const handlers = ['add', 'pay', 'view'] as const

/** A release of `Cart`. The handlers in `broken` throw, as long as they are in it. */
const cart = (broken: ReadonlySet<string>) => {
  const handler = (name: string) => async (): Promise<void> => {
    if (broken.has(name)) throw new TypeError('Cannot read properties of undefined')
  }
  return service({
    name: 'Cart',
    handlers: { add: handler('add'), pay: handler('pay'), view: handler('view') },
    options: { retryPolicy: { maxAttempts: 1_000, initialInterval: 500, maxInterval: 2_000 } },
  })
}

const stock = service({ name: 'Stock', handlers: { count: async () => 7 } })

/** The steps build on each other. `shop` and `admin` are the same server, with and without its fabric port. */
// Skipped only if the browser is missing, which the title shows, and never with CI=true.
describe.skipIf(browser.skip !== undefined)(
  `serve with a release that breaks a handler${browser.skip === undefined ? '' : ` (skipped: ${browser.skip})`}`,
  () => {
    stopAfterFailure()
    const running = new AsyncDisposableStack()
    const config = fixture('serve-services.json')
    const broken = new Set(['add'])
    let developer: Developer
    let alerts: readonly Alert[]
    let url: string
    let page: Page
    let release: string
    let node: LocalNode
    /** The incident of the second failure, and what its page has shown when that ended. */
    let relapse: { readonly link: string; readonly times: string }

    beforeAll(async () => {
      if (browser.skip !== undefined) return
      const webhook = running.use(await startReceiver<Alert>())
      ;({ alerts } = webhook)
      const cluster = running.use(await startCluster({ nodes: 1 }))
      await cluster.provision({ partitions: 2 })
      await cluster.waitUntilServing({ settled: false })
      node = cluster.node('n1')
      developer = developerAt(cluster.node('n1'))
      await developer.register(running.use(await serveServices([cart(new Set()), stock], node)))
      running.use(keepCalling(developer))
      const settings = {
        clusters: {
          shop: { addresses: cluster.addresses },
          admin: { adminUrl: cluster.node('n1').adminUrl },
        },
        history: { file: fixture('serve-services.db') },
        serve: { alerts: [{ url: webhook.alertsUrl }] },
      }
      await writeFile(config, JSON.stringify(settings))
      const args = [
        'serve',
        '--config',
        config,
        '--interval',
        '5s',
        '--listen',
        '127.0.0.1:0',
        ...apartFromPace,
      ]
      const serving = execa(binary(), args, { reject: false, timeout: 900_000 })
      running.defer(async () => {
        serving.kill('SIGKILL')
        await serving
      })
      let log = ''
      serving.stderr.on('data', (piece: Buffer) => (log += piece.toString()))
      await vi.waitFor(() => expect(log).toContain('serving http:'), soon)
      url = /serving (http:\S+)/u.exec(log)?.[1] ?? ''
      const chrome = await chromium.launch({
        executablePath: browser.path,
        args: ['--no-sandbox'],
        timeout: 90_000,
      })
      page = await running.use(chrome).newPage()
      page.setDefaultTimeout(eventually.timeout)
    })
    afterAll(() => running.disposeAsync())

    const laneOf = (name: string) => page.locator('.lanes > div', { has: page.locator(`[title="${name}"]`) })
    const cartRow = () => page.locator('tr[data-name=Cart]')
    const lastAlerts = () =>
      ['shop', 'admin'].map((name) => alerts.findLast(({ cluster }) => cluster === name))
    const availabilityOf = async (cluster: string) => {
      const response = await fetch(`${url}/api/clusters/${cluster}/timeline`)
      return ((await response.json()) as { readonly availability?: { readonly percent: number } | null })
        .availability?.percent
    }

    it('shows the services, and that both clusters are available', async () => {
      for (const cluster of ['shop', 'admin'])
        await expect.poll(() => availabilityOf(cluster), soon).toBe(100)
      await page.goto(`${url}/clusters/shop`)
      for (const name of ['Cart', 'Stock']) await laneOf(name).getByText('no outage').waitFor()
      expect(await cartRow().innerText()).toMatch(/^\s*✓/u)
      expect(alerts).toEqual([])
    })

    it('alerts about the one handler, and shows its outage after the registration', async () => {
      release = await developer.register(running.use(await serveServices([cart(broken)], node)))
      const opened = { change: 'opened', severity: 'critical', answer: expect.stringContaining('Cart/add') }
      await expect.poll(lastAlerts, soon).toMatchObject([opened, opened])
      await laneOf('Cart').locator('.chip.bad').waitFor()
      expect(await page.title()).toMatch(/^shop: .*Cart\/add/u)
      expect(await cartRow().innerText()).toMatch(/^\s*✗.*Cart\/add/su)
      expect(await laneOf('Stock').locator('.bad').count()).toBe(0)
      const events = (await page.locator('.events li').allInnerTexts()).toReversed().join('\n')
      expect(events).toMatch(new RegExp(`revision 2 of Cart was registered \\(${release}\\).*Cart/add`, 'su'))
      for (const cluster of ['shop', 'admin'])
        await expect.poll(() => availabilityOf(cluster), soon).toBeLessThan(100)
      await laneOf('Cart')
        .getByText(/^\d\d?(?:\.\d+)?% available/u)
        .waitFor()
      expect(await laneOf('Cluster').innerText()).toContain('100% available')
      expect(await laneOf('Cluster').locator('.bad').count()).toBe(0)
      expect(Number.parseFloat(await page.locator('.availability strong').innerText())).toBeLessThan(100)
    })

    it('shows the error and the release on the page of the incident', async () => {
      await page.goto(lastAlerts()[0]?.link ?? '')
      expect(await page.locator('#advice .excerpt').first().innerText()).toMatch(
        /^Error: RT0007, Cannot read/u,
      )
      expect(await page.locator('#changes').innerText()).toContain(
        `revision 2 of Cart was registered (${release})`,
      )
      await page.getByRole('link', { name: 'shop', exact: true }).first().click()
    })

    it('reports that the incident gets worse with a second handler', async () => {
      broken.add('pay')
      await expect.poll(lastAlerts, soon).toMatchObject([{ change: 'worse' }, { change: 'worse' }])
      await cartRow().getByRole('link').click()
      await page.locator('tr.outage[data-name=pay]').waitFor()
    })

    it.each([
      ['light', 1280],
      ['dark', 375],
    ] as const)('is accessible and fits the screen: %s, %i px', async (colorScheme, width) => {
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height: 900 })
      for (const path of ['/', '/incidents', '/clusters/admin', '/clusters/shop']) {
        await page.goto(url + path)
        expect(path === '/incidents' ? await page.innerText('main') : await page.title()).toContain('Cart/')
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
        await page.evaluate(axe.source)
        expect(
          await page.evaluate('axe.run().then(({ violations }) => violations.map(({ id }) => id))'),
        ).toEqual([])
      }
    })

    it('resolves the incident when the calls succeed, and keeps it in the history', async () => {
      broken.clear()
      await expect.poll(lastAlerts, soon).toMatchObject([{ change: 'resolved' }, { change: 'resolved' }])
      await laneOf('Cart').locator('.chip.good').waitFor()
      const { stdout } = await preflight(['history', '--config', config, '--cluster', 'shop'])
      expect(stdout.replaceAll(/\s+/gu, ' ')).toMatch(
        /revision 2 of Cart was registered .*Cart\/add.*\(for /u,
      )
      await cartRow().getByRole('link').click()
      await page.getByText(/No outage now\. The last outage ended on .* UTC, after /u).waitFor()
      const failed = page.locator('#trend-service-calls-failing')
      const [, shares = []] = JSON.parse((await failed.getAttribute('data-points')) ?? '') as number[][]
      expect(Math.max(...shares)).toBeGreaterThan(0)
      expect(JSON.parse((await failed.getAttribute('data-axis')) ?? '')).toHaveProperty('outages.0')
      await page.getByRole('link', { name: 'last incident' }).click()
      await page.getByRole('heading', { level: 1, name: /Resolved: shop: .*Cart\/add/u }).waitFor()
    })

    /** The duration, the start and the end on the page of an incident. */
    const readTimes = async (): Promise<string> =>
      /Lasted .* ended [^U]*UTC/u.exec(
        (await page.locator('.hero').innerText()).replaceAll(/\s+/gu, ' '),
      )?.[0] ?? expect.unreachable()

    it('shows a relapse as ended when its calls succeed, although the message about that waits', async () => {
      const brokenAt = Date.now()
      broken.add('add')
      await expect.poll(() => lastAlerts()[0]?.change, soon).toBe('opened')
      const { link, since } = lastAlerts()[0] ?? expect.unreachable()
      // A call that was sent just before can be the first to fail.
      expect(Date.parse(since)).toBeGreaterThan(brokenAt - 2_000)
      await page.goto(link)
      broken.clear()
      await page.getByRole('heading', { level: 1, name: /Ended: shop: .*Cart\/add fail/u }).waitFor()
      await page.locator('#held').waitFor()
      relapse = { link, times: await readTimes() }
      await page.goto(`${url}/incidents?cluster=shop`)
      expect(await page.locator('.incidents .chip').allInnerTexts()).toEqual(['Ended', 'Resolved'])
      expect(lastAlerts()[0]?.change).not.toBe('resolved')
    })

    it('opens another incident for a node that stops in the meantime', async () => {
      const stoppedAt = Date.now()
      await node.kill()
      await expect.poll(() => lastAlerts()[0]?.link, soon).not.toBe(relapse.link)
      const { link, since, change } = lastAlerts()[0] ?? expect.unreachable()
      expect(change).toBe('opened')
      expect(Date.parse(since)).toBeGreaterThan(stoppedAt)
      await page.goto(link)
      await node.start()
      await page.getByRole('heading', { level: 1, name: /Resolved: shop: /u }).waitFor()
      expect(await page.locator('h1').innerText()).not.toContain('Cart')
    })

    it('leaves the delay of the message out of the duration', async () => {
      {
        // Moves the last sighting of each outage 30 minutes back, instead of waiting.
        using history = new DatabaseSync(fixture('serve-services.db'), { timeout: 30_000 })
        const earlier = JSON.stringify(new Date(Date.now() - 30 * 60_000))
        history.function('expire', (state) => String(state).replaceAll(/(?<="seenAt":)"[^"]*"/gu, earlier))
        history.exec('update alert_state set state = expire(state)')
      }
      const last = () => alerts.findLast(({ link }) => link === relapse.link)
      await expect.poll(() => last()?.change, soon).toBe('resolved')
      const { since, endedAt = '', changedAt, durationSeconds } = last() ?? expect.unreachable()
      expect(endedAt < changedAt).toBe(true)
      expect(durationSeconds).toBe(Math.round((Date.parse(endedAt) - Date.parse(since)) / 1_000))
      await page.goto(url)
      await page.locator(`.incidents a[href="${new URL(relapse.link).pathname}"]`).click()
      await page.getByRole('heading', { level: 1, name: /Resolved: shop: .*Cart\/add fail/u }).waitFor()
      expect(await readTimes()).toBe(relapse.times)
    })
  },
)

/** Calls each handler twice a second. */
const keepCalling = (developer: Developer): AsyncDisposable => {
  const stop = new AbortController()
  const calling = (async () => {
    while (!stop.signal.aborted) {
      for (const target of [...handlers.map((name) => `Cart/${name}`), 'Stock/count'])
        // A test stops the node.
        await developer.send(target).catch(() => undefined)
      await sleep(500)
    }
  })()
  return {
    [Symbol.asyncDispose]: () => {
      stop.abort()
      return calling
    },
  }
}
