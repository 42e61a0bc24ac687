import { readFile } from 'node:fs/promises'
import { createSecureServer } from 'node:http2'
import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { facts } from '@restate-preflight/core'
import { factOf, reviewProvisioning } from '@restate-preflight/core/host'
import { skippedFor } from '@restate-preflight/local-cluster'
import { simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it, vi } from 'vitest'
import { clusterAt } from './support/collecting.ts'
import { closedPort } from './support/fake-node.ts'
import { serving } from './support/serving.ts'

const dns = vi.hoisted(() => ({ ips: [] as readonly string[] }))
vi.mock('node:dns/promises', () => ({
  lookup: async (name: string) =>
    (name.startsWith('127.') ? [name] : dns.ips).map((address) => ({ address })),
}))

/** Only the mocked resolver knows this name, like the headless service of a Kubernetes cluster. */
const host = 'restate-cluster.invalid'
const needs = new Set([facts.ident.id, facts.metrics.id])

const [down, alsoDown, hung, working] = ['127.0.0.2', '127.0.0.3', '127.0.0.4', '127.0.0.1']

/** Accepts connections and never answers, like a stopped process. */
const hangingAt = (port: number) => serving(createServer(), hung, port)

const skip = skippedFor(process.platform === 'linux' ? undefined : 'only Linux has 127.0.0.2 by default')

// The output shows the reason.
describe.skipIf(skip)('a name with the addresses of several nodes', () => {
  it.each([
    ['is down', [down, working, alsoDown]],
    ['hangs', [hung, working]],
    ['is down and the next one hangs', [down, hung, working]],
  ])('leads to a node that works if the first one %s', async (_title, ips) => {
    await using simulated = await simulate()
    const port = Number(new URL(simulated.node('n1').address).port)
    await using _hanging = await hangingAt(port)
    dns.ips = ips
    const url = `http://${host}:${port}`
    await using cluster = clusterAt([url], { connectTimeoutMs: 2_000 })
    const snapshot = await cluster.collect({ needs })
    expect(factOf(snapshot, facts.addressContact, url)).toMatchObject({ value: { node: 'N1' } })
    expect(snapshot.nodes.map(({ key }) => factOf(snapshot, facts.metrics, key).status)).toEqual(
      snapshot.nodes.map(() => 'collected'),
    )
  })

  it('is expanded to all nodes before the cluster is provisioned', async () => {
    await using simulated = await simulate({ from: 'waiting' })
    await using relays = new AsyncDisposableStack()
    const port = await closedPort()
    const pods = ['127.0.0.5', '127.0.0.6', '127.0.0.7']
    for (const [index, address] of simulated.addresses.entries()) {
      const relay = createServer((socket) =>
        pipeline(socket, connect(Number(new URL(address).port), working), socket, () => undefined),
      )
      relays.use(await serving(relay, pods[index], port))
    }
    const reviewFor = async (ips: readonly string[], ...others: readonly string[]) => {
      dns.ips = ips
      await using cluster = clusterAt([host, ...others].map((name) => `http://${name}:${port}`))
      const { lines, plan } = reviewProvisioning(await cluster.collect())
      return [lines[0]?.text, plan !== null]
    }
    expect(await reviewFor(pods)).toEqual(['all 3 nodes answer', true])
    expect(await reviewFor(pods, '127.0.0.6')).toEqual(['all 3 nodes answer', true])
    expect(await reviewFor([...pods, down])).toEqual([
      expect.stringContaining(`no answer from http://${down}`),
      false,
    ])
  })

  it('is resolved again after the node has moved', async () => {
    await using simulated = await simulate()
    const port = Number(new URL(simulated.node('n1').address).port)
    const url = `http://${host}:${port}`
    await using cluster = clusterAt([url], { connectTimeoutMs: 1_000 })
    const contact = async () => factOf(await cluster.collect({ needs }), facts.addressContact, url).status
    dns.ips = [down]
    expect(await contact()).toBe('unavailable')
    dns.ips = [working]
    expect(await contact()).toBe('collected')
  })

  it('is reported with all of them if none works, and with the layer that got furthest', async () => {
    const port = await closedPort()
    await using _hanging = await hangingAt(port)
    const url = `http://${host}:${port}`
    const errorFor = async (ips: readonly string[]) => {
      dns.ips = ips
      await using cluster = clusterAt([url], { connectTimeoutMs: 1_000 })
      const fact = factOf(await cluster.collect({ needs }), facts.addressContact, url)
      return fact.status === 'collected' ? null : fact.error
    }
    expect(await errorFor([down, alsoDown])).toMatchObject({
      code: 'RP2101',
      layers: [url, `DNS: ${host} is ${down}, ${alsoDown}`, 'TCP: connection refused (ECONNREFUSED)'],
    })
    expect(await errorFor([down, hung, alsoDown])).toMatchObject({ code: 'RP3001' })
  })
})

it('requests contain the name instead of the IP address, so that proxies can route them', async () => {
  const pem = (name: string) => readFile(new URL(`tls/${name}`, import.meta.url))
  const names = new Set<string>()
  const proxy = createSecureServer(
    { cert: await pem('server.pem'), key: await pem('server.key'), allowHTTP1: true },
    ({ httpVersion, headers }, response) => {
      names.add(`HTTP/${httpVersion} ${headers.host ?? String(headers[':authority'])}`)
      response.writeHead(404).end()
    },
  )
  proxy.on('secureConnection', ({ servername }: { servername: string }) => names.add(`TLS ${servername}`))
  await using server = await serving(proxy, '::1')
  dns.ips = ['::1']
  const name = `localhost:${server.port}`
  await using cluster = clusterAt([`https://${name}`], { tls: { ca: await pem('ca.pem') } })
  await cluster.collect({ needs })
  expect([...names].toSorted()).toEqual([`HTTP/1.1 ${name}`, `HTTP/2.0 ${name}`, 'TLS localhost'])
})
