// @module-tag advice
import { setTimeout as delay } from 'node:timers/promises'
import {
  defaultVersion,
  developerAt,
  availableVersions,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { describeOutages } from './outage-suite.ts'
import { check, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { release } from './workloads.ts'

for (const version of availableVersions()) if (version !== defaultVersion) describeOutages(version)

it('fails for calls that never start, although no check knows why', async () => {
  const env = { RESTATE_WORKER__DISABLE_SCHEDULER: 'true' }
  await using cluster = await startCluster({ nodes: 1, env })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const developer = developerAt(cluster.node('n1'))
  await using endpoint = await serveServices(release(false), cluster)
  await developer.register(endpoint)
  for (let count = 0; count < 5; count++) await developer.send('Shop/view')
  await delay(2_500)

  const report = await check(cluster.node('n1').address)
  expect(problems(report)).toEqual(['services/calls-succeed all-stuck cluster'])
  expect(report.cluster.impact).toMatchObject({
    problem: 'all calls to Shop/view are stuck',
    effect: expect.stringMatching(/5 calls wait\. The nodes/),
  })
  expect(report.findings[0]?.details).toMatch(/^Calls were accepted, but Restate does not start them\./)
})

it('names the one node that does not reach a service', async () => {
  const roles = ['worker', 'log-server', 'http-ingress'] as const
  await using cluster = await startCluster({
    nodes: [{ name: 'n1' }, { name: 'n2', roles }],
  })
  // Nothing listens on this port.
  await cluster.node('n2').kill()
  await cluster.node('n2').start({ env: { RESTATE_HTTP_PROXY: 'http://127.0.0.1:1' } })
  await cluster.provision({ partitions: 8, logReplication: 1, partitionReplication: 1 })
  await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  await using endpoint = await serveServices(release(false), cluster)
  await developer.register(endpoint)
  const stop = new AbortController()
  const calling = (async () => {
    for (; !stop.signal.aborted; await delay(200)) await developer.send('Shop/view').catch(() => undefined)
  })()

  const report = await vi.waitFor(async () => {
    const latest = await check(cluster.node('n1').address, { args: ['services'] })
    expect(latest.cluster.impact.problem).toBe('many calls to Shop/view fail')
    return latest
  }, eventually)
  expect(report.gate.exitCode).toBe(1)
  expect(report.cluster.impact.effect).toMatch(/They run on n2 \(N\d\)\. Restate cannot reach Shop at /)

  const reconnect = async () => {
    await cluster.node('n2').stopGracefully()
    await cluster.node('n2').start()
  }
  await solve(cluster, {
    args: ['services/calls-succeed'],
    faults: [
      {
        fault: 'One of two nodes does not reach a service',
        finds: ['services/calls-succeed many-fail'],
        byHand: { before: reconnect },
      },
    ],
  })
  stop.abort()
  await calling
})
