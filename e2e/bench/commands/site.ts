import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveEndpoint,
  startCluster,
} from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Context, createEndpointHandler, service } from '@restatedev/restate-sdk'
import { emptyOutput } from '../outcomes/load.ts'

/** A real cluster with services, deployments and finished calls. */
export interface Site extends AsyncDisposable {
  readonly cluster: LocalCluster
  /** A deployment that a later one has replaced. */
  readonly replaced: string
  /** The latest deployment of `Service0`. */
  readonly latest: string
  /** The address of another release of `Service0`, which is not registered. */
  readonly next: string
}

const handlers = ['add', 'remove', 'view', 'charge', 'expire'] as const
const batch = 500
const done = async (): Promise<void> => undefined

/** At a scale of 1, it has 20 services with 5 handlers, 30 deployments and 5,000 calls. */
export const startSite = async (scale: number, random: () => number): Promise<Site> => {
  const services = 20 * scale
  await using running = new AsyncDisposableStack()
  const cluster = running.use(await startCluster({ driver: 'processes', nodes: 3 }))
  await cluster.provision({ partitions: 24 })
  await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  const drawTarget = (): readonly [string, string] => [
    `Service${Math.floor(random() * services)}`,
    handlers[Math.floor(random() * handlers.length)] ?? '',
  ]
  const endpoint = running.use(await serveAll(drawTarget))
  await developer.register({ uri: `${endpoint.uri}/Load/0` })
  const ids: string[] = []
  for (let index = 0; index < 1.5 * services; index++)
    ids.push(await developer.register({ uri: `${endpoint.uri}/Service${index % services}/${index}` }))
  await makeCalls(5_000 * scale, developer, endpoint.countAnswered)
  const opened = running.move()
  return {
    cluster,
    replaced: ids[0] ?? '',
    latest: ids[services] ?? '',
    next: `${endpoint.uri}/Service0/next`,
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}

/** Each path `/NAME/ANY` is a deployment of the service with that name. */
const serveAll = async (drawTarget: () => readonly [string, string]) => {
  const fill = async (context: Context): Promise<void> => {
    const targets = await context.run('draw', () => Array.from({ length: batch }, drawTarget))
    for (const [name, method] of targets)
      context.genericSend({ service: name, method, parameter: new Uint8Array() })
  }
  let answered = 0
  const endpoint = await serveEndpoint((request, response) => {
    if (request.url.includes('/invoke/Service')) {
      answered += 1
      request.resume()
      return void response
        .writeHead(200, { 'content-type': request.headers['content-type'] })
        .end(emptyOutput)
    }
    const name = request.url.split('/')[1] ?? ''
    const own: Record<string, typeof fill> =
      name === 'Load' ? { fill } : Object.fromEntries(handlers.map((handler) => [handler, done]))
    const services = [service({ name, handlers: own })]
    createEndpointHandler({ services, logger: () => undefined })(request, response)
  })
  return { ...endpoint, countAnswered: () => answered }
}

const makeCalls = async (calls: number, developer: Developer, countAnswered: () => number): Promise<void> => {
  const awaitAnswers = (count: number): Promise<void> =>
    until(`${count} calls have arrived`, () => countAnswered() >= count, { timeoutMs: 600_000, everyMs: 50 })
  for (let sent = 0; sent < calls; sent += batch) {
    await awaitAnswers(sent - 3 * batch)
    await developer.send('Load/fill')
  }
  await awaitAnswers(calls)
}
