// @module-tag advice
import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import {
  findFreePorts,
  type LocalCluster,
  type LocalNode,
  startCluster,
} from '@restate-preflight/local-cluster'
import { counterIn, startReceiver } from '@restate-preflight/local-cluster/harness'
import axe from 'axe-core'
import { chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { browser } from '../../src/browser.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, fixture, preflight } from '../../src/preflight.ts'
import { slowDisk, untilWritesTake, whyNoSlowDisk } from '../../src/slow-disk.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const skip = browser.skip ?? whyNoSlowDisk

const limited = (size: string) => ({ env: { RESTATE_NETWORKING__MESSAGE_SIZE_LIMIT: size } })

/** Pauses a leader until another one is elected, and waits until the servers report that. */
const interrupt = async (leader: LocalNode) => {
  await leader.pause()
  await delay(3_000)
  await leader.resume()
  await delay(5_000)
}

// Skipped only without a program or root, which the title shows.
describe.skipIf(skip)(
  `a metadata store that weakens${skip === undefined ? '' : ` (skipped: ${skip})`}`,
  () => {
    stopAfterFailure()
    const running = new AsyncDisposableStack()
    const pageErrors: string[] = []
    let cluster: LocalCluster
    let page: Page
    let alerts: readonly { change: string; severity: string; problem: string }[]
    let served: string
    const { ctl, idOf, restart } = operatorOf(() => cluster)

    const history = () => ['--history', fixture('weak-store.db')]
    const run = async (...args: string[]) => {
      const { stdout, exitCode } = await preflight([...args, '-s', cluster.addresses.join()])
      return `${stdout.replaceAll(/\s+/g, ' ')} exit ${exitCode}`
    }
    const shows = async (args: string[], text: RegExp) => expect(await run(...args)).toMatch(text)
    const alertsAbout = (text: string) =>
      alerts
        .filter(({ problem }) => problem.includes(text))
        .map(({ change, severity }) => `${change} ${severity}`)
    const metrics = async () => (await fetch(`${served}/metrics`)).text()
    const raft = async () => {
      const [, leader, term] =
        /Member +v\d+ +(N\d+) +\[.*?\] +\d+ +\d+ +(\d+)/.exec(await ctl('metadata-server', 'list-servers')) ??
        []
      const [name = ''] = [...(await cluster.nodeIds())].find(([, id]) => id === leader) ?? []
      return { leader: cluster.node(name), term: Number(term) }
    }
    const expectPage = async (title: RegExp) => {
      await page.getByRole('heading', { level: 1, name: title }).waitFor()
      for (const width of [390, 1_280]) {
        await page.setViewportSize({ width, height: 800 })
        await page.reload()
        await page.locator('.chart canvas').first().waitFor()
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
      }
      await page.evaluate(axe.source)
      expect(
        await page.evaluate('axe.run().then(({ violations }) => violations.map(({ id }) => id))'),
      ).toEqual([])
      expect(pageErrors).toEqual([])
    }

    beforeAll(async () => {
      if (browser.skip !== undefined) return
      cluster = running.use(
        await startCluster({ driver: 'processes', nodes: [{}, {}, limited('2MiB')], clusterName: 'shop' }),
      )
      await cluster.provision({ partitions: 2 })
      await cluster.waitUntilServing({ settled: false })
      const counter = running.use(await counterIn(cluster))
      const stopping = new AbortController()
      const listen = `127.0.0.1:${(await findFreePorts(1))[0]}`
      const receiver = running.use(await startReceiver<(typeof alerts)[number]>())
      alerts = receiver.alerts
      await writeFile(fixture('weak-store.yaml'), `serve: { alerts: [{ url: '${receiver.alertsUrl}' }] }`)
      const args = [
        'serve',
        '--config',
        fixture('weak-store.yaml'),
        '-s',
        cluster.addresses.join(),
        '--listen',
        listen,
        '--interval',
        '5s',
        ...history(),
      ]
      const ended = [
        counter.callUntil(stopping.signal),
        preflight(args, { signal: stopping.signal, timeoutMs: 1_200_000 }),
      ]
      running.defer(async () => {
        stopping.abort()
        await Promise.all(ended)
      })
      served = `http://${listen}`
      const chrome = await chromium.launch({ executablePath: browser.path, timeout: 90_000 })
      page = await running.use(chrome).newPage()
      page.setDefaultTimeout(180_000)
      page.on('pageerror', ({ message }) => pageErrors.push(message))
    })
    afterAll(() => running.disposeAsync())

    it('has a page, and the metrics that Grafana queries', async () => {
      const panels = await readFile(
        new URL('../../../docs/examples/recipes/grafana-dashboard.json', import.meta.url),
        'utf8',
      )
      const namesIn = (text: string) => new Set(text.match(/restate_preflight_store_\w+(?=\{)/g))
      await vi.waitFor(
        async () => expect([...namesIn(panels).difference(namesIn(await metrics()))]).toEqual([]),
        eventually,
      )
      await page.goto(`${served}/clusters/default`)
      await page.getByRole('link', { name: 'Metadata store' }).click()
      await expectPage(/store works$/)
      expect(await page.locator('#keys').innerText()).toMatch(/schema_registry\s+1\s/)
    })

    it('records what an operator changes', async () => {
      await fetch(`${cluster.node('n1').adminUrl}/services/Counter`, {
        method: 'PATCH',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ idempotency_retention: '3d' }),
      })
      await cluster.configure({ partitionReplication: 3 })
      await expect
        .poll(() => run('history', '--metadata', ...history()), eventually)
        .toMatch(/partition replication \{node: 2\} → \{node: 3\}/)
      await page.getByText('Counter: idempotency retention 1d → 3d').waitFor()
    })

    it('names a slow disk, and lets only that node stop', async () => {
      // The new replication above moves leaders and logs. On a slow disk, these writes can cost the store its leader, which is another fault.
      await cluster.waitUntilServing()
      await using _ = await slowDisk(cluster.node('n1'), 700)
      await untilWritesTake(cluster.node('n1'), 700)
      await shows(['can-i', 'stop', 'n2'], /Not now.*wait for the disk of n1.* exit 4$/)
      await expectPage(/the disk of n1 .* is slow/)
      await shows(['check', 'audit'], /MEDIUM The disk of n1 \S+ is slow.*An fsync takes \d{3,} ms.* exit 1$/)
      await shows(['status', '--metadata'], /the disk of n1 \S+ is slow/)
      await shows(['can-i', 'stop', 'n2', '--accept', 'weak-members', '--wait', '2m'], /Accepted.* exit 0$/)
      await shows(['plan', 'rolling-restart'], / 1\. n1 /)
      await shows(['can-i', 'stop', 'n1', '--wait', '2m'], / exit 0$/)
      await expect.poll(metrics, eventually).toMatch(/store_member_weak\{.*node="n1".*\} 1\n/)
      expect((await fetch(`${served}/health/default`)).status).toBe(200)
    })

    it('sends one alert about that disk, and one when it has recovered', async () => {
      await expect
        .poll(() => alertsAbout('disk of n1'), eventually)
        .toEqual(['opened medium', 'resolved medium'])
    })

    it('does not count on a follower that cannot receive an entry, until the advice is followed', async () => {
      while ((await vi.waitFor(raft, eventually)).leader.name === 'n3') await interrupt(cluster.node('n3'))
      await cluster.putMetadata('large', { version: 1, bytes: randomBytes(5_000_000) })
      const id = await idOf('n3')
      const entriesBehind = async () => {
        const rows = [
          ...(await ctl('metadata-server', 'list-servers')).matchAll(/(N\d+) +Member .*?\] +(\d+)/g),
        ]
        return Math.max(...rows.map((row) => Number(row[2]))) - Number(rows.find((row) => row[1] === id)?.[2])
      }
      await expect.poll(entriesBehind, eventually).toBeGreaterThan(0)
      await shows(['can-i', 'stop', 'n2'], /member n3 \S+ is stuck.* exit 4$/)
      const report = await check(cluster.addresses.join(), { args: ['health/members-sound'] })
      expect(findingOf(report, 'health/members-sound')).toMatchObject({ message: 'stuck', targets: [{ id }] })
      expect(report.cluster).toMatchObject({ tolerance: { survives: 0 } })
      await restart('n3', limited('32MiB'))
      await shows(['can-i', 'stop', 'n2', '--wait', '2m'], / exit 0$/)
    })

    it('counts elections that no restart explains', async () => {
      // Without a recorded run after the restart above, that restart would explain two of the elections.
      const sinceMs = Date.now()
      await vi.waitFor(async () => {
        const report = (await (await fetch(`${served}/api/clusters/default`)).json()) as {
          run: { startedAt: string }
        }
        expect(Date.parse(report.run.startedAt)).toBeGreaterThan(sinceMs)
      }, eventually)
      const { term } = await vi.waitFor(raft, eventually)
      for (
        let now = await vi.waitFor(raft, eventually);
        now.term < term + 4;
        now = await vi.waitFor(raft, eventually)
      )
        await interrupt(now.leader)
      await expectPage(/\d+ metadata elections/)
      expect(await page.locator('#findings').innerText()).toContain('keeps electing a leader')
      expect(await metrics()).toMatch(/store_repeated_elections\{/)
      expect(await run('trend', 'elections', ...history())).toMatch(/ (?:[4-9]|\d\d) in this time/)
      await expect
        .poll(() => alertsAbout('keeps electing'), eventually)
        .toEqual([expect.stringMatching(/ medium$/)])
    })
  },
)
