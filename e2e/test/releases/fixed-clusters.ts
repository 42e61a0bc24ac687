import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { deployment, failingCalls, invocations, openCalls, service } from '@restate-preflight/testkit'
import { type SimulatedServices, simulate, type Step } from '@restate-preflight/testkit/simulation'

interface FixedCluster {
  readonly isProvisioned?: false
  readonly steps?: readonly Step[]
  readonly services?: SimulatedServices
  readonly hasFabricPort?: false
}

const registered = { deployments: [deployment({ address: 'http://127.0.0.1:1/' })], services: [service()] }
const killed = (...nodes: readonly string[]): readonly Step[] => [
  ...nodes.map((node) => ({ do: 'kill', node }) as const),
  { do: 'advance', ms: 60_000 },
]

const clusters: Readonly<Record<string, FixedCluster>> = {
  healthy: {},
  unprovisioned: { isProvisioned: false },
  'node-down': { steps: killed('n3') },
  'quorum-lost': { steps: killed('n2', 'n3') },
  'admin-only': { hasFabricPort: false },
  'dead-deployment': {
    services: {
      ...registered,
      invocations: invocations([openCalls({ status: 'backing-off', count: 24 })]),
      failingCalls: [failingCalls({ code: 'RT0010', reason: 'connection refused', count: 24 })],
    },
  },
}

/** Starts a cluster of `results.yaml`. Its first node has the default ports, so call it only in a network of its own. */
export const startFixedCluster = async (name: string): Promise<AsyncDisposable> => {
  const stack = new AsyncDisposableStack()
  if (name === 'none') return stack
  const fixed = clusters[name]
  if (fixed === undefined) throw new Error(`There is no cluster "${name}".`)
  const { isProvisioned = true, steps = [], services = registered, hasFabricPort = true } = fixed
  const cluster = stack.use(await simulate({ services, from: isProvisioned ? 'serving' : 'waiting' }))
  await cluster.run([{ do: 'advance', ms: 600_000 }, ...steps])
  if (hasFabricPort) stack.use(await startRelay(cluster.node('n1').address, { from: { port: 5122 } }))
  stack.use(await adminPort(cluster.adminUrl ?? '', services))
  return stack
}

/** Also answers the query of the services plugin of 937a8ccf, which simulated clusters do not know. */
const adminPort = async (adminUrl: string, { failingCalls: failing = [] }: SimulatedServices) => {
  const rows = failing.map(({ deployment, service, count }) => ({
    deployment,
    service,
    invocations: count,
    paused: 0,
  }))
  const answer = async (path: string, body: string): Promise<Response> =>
    body.includes('count(*) AS invocations')
      ? Response.json({ rows })
      : fetch(adminUrl + path, body === '' ? {} : { method: 'POST', body })
  const server = createServer((request, response) => {
    text(request)
      .then((body) => answer(request.url ?? '', body))
      .then(async (got) =>
        response.writeHead(got.status, { 'content-type': 'application/json' }).end(await got.text()),
      )
      .catch(() => response.destroy())
  })
  await once(server.listen(9070), 'listening')
  return server
}
