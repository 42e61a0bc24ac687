import { readFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { text } from 'node:stream/consumers'
import { facts, valueOf } from '@restate-preflight/core'
import { factOf, lifecycleOf } from '@restate-preflight/core/host'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openCluster, parseAddresses, parseAddressMap, type ClusterOptions } from '../src/index.ts'
import { listen } from './support/fake-node.ts'
import { serving } from './support/serving.ts'

let simulated: SimulatedCluster
beforeAll(async () => {
  simulated = await simulate({ nodes: 2, partitions: 2 })
})
afterAll(() => simulated.stop())

const collect = async (options: Partial<ClusterOptions> = {}) => {
  await using cluster = openCluster({ addresses: parseAddresses(simulated.addresses), ...options })
  return await cluster.collect()
}

const serve = async (listener: RequestListener) => {
  const server = createServer(listener)
  const url = `http://127.0.0.1:${await listen(server)}`
  return {
    url,
    [Symbol.dispose]: () => {
      server.close()
      server.closeAllConnections()
    },
  }
}

/** Answers the health request like an ingress, and probes with this status. */
const answering =
  (status: number, body = ''): RequestListener =>
  ({ url }, response) =>
    void (url?.endsWith('/restate/health') === true
      ? response.end('{}')
      : response.writeHead(status).end(body))

/** The results for the configured URL. */
const through = async (url: string, token?: string) => {
  const snapshot = await collect({ ingress: { url: new URL(url), token } })
  const { answered, unanswered, error } = valueOf(snapshot, facts.probes)?.ingresses[0] ?? {}
  return { answered, unanswered, code: error?.code }
}

