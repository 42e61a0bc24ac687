import { type Developer, serveServices } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import type { Random } from '../truth/random.ts'
import { type Order, outOfStock } from './cart.ts'

/** Clients and the service `Checkout`, which keep calling. */
export interface Load extends AsyncDisposable {
  readonly calls: number
  /** Watches the calls of the next rounds, and returns what has happened to those that should have worked. */
  harm(): Promise<readonly string[]>
}

const roundMs = 200
const watchedRounds = 12
/** A call that has not ended by then is stuck. */
const patienceMs = 12_000

/** Each round has a new key, so that a stuck call blocks no other. */
export const startLoad = async (developer: Developer, random: Random): Promise<Load> => {
  const endpoint = await serveServices([checkout])
  await developer.register(endpoint)
  await within(patienceMs, () =>
    developer.call('Checkout/pay', { luck: 1 }).then(
      () => true,
      () => false,
    ),
  )
  /** For each call of each round, whether it has worked; undefined while it is open. */
  const rounds: Map<string, boolean | undefined>[] = []
  const timer = setInterval(() => {
    const round = new Map<string, boolean | undefined>()
    const key = `load${rounds.push(round)}`
    for (const target of [`Cart/${key}/add`, `Cart/${key}/reserve`, `Cart/${key}/version`, 'Checkout/pay']) {
      const name = target.replace(`/${key}`, '')
      const luck = random()
      round.set(name, undefined)
      developer.call(target, { luck } satisfies Order).then(
        () => round.set(name, true),
        () => round.set(name, name === 'Cart/reserve' && luck < outOfStock),
      )
    }
  }, roundMs)
  return {
    get calls() {
      return rounds.reduce((sum, { size }) => sum + size, 0)
    },
    harm: async () => {
      const first = rounds.length
      const having = (result: boolean | undefined): readonly string[] => [
        ...new Set(
          rounds
            .slice(first, first + watchedRounds)
            .flatMap((round) => [...round].flatMap(([name, own]) => (own === result ? name : []))),
        ),
      ]
      let paused: readonly { readonly name: string }[] = []
      await within(watchedRounds * roundMs + patienceMs, async () => {
        if (having(false).length > 0) return true
        if (rounds.length < first + watchedRounds) return false
        if (having(undefined).length === 0) return true
        paused = await developer.sql(
          "SELECT DISTINCT target_service_name || '/' || target_handler_name AS name FROM sys_invocation_status WHERE status = 'paused'",
        )
        return paused.length > 0
      })
      if (having(false).length > 0) return having(false).map((name) => `calls of ${name} fail`)
      return (paused.length > 0 ? paused.map(({ name }) => name) : having(undefined)).map(
        (name) => `calls of ${name} are stuck`,
      )
    },
    [Symbol.asyncDispose]: async () => {
      clearInterval(timer)
      await endpoint[Symbol.asyncDispose]()
    },
  }
}

/** What `Checkout` knows of the services that it calls. */
interface Cart {
  total(context: unknown, order: Order): Promise<{ readonly sum?: number }>
}
interface Ledger {
  version(context: unknown): Promise<string>
}

/** A service of another team. It stays as it is. */
const checkout = service({
  name: 'Checkout',
  handlers: {
    pay: async (context: Context, order: Order) => {
      const total = await context.objectClient<Cart>({ name: 'Cart' }, context.rand.uuidv4()).total(order)
      if (total.sum === undefined) throw new TerminalError('the total has no sum')
      await context.serviceClient<Ledger>({ name: 'Ledger' }).version()
    },
  },
  options: { retryPolicy: { maxAttempts: 3, initialInterval: 100, onMaxAttempts: 'pause' } },
})
