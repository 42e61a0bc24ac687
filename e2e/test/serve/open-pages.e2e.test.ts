// @module-tag depth
import { rename, writeFile } from 'node:fs/promises'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { chromium, type BrowserContext, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { browser } from '../../src/browser.ts'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const soon = { ...eventually, interval: 250 }
const command = `restate services describe ${'AnUncommonlyLongName'.repeat(4)}`

/** A check that reports what a file lists, so that the test decides when a finding appears or changes its words. */
const plugin = (file: string): string => `
import { readFileSync } from 'node:fs'
import { defineCheck, definePlugin, facts } from 'restate-preflight'

const texts = {
  details: 'For {seconds} s. The bank is closed.',
  fix: [{ text: 'Look at the service:', command: ${JSON.stringify(command)} }],
}
const listed = defineCheck({
  id: 'acme/listed',
  should: 'the file lists nothing',
  settleMs: 0,
  facts: { nodes: facts.nodesConfiguration },
  messages: {
    fail: { ...texts, summary: 'Calls to {key} fail' },
    stuck: { ...texts, summary: 'Calls to {key} are stuck' },
  },
  run({ report }) {
    for (const [key, message, severity] of JSON.parse(readFileSync(${JSON.stringify(file)}, 'utf8')))
      report(message, { key, seconds: Math.round(process.uptime()) }, { key, severity })
  },
})
export default definePlugin('acme', [listed])
`

/** The steps build on each other. */
// Skipped only if the browser is missing, which the title shows, and never with CI=true.
describe.skipIf(browser.skip !== undefined)(
  `an open page of the dashboard, 390 px wide${browser.skip === undefined ? '' : ` (skipped: ${browser.skip})`}`,
  () => {
    stopAfterFailure()
    const running = new AsyncDisposableStack()
    const [config, listing] = [fixture('open-pages.json'), fixture('open-pages-findings.json')]
    const pageErrors: string[] = []
    let cluster: SimulatedCluster
    let alerts: readonly { readonly fix: string | null; readonly answer: string }[]
    let address: string
    let stopServing: () => Promise<unknown>
    let context: BrowserContext
    let page: Page

    const startServing = async (): Promise<void> => {
      const stopping = new AbortController()
      const args = ['serve', '--config', config, '--interval', '5s', '--listen', address]
      const ended = preflight(args, { signal: stopping.signal, timeoutMs: 900_000 })
      stopServing = () => {
        stopping.abort()
        return ended
      }
      await vi.waitFor(() => fetch(`http://${address}/livez`), soon)
    }
    const report = async (
      ...findings: readonly (readonly [key: string, message: string, severity: string])[]
    ) => {
      await writeFile(`${listing}.next`, JSON.stringify(findings))
      await rename(`${listing}.next`, listing)
    }
    const topOf = async (selector: string) => (await page.locator(selector).boundingBox())?.y
    const laneOf = (node: string) => page.locator('.lanes > div', { hasText: `${node} (` })

    beforeAll(async () => {
      if (browser.skip !== undefined) return
      cluster = running.use(await simulate({ nodes: 3 }))
      const receiver = running.use(await startReceiver<(typeof alerts)[number]>())
      ;({ alerts } = receiver)
      await report()
      await writeFile(fixture('open-pages.mjs'), plugin(listing))
      const settings = {
        clusters: { shop: { addresses: cluster.addresses } },
        plugins: ['./open-pages.mjs'],
        history: { file: fixture('open-pages.db') },
        checks: { 'health/metadata-reads-are-quick': 'off' },
        serve: { alerts: [{ url: receiver.alertsUrl }] },
      }
      await writeFile(config, JSON.stringify(settings))
      address = `127.0.0.1:${(await findFreePorts(1))[0]}`
      await startServing()
      running.defer(async () => void (await stopServing()))
      const chrome = await chromium.launch({
        executablePath: browser.path,
        args: ['--no-sandbox'],
        timeout: 90_000,
      })
      context = await running.use(chrome).newContext({
        baseURL: `http://${address}`,
        viewport: { width: 390, height: 720 },
        permissions: ['clipboard-read', 'clipboard-write'],
      })
      context.setDefaultTimeout(eventually.timeout)
      context.on('weberror', (error) => pageErrors.push(error.error().message))
      page = await context.newPage()
    })
    afterAll(() => running.disposeAsync())

    it('follows a change in ten tabs', async () => {
      const tabs = [page]
      while (tabs.length < 10) tabs.push(await context.newPage())
      for (const tab of tabs) await tab.goto('/clusters/shop')
      await page.getByRole('link', { name: 'latest report' }).waitFor()
      await report(['Cart', 'fail', 'high'])
      for (const tab of tabs) {
        await tab.getByRole('heading', { level: 1, name: 'Calls to Cart fail' }).waitFor()
        expect(await tab.locator('#connection').innerText()).toBe('live')
      }
      for (const tab of tabs.slice(1)) await tab.close()
    })

    it('keeps the advice open, focused and in place when its words change and a worse finding appears', async () => {
      const card = page.locator('.finding', { hasText: 'Calls to Cart' })
      await card.getByText('What to do').click()
      await page.evaluate(`{
        const text = document.querySelector('.finding .excerpt').firstChild
        const start = text.data.indexOf('The bank')
        getSelection().setBaseAndExtent(text, start, text, text.length)
        text.parentElement.scrollIntoView({ block: 'center' })
      }`)
      const before = await card.boundingBox()
      await report(['Cart', 'stuck', 'high'], ['Stock', 'fail', 'critical'])
      await page.locator('.finding', { hasText: 'Calls to Cart are stuck' }).waitFor()
      expect(await page.locator('.finding').first().innerText()).toContain('Calls to Stock fail')
      expect(await page.locator('.finding:has(> [open])').allInnerTexts()).toEqual([
        expect.stringContaining('Calls to Cart are stuck'),
      ])
      expect(await card.locator(':focus').innerText()).toContain('What to do')
      expect(await page.evaluate('getSelection().toString()')).toBe('The bank is closed.')
      expect(Math.abs(((await card.boundingBox())?.y ?? NaN) - (before?.y ?? NaN))).toBeLessThan(2)
    })

    it('copies a whole command, also without the clipboard API', async () => {
      const button = page.locator('.finding:has(> [open]) .steps button').first()
      for (const preparation of ['', 'navigator.clipboard.writeText = undefined']) {
        await page.evaluate(`navigator.clipboard.writeText('nothing').then(() => { ${preparation} })`)
        await button.click()
        const pasted = async () =>
          (await page.evaluate<string>('navigator.clipboard.readText()')).replaceAll(/\\\n\s*/gu, '').trim()
        await expect.poll(pasted, soon).toBe(command)
      }
    })

    it('keeps the timeline in place while a node stops', async () => {
      await report()
      await page.goto('/clusters/shop')
      await page.getByRole('heading', { level: 1, name: /works|healthy/u }).waitFor()
      await page.evaluate('document.querySelector("#timeline").scrollIntoView()')
      const before = (await topOf('#lane-cluster')) ?? NaN
      await cluster.kill('n3')
      await laneOf('n3').getByText('unreachable').waitFor()
      expect(Math.abs(((await topOf('#lane-cluster')) ?? NaN) - before)).toBeLessThan(2)
      await page.locator('.finding', { hasText: 'n3' }).first().waitFor()
      await page.locator('.grades').waitFor()
      expect(Math.abs(((await topOf('#lane-cluster')) ?? NaN) - before)).toBeLessThan(2)
    })

    it('shows the reason on the screen while serve is stopped, and keeps its content through the restart', async () => {
      const before = (await topOf('#lane-cluster')) ?? NaN
      await page.evaluate(`window.titles = []
        new MutationObserver(() => titles.push(document.title)).observe(document.head, { subtree: true, childList: true })`)
      await stopServing()
      await page.getByText('The server has not answered since').waitFor()
      expect(await topOf('#connection')).toBe(0)
      await startServing()
      await page.locator('#connection.live').waitFor()
      expect((await page.evaluate<string[]>('titles')).join()).not.toContain('not been checked')
      expect(Math.abs(((await topOf('#lane-cluster')) ?? NaN) - before)).toBeLessThan(2)
    })

    it('shows a cluster without any node in red, and names no flag in its advice', async () => {
      for (const node of ['n1', 'n2']) await cluster.kill(node)
      await page.locator('.hero.bad', { hasText: 'no node answers' }).waitFor()
      expect(await page.locator('#findings').innerText()).toContain('add their addresses')
      expect(await page.locator('main').textContent()).not.toContain('--address')
      await expect.poll(() => alerts.at(-1)?.answer, soon).toContain('no node answers')
      expect(alerts.at(-1)?.fix).not.toContain('--address')
      expect(pageErrors).toEqual([])
    })
  },
)
