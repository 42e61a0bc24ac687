import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveServices,
  type ServerVersion,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, fixture, preflight, problems, type Report } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { release, releaseTargets, startUnusualCalls, unusualServices } from './workloads.ts'

const ingressLimit = 12

/** Outages of handlers and of the ingress on a real server, with the default limits. The steps build on each other. */
export const describeOutages = (version: ServerVersion): void => {
  describe(`what callers experience on Restate ${version}`, () => {
    stopAfterFailure()
    const running = new AsyncDisposableStack()
    let cluster: LocalCluster
    let developer: Developer

    beforeAll(async () => {
      const env = { RESTATE_INGRESS__CONCURRENT_API_REQUESTS_LIMIT: String(ingressLimit) }
      cluster = running.use(await startCluster({ nodes: 1, version, env }))
      await cluster.provision({ partitions: 2 })
      await cluster.waitUntilServing({ settled: false })
      developer = developerAt(cluster.node('n1'))
      await developer.register(running.use(await serveServices(unusualServices, cluster)))
    })
    afterAll(() => running.disposeAsync())

    const alone = (...args: readonly string[]) =>
      preflight([...args, '--admin-url', cluster.node('n1').adminUrl])
    const judged = async (...args: readonly string[]) =>
      JSON.parse((await alone('check', '-o', 'json', ...args)).stdout) as Report
    const outagesIn = ({ cluster }: Report) => cluster.outages.map(({ problem }) => problem).toSorted()
    const deploy = async (isBroken: boolean) =>
      developer.register(running.use(await serveServices(release(isBroken), cluster)))
    const callAll = async (times: number, how: 'call' | 'send') => {
      for (let round = 0; round < times; round++)
        await Promise.all(releaseTargets.map((target) => developer[how](target)))
    }

    it('claims nothing about services that were not called', async () => {
      expect(await alone('check')).toMatchObject({
        exitCode: 0,
        stdout: expect.stringMatching(
          /^✓ .*: nothing is stuck[^]*The 2 services had no traffic in the last 15 min/,
        ),
      })
    })

    it('finds each broken handler of a release, and none of the unusual ones', async () => {
      await startUnusualCalls(developer)
      await deploy(false)
      await callAll(25, 'call')
      const before = await judged()
      expect(before).toMatchObject({ verdict: 'ok', findings: [] })
      expect(before.cluster.impact.effect).toMatch(
        /^\d+ calls succeeded in the last 15 min, and 11 ended with an error\.$/,
      )

      await deploy(true)
      await callAll(5, 'send')
      expect((await judged()).gate.exitCode).toBe(1)
      const stuck = ['Shop/search', 'Till/book'].map((handler) => `all calls to ${handler} are stuck`)
      const failing = ['add', 'pay', 'ship'].map((handler) => `all calls to Shop/${handler} fail`)
      const report = await vi.waitFor(async () => {
        const latest = await judged()
        expect(problems(latest).toSorted()).toEqual(
          ['all-end-in-error', 'all-fail', 'all-stuck', 'all-stuck'].map(
            (message) => `services/calls-succeed ${message} cluster`,
          ),
        )
        return latest
      }, eventually)
      expect(outagesIn(report)).toEqual([...failing, ...stuck].toSorted())
      expect(report.cluster.impact.effect).toMatch(/^Since revision 2 was registered \d+ (?:s|min) ago\. /)
      expect(report.findings.find(({ message }) => message === 'all-fail')?.details).toMatch(
        /^Error: RT0007, cart is undefined\. It began with revision 2, /,
      )
    })

    it('lets the cure be deployed, and follows the limits of a handler', async () => {
      const outages = { Shop: 'off', 'Shop/pay': { calls: 5 }, 'Till/book': { after: '1h' } }
      await writeFile(fixture(`outages-${version}.json`), JSON.stringify({ outages }))
      const [gate, limited] = await Promise.all([
        preflight([
          'gate',
          'pre-deploy',
          '--admin-url',
          cluster.node('n1').adminUrl,
          '--',
          'echo',
          'deployed',
        ]),
        judged('--config', fixture(`outages-${version}.json`)),
      ])
      expect(gate).toMatchObject({ exitCode: 0, stdout: 'deployed' })
      expect(gate.stderr.replaceAll(/\s+/g, ' ')).toMatch(
        /^▲ .*all calls to .*This outage does not affect the result in the profile pre-deploy\..*no fabric address.*Passed with grade [DF]: .* running echo/,
      )
      expect(outagesIn(limited)).toEqual(['all calls to Shop/pay fail'])
    })

    it('passes after the advice to roll back', async () => {
      const rollBack = async () => {
        await deploy(false)
        // The advice says that calls which have started stay on the broken deployment. One of them holds the key.
        const open = await developer.sql<{ readonly id: string }>(
          "SELECT id FROM sys_invocation WHERE target_service_name = 'Till' AND status IN ('running', 'suspended')",
        )
        for (const { id } of open) await developer.admin('PATCH', `/invocations/${id}/kill`)
        // Other calls still hang on the broken deployment, so only a success ends the outage.
        await callAll(1, 'call')
      }
      await solve(cluster, {
        args: ['services'],
        faults: [
          {
            fault: 'A release ends each call of a handler with an error, and never ends those of another',
            finds: ['services/calls-succeed all-end-in-error', 'services/calls-succeed all-stuck'],
            byHand: { after: rollBack },
          },
        ],
      })
      expect(outagesIn(await judged())).toEqual([])
      // These calls would stay a finding in the next steps.
      const hanging = await developer.sql<{ readonly id: string }>(
        "SELECT id FROM sys_invocation WHERE target = 'Shop/search' AND status <> 'completed'",
      )
      for (const { id } of hanging) await developer.admin('PATCH', `/invocations/${id}/kill`)
    })

    it('waits for an endpoint that has just stopped, and fails only if it stays down', async () => {
      // With the default policy, the attempt after the restart can come later than 10 s after the first.
      const options = { retryPolicy: { maxAttempts: 1_000, maxInterval: 1_000 } }
      const ping = (name: string) => [service({ name, handlers: { ping: async () => undefined }, options })]
      const [back, gone] = await Promise.all([
        serveServices(ping('Back'), cluster),
        serveServices(ping('Gone'), cluster),
      ])
      const stop = async (name: string, endpoint: typeof back) => {
        await developer.register(endpoint)
        await developer.call(`${name}/ping`)
        await endpoint[Symbol.asyncDispose]()
        for (let count = 0; count < 6; count++) await developer.send(`${name}/ping`)
      }
      await stop('Back', back)
      const restarted = delay(6_000).then(async () => running.use(await serveServices(ping('Back'), back)))
      await delay(2_500)
      const passed = await judged()
      expect(passed.gate.exitCode, outagesIn(passed).join()).toBe(0)
      await restarted

      await stop('Gone', gone)
      await delay(5_000)
      const report = await judged()
      expect(report.gate.exitCode).toBe(1)
      expect(report.cluster.impact).toMatchObject({
        problem: 'all calls to Gone/ping fail',
        effect: expect.stringContaining(`6 calls wait. Restate cannot reach Gone at ${gone.uri}/.`),
      })
      expect(problems(report).filter((problem) => !problem.includes(' retried '))).toEqual([
        'services/deployments-answer silent cluster',
      ])
    })

    it('finds an ingress that refuses calls, because waiting callers use up its limit', async () => {
      const { address, ingressUrl } = cluster.node('n1')
      const reminders = () =>
        developer.sql<{ readonly id: string }>(
          "SELECT id FROM sys_invocation WHERE target_handler_name = 'remind' AND status <> 'completed'",
        )
      const before = (await reminders()).length
      const stop = new AbortController()
      const waiting: Promise<Response>[] = []
      // Idle connections hold places too, and free them when they close, so callers keep arriving.
      const arriving = (async () => {
        for (; !stop.signal.aborted; await delay(50))
          waiting.push(fetch(`${ingressUrl}/Office/remind`, { method: 'POST' }))
      })()
      await vi.waitFor(async () => expect(await reminders()).toHaveLength(before + ingressLimit), eventually)
      const [report, waited] = await Promise.all([
        check(address, { args: ['health', '--settle', '0'] }),
        preflight(['wait', '--for', 'serving', '-s', address, '--timeout', '3s']),
      ])
      expect([report.gate.exitCode, report.scope.calls.status, waited.exitCode]).toEqual([1, 'examined', 4])
      expect(report.cluster.impact.problem).toBe('n1 (N1) refuses calls with HTTP 429')
      expect(findingOf(report, 'health/calls-answered').confirmation).toBe('confirmed')

      const cancel = async () => {
        stop.abort()
        await arriving
        for (const { id } of await reminders()) await developer.admin('PATCH', `/invocations/${id}/cancel`)
        await Promise.all(waiting)
      }
      await solve(cluster, {
        args: ['health'],
        faults: [
          {
            fault: 'Waiting callers use up the limit of the ingress',
            finds: ['health/calls-answered refused'],
            byHand: { before: cancel },
          },
        ],
      })
    })
  })
}