describe('probes', () => {
  it('try each partition through the ingress of each node', async () => {
    expect(valueOf(await collect(), facts.probes)?.ingresses).toMatchObject([
      { node: 'N1', answered: [0, 1], unanswered: [], error: null },
      { node: 'N2', answered: [0, 1], unanswered: [], error: null },
    ])
  })

  it('use the address map, and name an ingress that stays silent', async () => {
    const own = valueOf(await collect(), facts.probes)?.ingresses[1]?.address ?? ''
    using silent = await serve(({ url }, response) => void (url === '/restate/health' && response.end('{}')))
    const snapshot = await collect({ addressMap: parseAddressMap({ [own]: silent.url }) })
    expect(lifecycleOf(snapshot).outages.map((outage) => 'path' in outage && outage.path)).toEqual([
      { part: 'ingress', ingress: 'N2', nodes: ['N2'], partitions: [0, 1] },
    ])
  })

  it('send the token to the configured URL, below its path, and keep it out of the snapshot', async () => {
    const seen = new Set<string>()
    using proxy = await serve((request, response) => {
      seen.add(`${request.url?.split('/restate/')[0]} ${request.headers.authorization}`)
      answering(404, '{"message":"invocation not found"}')(request, response)
    })
    const snapshot = await collect({ ingress: { url: new URL(`${proxy.url}/shop/`), token: 'sesame' } })
    expect(valueOf(snapshot, facts.probes)?.ingresses[0]).toMatchObject({ node: null, answered: [0, 1] })
    expect([...seen]).toEqual(['/shop Bearer sesame'])
    expect(JSON.stringify(snapshot)).not.toContain('sesame')
  })

  it.each([
    [401, [], 'RP2403'],
    [404, [], 'RP2402'],
    [503, [0, 1], undefined],
    [504, [0, 1], undefined],
  ])('do not count the status %i as an answer', async (status, unanswered, code) => {
    using proxy = await serve(answering(status))
    expect(await through(proxy.url)).toEqual({ answered: [], unanswered, code })
  })

  it.each<[number, Parameters<typeof serve>[0]]>([
    [429, answering(429)],
    [503, (_, response) => response.writeHead(503).end()],
  ])('take the status %i for a refusal, if no request gets through', async (refusedWith, respond) => {
    using proxy = await serve(respond)
    const snapshot = await collect({ ingress: { url: new URL(proxy.url) } })
    expect(valueOf(snapshot, facts.probes)?.ingresses[0]).toMatchObject({
      answered: [],
      refusedWith,
      error: null,
    })
  })

  it.concurrent.each<[string, (count: number) => number | null, number]>([
    ['refuses a burst', (count) => (count === 2 ? 503 : 404), 0],
    ['still refuses because of the last burst', (count) => (count === 1 || count > 4 ? 404 : 503), 0],
    ['delays a burst', (count) => (count === 2 ? null : 404), 0],
    ['has one silent backend of three', (count) => (count % 3 === 2 ? null : 404), 1],
    ['refuses a burst in front of an outage', (count) => [200, 404, 503][count] ?? 504, 1],
  ])('are repeated slowly if a proxy %s', async (_, statusOf, failed) => {
    let count = 0
    using proxy = await serve((_request, response) => {
      const status = statusOf(count++)
      if (status !== null) response.writeHead(status).end('invocation not found')
    })
    const { answered, unanswered } = await through(proxy.url)
    expect([answered?.length, unanswered?.length]).toEqual([2 - failed, failed])
  })

  it.concurrent.each<[string, number, (count: number) => boolean, number, number, boolean]>([
    ['only the greeting', 503, (count) => count === 0, 1, 4, false],
    ['the end of a burst', 503, (count) => count === 2, 1, 8, false],
    ['the end of a burst', 429, (count) => count >= 2, 1, 3, false],
    ['a whole burst', 429, (count) => count === 1 || count === 2, 2, 4, false],
    ['one request of three', 503, (count) => count % 3 === 2, 4, 12, true],
    ['one request of five', 503, (count) => count % 5 === 2, 4, 18, true],
  ])(
    'keep the refusals of a proxy that refuses %s with %i',
    { timeout: 60_000 },
    async (_, status, refuses, count, requests, hasFailed) => {
      let received = 0
      using proxy = await serve((_request, response) => {
        response.writeHead(refuses(received++) ? status : 404).end('invocation not found')
      })
      const snapshot = await collect({ ingress: { url: new URL(proxy.url) } })
      expect(valueOf(snapshot, facts.probes)?.ingresses[0]?.refusals).toEqual({ status, count, requests })
      expect(lifecycleOf(snapshot).outages.map(({ because }) => because)).toEqual(
        hasFailed ? ['refused'] : [],
      )
    },
  )

  it.concurrent.each([
    [undefined, 20],
    [0, 4],
  ])(
    'with %s ms for it, confirm a limit whose refusals are scattered with %i answers',
    async (confirmMs, answers) => {
      let received = 0
      using proxy = await serve((_request, response) => {
        response.writeHead(received++ === 1 ? 503 : 404).end('invocation not found')
      })
      await using large = await simulate({ nodes: 1, partitions: 24 })
      const ingress = { url: new URL(proxy.url), confirmMs }
      await using cluster = openCluster({ addresses: parseAddresses(large.addresses), ingress })
      const [probes] = valueOf(await cluster.collect(), facts.probes)?.ingresses ?? []
      expect(probes?.answered).toHaveLength(24)
      expect(probes?.refusals).toEqual({ status: 503, count: 1, requests: 25 + answers })
    },
  )

  it('show nothing about the cluster if the port is closed', async () => {
    const gone = await serve(answering(404))
    gone[Symbol.dispose]()
    expect(await through(gone.url)).toEqual({ answered: [], unanswered: [], code: 'RP2401' })
  })

  it('use the CA and the client certificate of the cluster', async () => {
    const pem = (name: string) => readFileSync(new URL(`tls/${name}`, import.meta.url))
    const ca = pem('ca.pem')
    const own = { ca, cert: pem('server.pem'), key: pem('server.key'), requestCert: true }
    await using proxy = await serving(createSecureServer(own, answering(404, 'invocation not found')))
    const url = `https://127.0.0.1:${proxy.port}`
    expect(await through(url)).toMatchObject({ code: 'RP2401' })
    const tls = { ca, cert: pem('client.pem'), key: pem('client.key') }
    const snapshot = await collect({ ingress: { url: new URL(url) }, tls })
    expect(valueOf(snapshot, facts.probes)?.ingresses[0]).toMatchObject({ answered: [0, 1], error: null })
  })

  it('can be switched off', async () => {
    const before = simulated.asked().get('/restate/health')
    const snapshot = await collect({ ingress: { probes: false } })
    expect(factOf(snapshot, facts.probes)).toMatchObject({ error: { code: 'RP2404' } })
    expect(simulated.asked().get('/restate/health')).toBe(before)
  })
})

