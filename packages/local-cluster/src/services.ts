import { once } from 'node:events'
import {
  createServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type Http2Session,
} from 'node:http2'
import { createEndpointHandler } from '@restatedev/restate-sdk'
import { findFreePorts } from './free-ports.ts'
import { until } from './until.ts'
import type { LocalNode } from './types.ts'

/** A running endpoint with services, which can be registered in clusters. */
export interface ServiceEndpoint extends AsyncDisposable {
  /** Without a trailing slash. Restate adds one. */
  readonly uri: string
  readonly hostAddress: string
  readonly port: number
}

/** Where an endpoint listens. Pass the cluster or node that has to reach it, or a stopped endpoint to start it again. */
export interface Place {
  readonly hostAddress: string
  /** Default: a free port. */
  readonly port?: number
}

/** Nodes in containers do not reach it. */
const loopback: Place = { hostAddress: '127.0.0.1' }

type Definitions = Parameters<typeof createEndpointHandler>[0]['services']

/** Runs services of the real SDK in this process. */
export const serveServices = (services: Definitions, place?: Place): Promise<ServiceEndpoint> =>
  // The SDK logs each attempt that fails.
  serveEndpoint(createEndpointHandler({ services, logger: () => undefined }), place)

/** The same for the HTTP/2 handler of any version of the SDK. */
export const serveEndpoint = async (
  handler: (request: Http2ServerRequest, response: Http2ServerResponse) => void,
  { hostAddress, port }: Place = loopback,
): Promise<ServiceEndpoint> => {
  const sessions = new Set<Http2Session>()
  const server = createServer(handler)
  server.on('session', (session) => {
    sessions.add(session)
    session.once('close', () => sessions.delete(session)).on('error', () => undefined)
  })
  // The kernel would repeat the port of a closed endpoint. For a known address, Restate confirms the old deployment and discovers nothing.
  const [used = 0] = port === undefined ? await findFreePorts(1) : [port]
  server.listen(used, hostAddress)
  await once(server, 'listening')
  return {
    uri: `http://${hostAddress}:${used}`,
    hostAddress,
    port: used,
    [Symbol.asyncDispose]: async () => {
      for (const session of sessions) session.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}

/** What a developer does with the Admin API and the ingress of a node. Each method throws unless the status is 2xx. */
export interface Developer {
  /** Returns the ID of the deployment once the ingress knows its services. `fields` are added to the request, for example `force`. */
  register(endpoint: Pick<ServiceEndpoint, 'uri'>, fields?: object): Promise<string>
  /** Removes a deployment by force, which is the only way that Restate offers. */
  remove(deployment: string): Promise<void>
  /** Calls a target such as `Cart/alice/add`, and returns its result. */
  call(target: string, input?: unknown): Promise<unknown>
  /** Starts a call without waiting for it, and returns the ID of the invocation. `delay` is a duration such as `5s`. */
  send(target: string, options?: { readonly input?: unknown; readonly delay?: string }): Promise<string>
  /** Any request to the Admin API. Returns the parsed body, or undefined if there is none. */
  admin(method: string, path: string, body?: object): Promise<unknown>
  /** The rows of a query to the Admin API. */
  sql<Row>(query: string): Promise<readonly Row[]>
}

export const developerAt = ({
  adminUrl,
  ingressUrl,
}: Pick<LocalNode, 'adminUrl' | 'ingressUrl'>): Developer => {
  const admin: Developer['admin'] = (method, path, body) => request(method, `${adminUrl}${path}`, body)
  return {
    admin,
    register: async ({ uri }, fields = {}) => {
      const registration = (await admin('POST', '/deployments', { uri, ...fields })) as Registration
      const isDryRun = 'dry_run' in fields && fields.dry_run === true
      if (!isDryRun) await untilIngressKnows(ingressUrl, registration)
      return registration.id
    },
    remove: async (deployment) => void (await admin('DELETE', `/deployments/${deployment}?force=true`)),
    call: (target, input) => request('POST', `${ingressUrl}/${target}`, input),
    send: async (target, { input, delay } = {}) => {
      const url = `${ingressUrl}/${target}/send${delay === undefined ? '' : `?delay=${delay}`}`
      return ((await request('POST', url, input)) as { readonly invocationId: string }).invocationId
    },
    sql: async <Row>(query: string) =>
      ((await admin('POST', '/query', { query })) as { readonly rows: Row[] }).rows,
  }
}

interface Registration {
  readonly id: string
  readonly services: readonly { readonly name: string }[]
}

/** An ingress learns of a registration after the Admin API has confirmed it, and answers 404 until then. */
const untilIngressKnows = (ingressUrl: string, { id, services }: Registration): Promise<void> =>
  until(
    `the ingress knows the services of ${id}`,
    async () => {
      const known = await listServices(ingressUrl)
      return known === null || services.every(({ name }) => known.includes(name))
    },
    { everyMs: 50, timeoutMs: 60_000 },
  )

/** Null if the ingress does not answer. Some tests register through a node without one. */
const listServices = async (ingressUrl: string): Promise<readonly string[] | null> => {
  try {
    const response = await fetch(`${ingressUrl}/restate/health`, { signal: AbortSignal.timeout(5_000) })
    return ((await response.json()) as { readonly services?: readonly string[] }).services ?? null
  } catch {
    return null
  }
}

const request = async (method: string, url: string, body: unknown): Promise<unknown> => {
  const response = await fetch(url, {
    method,
    headers: {
      accept: 'application/json',
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    },
    body: body === undefined ? null : JSON.stringify(body),
    signal: AbortSignal.timeout(60_000),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`)
  return text === '' ? undefined : JSON.parse(text)
}
