import { serveEndpoint, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import {
  createEndpointHandler,
  handlers,
  object,
  type ObjectContext,
  serde,
  service,
  TerminalError,
} from '@restatedev/restate-sdk'

/** How a version of the service `Cart` differs from the usual one. */
export interface Code {
  /** Leaves out a handler. Nothing ever calls `legacy`. */
  readonly without?: 'expire' | 'legacy' | InUse
  readonly withExtraHandler?: boolean
  /** Lets `hold` write another journal, so that calls of other versions cannot replay on it. */
  readonly withOtherJournal?: boolean
  /** Adds the property `currency` to the input of a handler. */
  readonly newInput?: { readonly of: 'expire' | InUse; readonly isRequired: boolean }
  /** Lets `total` return these properties instead of `sum`. */
  readonly totalAs?: readonly string[]
  readonly privateHandler?: InUse
  readonly retries?: { readonly maxAttempts: number; readonly onMaxAttempts: 'pause' | 'kill' }
  /** A bug that the manifest does not show. It runs before the handler. */
  readonly bug?: { readonly in: InUse; readonly run: (context: ObjectContext, order: Order) => Promise<void> }
  /** Until this timeout, a call that hangs after a step can look like one that waits. Restate's default is a minute. */
  readonly inactivityMs?: number
  readonly asPlainService?: boolean
  /** Makes the service `Ledger` private. */
  readonly isLedgerPrivate?: boolean
  readonly retentionDays?: number
}

/** The handlers of the load. Clients call `add` and `reserve`, and the service `Checkout` calls `total`. */
type InUse = 'add' | 'reserve' | 'total'

/** The input of the load. */
export interface Order {
  /** From 0 to 1. It decides which calls are refused, fail once, or meet a bug. */
  readonly luck: number
  readonly currency?: string
}

/** The share of the calls of `reserve` that it refuses on purpose. */
export const outOfStock = 0.2

/** A running version. `label` is what its handler `version` returns. */
export interface Version extends ServiceEndpoint {
  label: string
  /** Runs other code at the same address. */
  replace(code: Code): void
}

/** Holds the calls of `hold` and `think` until it is opened. */
export interface Latch {
  /** The awakeables that calls of `hold` wait for. */
  readonly awakeables: Set<string>
  /** Calls of `think` wait for this promise before they write to their journal. */
  thinking: PromiseWithResolvers<void>
}

let count = 0

/** The keys on which `add` has had its transient error. */
const failedOnce = new Set<string>()

/** Serves a version with the real SDK. */
export const serveCart = async (code: Code, latch: Latch): Promise<Version> => {
  const handlerOf = (own: Code, label: string) =>
    createEndpointHandler({ services: servicesOf(own, label, latch), logger: () => undefined })
  const label = `v${++count}`
  let handler = handlerOf(code, label)
  const version: Version = {
    ...(await serveEndpoint((request, response) => handler(request, response))),
    label,
    replace: (other) => {
      version.label = `v${++count}`
      handler = handlerOf(other, version.label)
    },
  }
  return version
}

const servicesOf = (code: Code, label: string, latch: Latch) => {
  const options = {
    // Waiting calls suspend soon, and then need their deployment again.
    inactivityTimeout: code.inactivityMs ?? 500,
    retryPolicy: { maxAttempts: 3, initialInterval: 100, onMaxAttempts: 'pause' as const, ...code.retries },
    ...(code.retentionDays === undefined ? {} : { idempotencyRetention: { days: code.retentionDays } }),
  }
  const version = async () => label
  const objectOf = (names: readonly string[], required = names) => ({
    type: 'object',
    properties: Object.fromEntries(
      names.map((name) => [name, { type: name === 'currency' ? 'string' : 'number' }]),
    ),
    required,
  })
  /** Like a library for schemas, it rejects an input that lacks a required property. */
  const checked = (
    name: 'expire' | InUse,
    run: (context: ObjectContext, order: Order) => Promise<unknown>,
  ) => {
    const added = code.newInput?.of === name ? code.newInput : undefined
    const schemas = {
      input: serde.json.schema<Order>(
        objectOf(added ? ['luck', 'currency'] : ['luck'], added?.isRequired ? ['currency'] : []),
      ),
      ...(name === 'total' && { output: serde.json.schema<unknown>(objectOf(totalAs)) }),
      ...(code.privateHandler === name && { ingressPrivate: true }),
    }
    return handlers.object.exclusive(schemas, async (context: ObjectContext, order: Order) => {
      if (added?.isRequired && order.currency === undefined)
        throw new TerminalError('currency is missing', { errorCode: 400 })
      if (code.bug?.in === name) await code.bug.run(context, order)
      return run(context, order)
    })
  }
  const { totalAs = ['sum'] } = code
  const all = {
    version,
    legacy: version,
    add: checked('add', async (context, { luck }) => {
      context.set('items', ((await context.get<number>('items')) ?? 0) + 1)
      if (luck < 0.25 && !failedOnce.has(context.key)) {
        failedOnce.add(context.key)
        throw new Error('the database is busy')
      }
      await context.sleep(50)
    }),
    reserve: checked('reserve', async (_, { luck }) => {
      if (luck < outOfStock) throw new TerminalError('out of stock')
    }),
    total: checked('total', async () => Object.fromEntries(totalAs.map((name) => [name, 1]))),
    hold: async (context: ObjectContext) => {
      if (code.withOtherJournal) await context.sleep(1)
      context.set('held', true)
      const { id, promise } = context.awakeable()
      latch.awakeables.add(id)
      await promise
    },
    think: async (context: ObjectContext) => {
      await latch.thinking.promise
      context.set('thought', true)
      await context.sleep(1_500)
    },
    expire: checked('expire', async () => undefined),
    ...(code.withExtraHandler ? { extra: version } : {}),
  }
  const cart = Object.fromEntries(Object.entries(all).filter(([name]) => name !== code.without))
  return [
    code.asPlainService
      ? service({ name: 'Cart', handlers: { version }, options })
      : object({ name: 'Cart', handlers: cart, options }),
    service({
      name: 'Ledger',
      handlers: { version },
      options: { ingressPrivate: code.isLedgerPrivate ?? false },
    }),
  ]
}
