import { serveEndpoint, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import {
  createEndpointHandler,
  handlers,
  object,
  type ObjectContext,
  serde,
  service,
} from '@restatedev/restate-sdk'

/** How a version of the service `Cart` differs from the usual one. */
export interface Code {
  /** Leaves out the handler `expire`. */
  readonly withoutExpire?: boolean
  readonly withExtraHandler?: boolean
  /** Lets `hold` write another journal, so that calls of other versions cannot replay on it. */
  readonly withOtherJournal?: boolean
  /** Lets `expire` require a property in its input schema. */
  readonly withStricterInput?: boolean
  readonly asPlainService?: boolean
  /** Makes the service `Ledger` private. */
  readonly isLedgerPrivate?: boolean
  readonly retentionDays?: number
}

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
    inactivityTimeout: 500,
    retryPolicy: { maxAttempts: 3, initialInterval: 100, onMaxAttempts: 'pause' as const },
    ...(code.retentionDays === undefined ? {} : { idempotencyRetention: { days: code.retentionDays } }),
  }
  const version = async () => label
  const input = serde.json.schema({ type: 'object', required: code.withStricterInput ? ['reason'] : [] })
  const cart = {
    version,
    add: async (context: ObjectContext) => {
      context.set('items', ((await context.get<number>('items')) ?? 0) + 1)
      await context.sleep(50)
    },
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
    ...(code.withoutExpire ? {} : { expire: handlers.object.exclusive({ input }, async () => undefined) }),
    ...(code.withExtraHandler ? { extra: version } : {}),
  }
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
