// @module-tag clusters
// @module-tag slow
import { writeFile } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import axe from 'axe-core'
import { execa } from 'execa'
import { chromium, type Browser, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { alertmanager, type ManagedAlert, startAlertmanager } from './alertmanager.ts'
import { browser } from '../../src/browser.ts'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, binary, fixture, preflight, type Report } from '../../src/preflight.ts'
import { program } from '../../src/program.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** The fields of `format: json` that are asserted. */
interface Alert {
  readonly id: string
  readonly incident: string
  readonly revision: number
  readonly status: string
  readonly change: string
  readonly answer: string
  readonly effect: string
  readonly link: string
  readonly findings: readonly { readonly summary: string }[]
}

const promtool = program('promtool', 'promtool')
const skip = browser.skip ?? alertmanager.skip ?? promtool.skip
const soon = { ...eventually, interval: 500 }

/** Runs the installed command in the background. The steps send it signals. */
const start = (args: readonly string[]) => execa(binary(), args, { reject: false, timeout: 900_000 })

/** The steps build on each other. */
// Skipped only if a program is missing, which the title shows, and never with CI=true.
describe.skipIf(skip !== undefined)(
  `serve with a real cluster${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  () => {
    stopAfterFailure()
    const helpers = new AsyncDisposableStack()
    const config = fixture('serve.yaml')
    let cluster: LocalCluster
    let serving: ReturnType<typeof start>
    let log = ''
    let url: string
    let alerts: readonly Alert[]
    let notified: readonly (ManagedAlert & { readonly status: string })[]
    let active: () => Promise<readonly ManagedAlert[]>
    let running: Browser
    let page: Page
    /** The tab that the link of the alert has opened. */
    let incidentPage: Page

    beforeAll(async () => {
      if (browser.skip !== undefined) return
      const webhook = helpers.use(await startReceiver<Alert>())
      const onCall = helpers.use(await startReceiver<(typeof notified)[number]>())
      const manager = helpers.use(await startAlertmanager(onCall.alertsUrl))
      ;({ alerts } = webhook)
      ;({ active } = manager)
      notified = onCall.alerts
      cluster = await startCluster({ nodes: 3 })
      await cluster.provision()
      await cluster.waitUntilServing({ settled: false })
      const settings = {
        // Only the address of n1.
        clusters: {
          shop: { addresses: cluster.addresses.slice(0, 1) },
          gone: { addresses: ['http://127.0.0.1:1'] },
        },
        history: { file: fixture('serve.db') },
        serve: {
          alerts: [
            { url: webhook.alertsUrl, clusters: ['shop'] },
            { url: manager.url, clusters: ['shop'], format: 'alertmanager' },
          ],
        },
      }
      // YAML includes JSON.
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
      serving = start(args)
      serving.stderr.on('data', (piece: Buffer) => (log += piece.toString()))
      await vi.waitFor(() => expect(log).toContain('serving http:'), soon)
      url = /serving (http:\S+)/u.exec(log)?.[1] ?? ''
      running = await chromium.launch({
        executablePath: browser.path,
        args: ['--no-sandbox'],
        timeout: 90_000,
      })
      page = await (await running.newContext({ timezoneId: 'Asia/Kolkata' })).newPage()
      // The default interval is longer.
      page.setDefaultTimeout(50_000)
    })
    afterAll(async () => {
      serving?.kill('SIGKILL')
      await Promise.all([running?.close(), cluster?.stop(), serving, helpers.disposeAsync()])
    })

    const laneOf = (node: string) =>
      page
        .locator('.lanes > div')
        .filter({ has: page.locator('span', { hasText: new RegExp(`^${node} `, 'u') }) })

    /** The current state of a node, next to its timeline. */
    const stateOf = (node: string, state: string) => laneOf(node).locator('.chip', { hasText: state })

    const checksSince = async (time: number): Promise<number> => {
      const response = await fetch(`${url}/api/clusters/shop/timeline?last=1h`)
      const { runs } = (await response.json()) as { readonly runs: readonly { readonly endedAt: string }[] }
      return runs.filter(({ endedAt }) => Date.parse(endedAt) > time).length
    }

    it('lists all clusters, worst first', async () => {
      await page.goto(url)
      for (const answer of ['works', 'no node answers'])
        await page.locator('.clusters').getByText(answer).waitFor()
      expect(await page.locator('.clusters h2 a').allInnerTexts()).toEqual(['gone', 'shop'])
    })

    it('records the sizes that only audit checks', async () => {
      const args = ['trend', 'disk-usage', '--config', config, '--cluster', 'shop', '-o', 'json']
      // A new cluster has written no files yet, so its sizes are 0.
      const series = ['N1', 'N2', 'N3'].map((node) => ({ node, latest: expect.any(Number) }))
      expect(JSON.parse((await preflight(args)).stdout)).toMatchObject({ series })
    })

    it('shows within one interval that the configured node was killed, and still sees the others', async () => {
      await page.getByRole('link', { name: 'shop', exact: true }).click()
      await stateOf('n1', 'serving').waitFor()
      await cluster.node('n1').kill()
      const killedAt = Date.now()
      await stateOf('n1', 'unreachable').waitFor()
      // Checks are slow on a busy machine, so they are counted: one that was running, and the next one.
      expect(await checksSince(killedAt)).toBeLessThanOrEqual(2)
      await page.locator('.finding.bad', { hasText: 'health/node-alive' }).waitFor()
      await stateOf('n3', 'serving').waitFor()
      expect((await fetch(`${url}/health/shop`)).status).toBe(503)
      await expect
        .poll(() => alerts.at(-1), soon)
        .toMatchObject({ status: 'firing', effect: expect.stringMatching(/partitions (work|answer)/u) })
      expect(JSON.stringify(alerts)).not.toContain('no node answers')
    })

    it('leads from the alert to its incident, with what to do on the first screen of a phone', async () => {
      incidentPage = await page.context().newPage()
      incidentPage.setDefaultTimeout(50_000)
      await incidentPage.setViewportSize({ width: 390, height: 844 })
      await incidentPage.goto(alerts.at(-1)?.link ?? '')
      expect(await incidentPage.locator('h1').innerText()).toMatch(/Ongoing: shop: .*n1/u)
      const step = incidentPage.locator('#advice .steps li').first()
      expect(await step.innerText()).toMatch(/start/iu)
      expect((await step.boundingBox())?.y).toBeLessThan(800)
    })

    it('lets a new process with --record find the other nodes', async () => {
      const { stdout } = await preflight([
        'check',
        '--config',
        config,
        '--cluster',
        'shop',
        '--record',
        '-o',
        'json',
      ])
      const { nodes } = (JSON.parse(stdout) as Report).cluster
      expect(nodes.filter(({ state }) => state === 'unreachable').map(({ name }) => name)).toEqual(['n1'])
    })

    it('reports that the incident gets worse with a second node, also through Alertmanager', async () => {
      const { incident } = alerts.at(-1) ?? expect.unreachable()
      await cluster.node('n2').kill()
      await expect
        .poll(() => alerts.at(-1), soon)
        .toMatchObject({ incident, change: 'worse', effect: expect.stringContaining('All calls wait') })
      const outage = {
        labels: { incident, cluster: 'shop', severity: 'critical' },
        annotations: { description: expect.stringContaining('All calls wait') },
        generatorURL: incidentPage.url(),
      }
      await expect.poll(active, soon).toMatchObject([outage])
      await expect
        .poll(() => notified.findLast(({ status }) => status === 'firing'), soon)
        .toMatchObject(outage)
    })

    it('reports that it gets better and ends, each change once', async () => {
      await cluster.node('n2').start()
      await expect
        .poll(() => alerts.at(-1), soon)
        .toMatchObject({ change: 'better', effect: expect.stringMatching(/partitions (work|answer)/u) })
      await cluster.node('n1').start()
      await stateOf('n1', 'serving').waitFor()
      await expect.poll(() => alerts.at(-1)?.change, soon).toBe('resolved')
      await expect.poll(active, soon).toEqual([])
      expect(new Set(alerts.map(({ id }) => id)).size).toBe(alerts.length)
    })

    it('shows the end on the open page of the incident, with all its messages', async () => {
      await incidentPage.getByRole('heading', { level: 1, name: /Resolved: shop: .*stalled/u }).waitFor()
      expect(await incidentPage.locator('.hero').innerText()).toMatch(
        /is over\.\s+Lasted \d.*began .*UTC.*ended /su,
      )
      const own = alerts.filter(({ link }) => link === incidentPage.url())
      expect(await incidentPage.locator('#messages li').count()).toBe(own.length)
      expect(await incidentPage.locator('#events').innerText()).toMatch(/n1 \(N\d\) was unreachable/u)
      expect(await incidentPage.locator('.steps').count()).toBe(0)
      await incidentPage.close()
    })

    it('shows the value of a chart under the pointer with its time, also after the next check', async () => {
      const figure = page.locator('figure', { has: page.locator('#trend-findings') })
      const chart = figure.locator('.u-over')
      const shown = () => figure.locator('.ends > *').allInnerTexts()
      const data = async () =>
        JSON.parse((await figure.locator('.chart').getAttribute('data-points')) ?? '') as readonly number[][]
      const [times = [], values = []] = await data()
      const [first = 0] = times
      const atFirst = [
        String(values[0]),
        expect.stringContaining(`${new Date(first * 1_000).toISOString().slice(11, 19)} UTC`),
      ]
      await chart.hover({ position: { x: 1, y: 20 } })
      await expect.poll(shown, soon).toEqual(atFirst)
      await expect.poll(async () => (await data())[0]?.length, soon).toBeGreaterThan(times.length)
      expect(await shown()).toEqual(atFirst)
      await page.locator('h1').hover()
      await expect.poll(shown, soon).toEqual([expect.any(String), `highest shown ${Math.max(...values)}`])
    })

    it('shows the past incident in UTC, and leads through its report back to the cluster', async () => {
      // A node that starts again can also be seen as hung, until it has opened its data.
      await laneOf('n1').locator('.bad[data-text="unreachable"]').first().hover()
      expect(await page.locator('#tooltip').innerText()).toMatch(/^unreachable\n.* UTC – .* UTC$/u)
      expect(Number.parseFloat(await page.locator('.availability strong').innerText())).toBeLessThan(100)
      const link = page.locator('#timeline').getByRole('link', { name: 'incident' }).first()
      expect(alerts.map((alert) => alert.link)).toContain(`${url}${await link.getAttribute('href')}`)
      await page.goto(`${url}/alerts?cluster=shop`)
      // The alert that resolves the incident names the problem too, and has the report without it.
      const row = page
        .locator('.alerts li', { hasText: /all \d+ partitions are stalled/u, hasNotText: /resolved/iu })
        .first()
      const time = row.locator('time')
      expect(await time.innerText()).toContain(`${(await time.getAttribute('datetime'))?.slice(11, 19)} UTC`)
      const id = await row.getAttribute('id')
      await row.getByRole('link').click()
      await page.locator(`#${id}`).getByRole('link', { name: 'Report' }).click()
      await page.getByText('This is a past report').waitFor()
      await page.getByText('All calls wait.').first().waitFor()
      await page
        .getByRole('link', { name: /^Runbook: /u })
        .first()
        .click()
      expect(await page.locator('h2').first().innerText()).toBe('What to do')
      await page.getByRole('link', { name: 'shop', exact: true }).click()
      await page.locator('#timeline').waitFor()
    })

    it('has metrics that promtool accepts', async () => {
      if (promtool.skip !== undefined) return
      const input = await (await fetch(`${url}/metrics`)).text()
      const { all } = await execa(promtool.path, ['check', 'metrics'], {
        input,
        all: true,
        reject: false,
        timeout: 30_000,
      })
      expect(all).toBe('')
      expect(input).toMatch(/^restate_preflight_serve_up\b/m)
      expect(input).toMatch(/^restate_preflight_alert_failures_total\b/m)
    })

    it.each([
      ['light', 375],
      ['dark', 1440],
    ] as const)('is accessible and fits the screen: %s, %i px', async (colorScheme, width) => {
      const trouble: string[] = []
      page.on('console', (message) => trouble.push(message.text()))
      page.on('pageerror', ({ message }) => trouble.push(message))
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height: 900 })
      const incident = new URL(alerts.at(-1)?.link ?? '').pathname
      for (const path of [
        '/',
        '/alerts',
        '/incidents',
        incident,
        '/checks/health/node-alive',
        '/clusters/shop',
      ]) {
        await page.goto(url + path)
        await page.locator('#connection.live').waitFor()
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
        await page.evaluate(axe.source)
        const violations = await page.evaluate<
          readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[]
        >('axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => violations)')
        expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([])
      }
      expect(trouble).toEqual([])
    })

    it('keeps the focus when it changes', async () => {
      await page.getByRole('link', { name: '7d' }).focus()
      const checked = await page.locator('.hero time').getAttribute('datetime')
      await page.locator(`.hero time:not([datetime="${checked}"])`).waitFor()
      expect(await page.evaluate('document.activeElement?.textContent')).toBe('7d')
    })

    it('marks the page as outdated while the server does not answer', async () => {
      serving.kill('SIGSTOP')
      await page.getByText('This page is outdated').waitFor()
      expect(await page.title()).toMatch(/^Outdated: /u)
      serving.kill('SIGCONT')
      await page.locator('#connection.live').waitFor()
    })

    it('loads the configuration again on SIGHUP, and reports an invalid one', async () => {
      serving.kill('SIGHUP')
      await expect.poll(() => log, soon).toContain('the configuration was loaded again')
      await writeFile(config, 'clustres: {}')
      await page.locator('.problem', { hasText: 'the earlier one stays in use' }).waitFor()
      expect((await fetch(`${url}/api/clusters/shop`)).status).toBe(200)
    })

    it('ends with exit code 0', async () => {
      serving.kill('SIGTERM')
      expect((await serving).exitCode).toBe(0)
    })
  },
)
