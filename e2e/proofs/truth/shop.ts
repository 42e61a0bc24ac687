import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2'
import { type Developer, serveEndpoint, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import {
  type Context,
  createEndpointHandler,
  object,
  type ObjectContext,
  service,
  TerminalError,
} from '@restatedev/restate-sdk'

/** The services that the proof breaks: `Cart`, and the virtual object `Ledger`. */
export interface Shop extends AsyncDisposable {
  /** What all releases depend on. Changes take effect at once. */
  readonly surroundings: Surroundings
  /** Runs a release at a new address, and registers it. Earlier releases keep running. */
  release(bug?: Bug): Promise<void>
  /** Stops the endpoint of the latest release. */
  stop(): Promise<void>
  start(): Promise<void>
}

export interface Surroundings {
  /** Called in a step of `Cart/add`. */
  database: () => Promise<void>
  /** Answers instead of the services. */
  proxy: Listener | undefined
}

/** Bugs only affect `Cart/add`. */
export type Bug = 'throws' | 'terminal error' | 'killed by its retry policy'

type Listener = (request: Http2ServerRequest, response: Http2ServerResponse) => void

export const shopServices = ['Cart', 'Ledger'] as const

export const workingDatabase = async (): Promise<void> => undefined

/** Registers a first release that works. */
export const openShop = async (developer: Developer): Promise<Shop> => {
  const surroundings: Surroundings = { database: workingDatabase, proxy: undefined }
  const releases: { readonly listener: Listener; endpoint: ServiceEndpoint }[] = []
  const shop: Shop = {
    surroundings,
    release: async (bug) => {
      const services = [cartOf(surroundings, bug), ledger]
      const sdk = createEndpointHandler({ services, logger: () => undefined })
      const listener: Listener = (request, response) => (surroundings.proxy ?? sdk)(request, response)
      const endpoint = await serveEndpoint(listener)
      releases.push({ listener, endpoint })
      await developer.register(endpoint)
    },
    stop: async () => releases.at(-1)?.endpoint[Symbol.asyncDispose](),
    start: async () => {
      const latest = releases.at(-1)
      if (latest) latest.endpoint = await serveEndpoint(latest.listener, latest.endpoint.port)
    },
    [Symbol.asyncDispose]: async () => {
      for (const { endpoint } of releases) await endpoint[Symbol.asyncDispose]()
    },
  }
  await shop.release().catch(async (error: unknown) => {
    await shop[Symbol.asyncDispose]()
    throw error
  })
  return shop
}

const cartOf = (surroundings: Surroundings, bug: Bug | undefined) =>
  service({
    name: 'Cart',
    handlers: {
      add: async (context: Context) => {
        await context.run('reserve', () => surroundings.database())
        if (bug === 'terminal error') throw new TerminalError('unknown currency')
        if (bug !== undefined) throw new TypeError("Cannot read properties of undefined (reading 'price')")
      },
      view: async () => [],
    },
    options:
      bug === 'killed by its retry policy' ? { retryPolicy: { maxAttempts: 2, onMaxAttempts: 'kill' } } : {},
  })

const ledger = object({
  name: 'Ledger',
  handlers: {
    post: async (context: ObjectContext) => context.set('posted', true),
    /** Keeps its key for ever, because the awakeable is never completed. */
    close: async (context: ObjectContext) => context.awakeable().promise,
  },
})