describe('queries', () => {
  /** An Admin API without calls. Its queries hang unless it `answers`. `asked` resolves at the first one. */
  const adminApi = async (answers: boolean) => {
    const [asked, closed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const paths: string[] = []
    const queries: string[] = []
    const server = await serve((request, response) => {
      const lists = {
        version: '1.8.1',
        max_admin_api_version: 3,
        deployments: [],
        services: [],
        subscriptions: [],
      }
      paths.push(request.url ?? '')
      if (request.url !== '/query') return void response.end(JSON.stringify(lists))
      response.on('close', closed.resolve)
      void text(request).then((body) => {
        queries.push(/restate-preflight: (\w+)/.exec(body)?.[1] ?? '')
        if (answers) response.end('{"rows":[{"count":0}]}')
        asked.resolve()
      }, closed.resolve)
    })
    const admin = async () => ({ url: server.url, tls: {}, timeoutMs: 600_000 })
    return { ...server, admin, paths, queries, asked: asked.promise, closed: closed.promise }
  }
  /** An ingress that only answers probes once a query has arrived. */
  const ingressAfter = (asked: Promise<void>, status: number) =>
    serve((request, response) => {
      const answer = () => answering(status, '{"message":"invocation not found"}')(request, response)
      if (request.url === '/restate/health') answer()
      else void asked.then(answer)
    })

  it('wait for the last node, but the Admin API is contacted before', async () => {
    using api = await adminApi(true)
    await using hanging = await simulate()
    await hanging.hang('n3')
    const timeouts = { connectTimeoutMs: 600_000, rpcTimeoutMs: 600_000 }
    await using cluster = openCluster({
      addresses: parseAddresses(hanging.addresses.slice(0, 1)),
      admin: api.admin,
      ...timeouts,
    })
    void cluster.collect()
    await expect.poll(() => api.paths, { timeout: 30_000 }).toEqual(['/version'])
  })

  it('are sent during the probes, and count no calls if there are none', async () => {
    using api = await adminApi(true)
    using ingress = await ingressAfter(api.asked, 404)
    const snapshot = await collect({ admin: api.admin, ingress: { url: new URL(ingress.url) } })
    expect(valueOf(snapshot, facts.probes)?.ingresses[0]).toMatchObject({ answered: [0, 1] })
    expect(valueOf(snapshot, facts.invocations)).toEqual({ open: [], succeeded: [], delivering: [] })
    expect(api.queries.filter((name) => name !== 'registry')).toEqual(['size', 'size'])
  })

  it.each([
    ['hang', false],
    ['were answered', true],
  ])('that %s end and are not used if a partition does not answer its probe', async (_, answers) => {
    using api = await adminApi(answers)
    using ingress = await ingressAfter(api.asked, 504)
    const addresses = parseAddresses(simulated.addresses)
    await using cluster = openCluster({ addresses, admin: api.admin, ingress: { url: new URL(ingress.url) } })
    const snapshot = await cluster.collect()
    await api.closed
    const dropped = { status: 'unavailable', error: { code: 'RP4023', message: 'not all partitions answer' } }
    expect([factOf(snapshot, facts.invocations), factOf(snapshot, facts.services)]).toMatchObject([
      dropped,
      dropped,
    ])

    expect(factOf(await cluster.collect(), facts.invocations)).toMatchObject(dropped)
    // The second read does not even begin.
    expect(api.paths.filter((path) => path === '/version')).toHaveLength(1)
  })
})
