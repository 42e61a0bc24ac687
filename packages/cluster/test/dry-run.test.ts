import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { facts } from '@restate-preflight/core'
import { acceptedProtocols, deploymentFacts, factOf } from '@restate-preflight/core/host'
import {
  developerAt,
  serveEndpoint,
  availableVersions,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { handlers, object, serde, service, workflow } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import {
  type DeploymentReads,
  parseDeploymentAddress,
  withDeploymentFacts,
} from '../src/deployments/index.ts'
import { openCluster } from '../src/index.ts'

const schema = { type: 'object', properties: { sku: { type: 'string' } }, required: ['sku'] }
const nothing = async () => undefined
const cart = object({
  name: 'Cart',
  handlers: {
    add: handlers.object.exclusive(
      { input: serde.json.schema(schema), journalRetention: { hours: 2 } },
      nothing,
    ),
    view: handlers.object.shared({ ingressPrivate: true }, nothing),
    hang: () => new Promise<void>(() => undefined),
  },
  options: { idempotencyRetention: { days: 40, minutes: 1, milliseconds: 500 } },
})
const signup = workflow({
  name: 'Signup',
  handlers: { run: nothing },
  options: { workflowRetention: { days: 3 } },
})

/** Passes requests to the Admin API, and keeps the bodies of all that are neither a GET nor a query. */
const recordingProxy = async (target: string) => {
  const writes: unknown[] = []
  const server = createServer((request, response) => {
    const { method = 'GET', url = '' } = request
    void text(request).then(async (body) => {
      if (method !== 'GET' && url !== '/query') writes.push({ method, url, ...(JSON.parse(body) as object) })
      const headers = { accept: 'application/json', 'content-type': 'application/json' }
      const reply = await fetch(target + url, { method, headers, body: body === '' ? null : body })
      response.writeHead(reply.status).end(await reply.text())
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, writes, [Symbol.dispose]: () => server.close().closeAllConnections() }
}

it.each(availableVersions())(
  'leaves the registry of Restate %s unchanged',
  { timeout: 240_000 },
  async (version) => {
    await using local = await startCluster({ driver: 'processes', nodes: 1, version })
    await local.provision({ partitions: 1 })
    await local.waitUntilServing({ settled: false })
    const developer = developerAt(local.node('n1'))
    using proxy = await recordingProxy(local.node('n1').adminUrl)
    const options = { addresses: [], admin: async () => ({ url: proxy.url }) }
    await using cluster = openCluster(options)
    const snapshot = await cluster.collect({ needs: new Set([facts.adminApi.id]) })
    const read = (wanted: DeploymentReads) =>
      withDeploymentFacts(snapshot, wanted, options, AbortSignal.timeout(60_000))
    const outcomeAt = async (uri: string) => {
      const candidate = { ...parseDeploymentAddress(uri), headers: { 'x-key': 's3cr3t' } }
      const fact = factOf(await read({ fact: 'registration', candidate }), deploymentFacts.registration)
      return fact.status === 'collected' ? fact.value.outcome : expect.unreachable(fact.error.message)
    }

    await using first = await serveServices([cart, signup])
    await using second = await serveServices([cart])
    await using otherType = await serveServices([service({ name: 'Cart', handlers: { nothing } })])
    await using echo = await serveEndpoint((request, response) => {
      const manifest = {
        protocolMode: 'BIDI_STREAM',
        minProtocolVersion: 99,
        maxProtocolVersion: 99,
        services: [],
      }
      response.setHeader('content-type', 'application/vnd.restate.endpointmanifest.v4+json')
      if (request.url === '/future/discover') response.end(JSON.stringify(manifest))
      else response.writeHead(403).end(JSON.stringify(request.headers))
    })
    const id = await developer.register(first)
    const asRegistered = await outcomeAt(first.uri)
    await developer.admin('PATCH', '/services/Cart', { public: false })
    const registry = () =>
      Promise.all(
        ['/deployments', `/deployments/${id}`, '/services'].map((path) => developer.admin('GET', path)),
      )
    // Restate lists services and handlers in a random order.
    const sorted = (value: unknown): unknown =>
      JSON.parse(JSON.stringify(value), (_, part: unknown) =>
        Array.isArray(part) ? part.map((one) => JSON.stringify(one)).sort() : part,
      )
    const before = sorted(await registry())

    // The manifest that this machine reads agrees with the one that Restate has stored, apart from the defaults of the server.
    if (asRegistered.kind !== 'known') return expect.unreachable(asRegistered.kind)
    // Restate adds the defaults, which also take room.
    const withoutUnset = JSON.parse(JSON.stringify({ ...asRegistered.manifest, size: undefined })) as object
    expect(asRegistered).toMatchObject({ deployment: id, registered: withoutUnset })
    expect(asRegistered.registered.services).toMatchObject([
      {
        times: { 'idempotency-retention': 3_456_060_500 },
        handlers: [{ input: schema, times: { 'journal-retention': 7_200_000 } }, {}, { isPublic: false }],
      },
      { kind: 'workflow', times: { 'workflow-completion-retention': 259_200_000 } },
    ])

    expect(await outcomeAt(first.uri)).toMatchObject({ registered: { services: [{ isPublic: false }, {}] } })
    expect(await outcomeAt(second.uri)).toMatchObject({
      kind: 'new',
      manifest: { services: [{ isPublic: true }] },
    })
    expect(await outcomeAt(otherType.uri)).toMatchObject({ kind: 'refused', code: 'META0006' })
    const denied = await outcomeAt(`${echo.uri}?key=t0ps3cr3t`)
    expect(denied).toMatchObject({ kind: 'refused', code: 'META0003' })
    expect(JSON.stringify(denied)).not.toContain('s3cr3t')
    const { oldest, newest } = acceptedProtocols(version)
    expect(await outcomeAt(`${echo.uri}/future`)).toMatchObject({
      code: 'META0012',
      message: expect.stringContaining(`are [${oldest}, ${newest}]`) as string,
    })

    expect(sorted(await registry())).toEqual(before)
    expect(proxy.writes).toEqual(
      Array.from({ length: 6 }, () => ({
        method: 'POST',
        url: '/deployments',
        uri: expect.any(String) as string,
        additional_headers: { 'x-key': 's3cr3t' },
        dry_run: true,
        force: false,
      })),
    )

    // This call is not pinned, so only its attempt shows that it needs the deployment.
    await developer.admin('PATCH', '/services/Cart', { public: true })
    await vi.waitFor(() => developer.send('Cart/a/hang'), 60_000)
    await vi.waitFor(async () => {
      expect(factOf(await read({ fact: 'attempts' }), deploymentFacts.attempts)).toMatchObject({
        value: { [id]: 1 },
      })
    }, 60_000)
  },
)
