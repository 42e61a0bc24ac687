import { writeFile } from 'node:fs/promises'
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import {
  type CounterService,
  registerService,
  serveCounter,
} from '../../bench/truth-proof/counter-service.ts'
import { eventually } from '../src/eventually.ts'
import { check, findingOf, fixture, problems } from '../src/preflight.ts'
import { solve } from '../src/solve.ts'

const id = 'services/deployments-answer'

/** The steps build on each other. */
describe('a service that is stopped during a call', () => {
  let cluster: LocalCluster
  let service: CounterService

  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: 1 })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    service = await serveCounter()
    await registerService(adminUrl(), service)
    await writeFile(
      fixture('services.config.json'),
      JSON.stringify({
        plugins: ['@restate-preflight/plugin-services'],
        collectors: { 'services.deployments': { options: { adminUrl: adminUrl() } } },
      }),
    )
  })
  afterAll(async () => {
    await service[Symbol.asyncDispose]()
    await cluster.stop()
  })

  const adminUrl = () => cluster.nodes[0]?.adminUrl ?? ''
  const services = () => ['services', '--config', fixture('services.config.json')]
  const judged = () => check(cluster.addresses[0] ?? '', { args: [...services(), '--confirm', 'off'] })
  const call = async (key: string) => {
    const url = `${cluster.nodes[0]?.ingressUrl}/Counter/${key}/addLater/send`
    const { ok } = await fetch(url, { method: 'POST' })
    expect(ok).toBe(true)
  }
  const untilFound = () => vi.waitFor(async () => findingOf(await judged(), id), eventually)

  it('is found with the call that waits for it, until it runs again', async () => {
    expect(problems(await judged())).toEqual([])
    await call('a')
    await service[Symbol.asyncDispose]()
    expect(await untilFound()).toMatchObject({
      severity: 'high',
      key: expect.stringMatching(/^dp_/),
      summary: `Counter does not answer at ${service.uri}/, and 1 invocation waits for it`,
    })

    const restart = async () => {
      service = await serveCounter(Number(new URL(service.uri).port))
    }
    await solve(cluster, {
      args: services(),
      faults: [
        {
          fault: 'A service is down while an invocation waits for it',
          finds: ['services/deployments-answer silent'],
          byHand: { after: restart },
        },
      ],
    })
    expect(problems(await judged())).toEqual([])
  })
})
