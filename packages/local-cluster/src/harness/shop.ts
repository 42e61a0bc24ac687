import { type Context, createEndpointHandler, service, TerminalError } from '@restatedev/restate-sdk'
import { type Developer, developerAt, serveEndpoint, type ServiceEndpoint } from '../services.ts'
import type { LocalNode } from '../types.ts'

/** The example application of the demo, the tests and the proofs: the service `Cart`, its releases and a caller. */
export interface Shop extends AsyncDisposable {
  /** What all releases depend on. Changes take effect at once. */
  readonly surroundings: Surroundings
  /** Runs the services at a new address, without registering it. */
  serve(bug?: Bug): Promise<ServiceEndpoint>
  /** Runs a release at a new address, and registers it. Earlier releases keep running. */
  release(bug?: Bug): Promise<void>
  /** Stops the endpoint of the latest release. */
  stop(): Promise<void>
  start(): Promise<void>
  /** Calls `Cart/add` until the shop is closed. */
  keepCalling(intervalMs: number): Caller
}

export interface Caller {
  /** What the caller has seen so far. */
  readonly calls: { readonly succeeded: number; readonly failed: number }
  /** Stops calling, and returns the result or the error of each call. A call that works returns 1. */
  end(): Promise<unknown[]>
}

export interface Surroundings {
  /** Called in a step of `Cart/add`. */
  database: () => Promise<void>
  /** Answers instead of the services. */
  proxy: Listener | undefined
}

/** Bugs only affect `Cart/add`. */
export type Bug = 'throws' | 'terminal error' | 'killed by its retry policy'

type Listener = Parameters<typeof serveEndpoint>[0]

type Services = Parameters<typeof createEndpointHandler>[0]['services']

export const workingDatabase = async (): Promise<void> => undefined

/** Each release has `Cart` and the other services. None is registered yet. */
export const openShop = (node: LocalNode, others: Services = []): Shop => {
  const developer = developerAt(node)
  const surroundings: Surroundings = { database: workingDatabase, proxy: undefined }
  const running = new AsyncDisposableStack()
  let latest: { readonly listener: Listener; endpoint: ServiceEndpoint } | undefined
  const createListener = (bug: Bug | undefined): Listener => {
    const sdk = createEndpointHandler({
      services: [createCart(surroundings, bug), ...others],
      logger: () => undefined,
    })
    return (request, response) => (surroundings.proxy ?? sdk)(request, response)
  }
  return {
    surroundings,
    serve: async (bug) => running.use(await serveEndpoint(createListener(bug), node)),
    release: async (bug) => {
      const listener = createListener(bug)
      latest = { listener, endpoint: running.use(await serveEndpoint(listener, node)) }
      await developer.register(latest.endpoint)
    },
    stop: async () => latest?.endpoint[Symbol.asyncDispose](),
    start: async () => {
      if (latest) latest.endpoint = running.use(await serveEndpoint(latest.listener, latest.endpoint))
    },
    keepCalling: (intervalMs) => running.use(startCaller(developer, intervalMs)),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  }
}

const startCaller = (developer: Developer, intervalMs: number): Caller & Disposable => {
  const calls = { succeeded: 0, failed: 0 }
  const results: Promise<unknown>[] = []
  const call = async (): Promise<unknown> => {
    const result: unknown = await developer.call('Cart/add').catch(String)
    calls[result === 1 ? 'succeeded' : 'failed']++
    return result
  }
  const timer = setInterval(() => results.push(call()), intervalMs)
  return {
    calls,
    end: () => {
      clearInterval(timer)
      return Promise.all(results)
    },
    [Symbol.dispose]: () => clearInterval(timer),
  }
}

const createCart = (surroundings: Surroundings, bug: Bug | undefined) =>
  service({
    name: 'Cart',
    handlers: {
      add: async (context: Context) => {
        await context.run('reserve', () => surroundings.database())
        if (bug === 'terminal error') throw new TerminalError('unknown currency')
        if (bug !== undefined) throw new TypeError("Cannot read properties of undefined (reading 'price')")
        return 1
      },
      view: async () => [],
    },
    options:
      bug === 'killed by its retry policy' ? { retryPolicy: { maxAttempts: 2, onMaxAttempts: 'kill' } } : {},
  })
