// @module-tag advice
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { developerAt, type LocalCluster, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type CounterService, registerService, serveCounter } from '@restate-preflight/local-cluster/harness'
import { type Context, service as defineService } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, listFixes, preflight, problems, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

let cluster: LocalCluster
const { ctl, idOf, restart } = operatorOf(() => cluster)
const look = (): Promise<Report> =>
  check(cluster.node('n1').address, { args: ['--settle', '0', '--confirm', 'off'] })
const untilFound = (id: string) => vi.waitFor(async () => findingOf(await look(), id), eventually)

describe('a single node with unusual settings', () => {
  stopAfterFailure()
  let service: CounterService
  beforeAll(async () => {
    service = await serveCounter()
    cluster = await startCluster({
      driver: 'processes',
      nodes: 1,
      env: { RESTATE_INGRESS__REQUEST_SIZE_LIMIT: '1KiB' },
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    await developerAt(cluster.node('n1')).register(service)
  })
  afterAll(async () => {
    await cluster.stop()
    await service[Symbol.asyncDispose]()
  })

  const call = async (input = '', timeoutMs = 120_000): Promise<void> => {
    const response = await fetch(`${cluster.node('n1').ingressUrl}/Counter/key/add`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(input),
      signal: AbortSignal.timeout(timeoutMs),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`${response.status} ${text}`)
  }
  const sendTooLarge = async (times: number): Promise<void> => {
    for (let sent = 0; sent < times; sent++) await expect(call('x'.repeat(2_000))).rejects.toThrow(/^413/)
  }
  const expectNoAlarm = async (): Promise<void> => {
    const report = await check(cluster.node('n1').address)
    expect(problems(report)).toEqual([])
    expect(report.scope.calls).toEqual({ status: 'examined' })
  }

  it('raises no alarm for probes and a few bad clients', async () => {
    await expectNoAlarm()
    await sendTooLarge(10)
    await expectNoAlarm()
  })

  it('names the size limit while all callers exceed it', async () => {
    await sendTooLarge(150)
    const { stdout } = await preflight(['check', '-s', cluster.node('n1').address])
    expect(await look()).toMatchObject({ gate: { exitCode: 0 }, scope: { calls: { isInDoubt: true } } })
    expect(stdout).not.toContain(' works')
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /admitted \d+ requests, but answered no call.* HTTP 413: `ingress.request-size-limit` is only 1.0 KiB/,
    )
    await call()
    await expectNoAlarm()
  })

  it('raises no alarm for callers that still wait', async () => {
    const wait = (context: Context): Promise<void> => context.sleep(600_000)
    await using sleeper = await serveServices([
      defineService({ name: 'Sleeper', handlers: { wait }, options: { inactivityTimeout: 1 } }),
    ])
    await registerService(cluster.node('n1'), sleeper)
    await restart('n1')
    await cluster.waitUntilServing({ settled: false })
    const callers = Array.from({ length: 120 }, () =>
      fetch(`${cluster.node('n1').ingressUrl}/Sleeper/wait`, { method: 'POST' }).catch(() => undefined),
    )
    const asleep = () =>
      developerAt(cluster.node('n1')).sql("select id from sys_invocation where status = 'suspended'")
    await vi.waitFor(async () => expect(await asleep()).toHaveLength(callers.length), eventually)
    await expectNoAlarm()
  })

  it('names a proxy that does not reach the service, until NO_PROXY is set', async () => {
    await using proxy = createServer((_, response) => response.writeHead(502).end()).listen(0, '127.0.0.1')
    await once(proxy, 'listening')
    const env = { HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }
    await restart('n1', { env })
    await cluster.waitUntilServing({ settled: false })
    for (let key = 0; key < 10; key++)
      await fetch(`${cluster.node('n1').ingressUrl}/Counter/${key}/add/send`, { method: 'POST' })
    const { details, actions } = await untilFound('services/deployments-answer')
    expect(details).toContain('n1 (N1) has a proxy')
    expect(listFixes(actions)[0]?.text).toContain('NO_PROXY')
    await followAdvice({ actions: listFixes(actions).slice(0, 1) })
    await restart('n1', { env: { ...env, NO_PROXY: '127.0.0.1' } })
    await cluster.waitUntilServing({ settled: false })
    await call()
  })

  it('does not promise that calls continue with a replication of 2', async () => {
    const ask = async () =>
      (
        await preflight([
          'can-i',
          'restart',
          'n1',
          '--downtime',
          '2m',
          '--wait',
          '5s',
          '-s',
          cluster.node('n1').address,
        ])
      ).stdout.replaceAll(/\s+/g, ' ')
    await ctl('config', 'set', '--replication', '2')
    expect(await ask()).toContain('too few log servers for the log replication')
    await restart('n1')
    await untilFound('consistency/logs-open')
    await expect(call(undefined, 3_000)).rejects.toThrow(/timeout|fetch failed/)
    expect(await ask()).not.toContain('everything continues')
  })
})

describe('nodes with a wrong name', () => {
  stopAfterFailure()
  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: [{}, {}, {}, { deferred: true }] })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  it('advises stopping a copy of a node first', async () => {
    const [copy, id] = [cluster.node('n4'), await idOf('n3')]
    const env = {
      RESTATE_NODE_NAME: 'n3',
      RESTATE_FORCE_NODE_ID: id.slice(1),
      RESTATE_BASE_DIR: join(copy.dataDir, 'own'),
    }
    // It may exit before it answers.
    await copy.start({ env }).catch(() => undefined)
    const { details, actions } = await untilFound('health/log-storage-intact')
    expect(details).toContain(`last started at ${copy.address}`)
    expect(listFixes(actions)[0]?.text).toContain('First stop that copy')
    await copy.untilGone()
    if (cluster.node('n3').running) await cluster.node('n3').kill()
    await ctl('nodes', 'set-storage-state', '--node', id, '--storage-state', 'read-write', '--force')
    await cluster.node('n3').start()
    await cluster.waitUntilServing({ settled: false })
  })

  it('advises restoring the name, and then removing the other entry', async () => {
    const advice = async () =>
      listFixes(findingOf(await look(), 'health/advertised-address-reachable').actions)[0]
    await restart('n3', { env: { RESTATE_NODE_NAME: 'other' } })
    await vi.waitFor(
      async () => expect((await advice())?.text).toContain('(RESTATE_NODE_NAME) to n3'),
      eventually,
    )
    await restart('n3')
    await vi.waitFor(async () => expect((await advice())?.command).toContain('can-i remove N4'), eventually)
  })
})
