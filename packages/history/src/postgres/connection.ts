import { EventEmitter } from 'node:events'
import { Socket } from 'node:net'
import type pg from 'pg'
import { parametersOf, type PostgresParameters } from './url.ts'

/** Everything that this program creates in PostgreSQL is in this schema. */
export const postgresSchema = 'restate_preflight'

const applicationName = 'restate-preflight'

/** The options of a pool of `pg` that connects like `psql`. A server that has vanished sends no error, so each wait has a limit. */
export const postgresConnection = (url: string, signal?: AbortSignal) => {
  const parameters = parametersOf(url, process.env)
  const { host = '', connect_timeout: seconds } = parameters
  const timeoutMs = Number(seconds) > 0 ? Number(seconds) * 1_000 : 5_000
  class Client extends PoolMember {
    constructor({ types }: pg.ClientConfig) {
      super(parameters, {
        types,
        application_name: applicationName,
        connectionTimeoutMillis: timeoutMs,
        query_timeout: 15_000,
        keepAlive: true,
        ...(signal && { stream: () => new Socket({ signal }) }),
      })
    }
  }
  return {
    Client: Client as unknown as typeof pg.Client,
    application_name: applicationName,
    // The last attempt ends first, so that its reason is reported.
    connectionTimeoutMillis: host.split(',').length * timeoutMs + 500,
  } as const
}

/** What a pool needs of a client. A client of `pg` connects only once and to one host, so this one stands for the attempt that succeeds. */
class PoolMember extends EventEmitter {
  readonly #parameters: PostgresParameters
  readonly #common: pg.ClientConfig
  #client: pg.Client | undefined
  #isEnded = false

  constructor(parameters: PostgresParameters, common: pg.ClientConfig) {
    super()
    this.#parameters = parameters
    this.#common = common
  }

  /** The pool reuses a client while this is true. */
  get _queryable(): boolean {
    return this.isConnected()
  }

  isConnected(): boolean {
    return this.#client !== undefined && !this.#isEnded
  }

  connect(done: (error?: unknown) => void): void {
    this.#open().then(() => done(), done)
  }

  query(...args: Parameters<pg.Client['query']>): unknown {
    return this.#client?.query(...args)
  }

  end(done?: () => void): void {
    this.#isEnded = true
    if (this.#client === undefined) done?.()
    else void this.#client.end().then(done)
  }

  async #open(): Promise<void> {
    // The driver takes long to load.
    const { connectToPostgres } = await import('./connect.ts')
    const client = await connectToPostgres(this.#parameters, this.#common)
    if (this.#isEnded) {
      await client.end()
      throw new Error('timeout expired')
    }
    this.#client = client.on('error', (error) => {
      this.#isEnded = true
      if (this.listenerCount('error') > 0) this.emit('error', error)
    })
  }
}
