import { object, type ObjectContext, service, type Context } from '@restatedev/restate-sdk'

/** Switches of the services of a test. They can change while the services run. */
export interface Switches {
  /** Whether `Cart/charge` and `Billing/charge` throw. */
  isBroken: boolean
}

const charge = (switches: Switches) => async (): Promise<void> => {
  if (switches.isBroken) throw new Error('the bank is closed')
}

const nothing = async (): Promise<void> => undefined

/** Calls suspend and pause within a second. */
const quick = {
  inactivityTimeout: 200,
  retryPolicy: { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' },
} as const

/** The virtual object `Cart`. A later version lacks the handler `expire`. */
export const cart = (switches: Switches, { hasExpire = true } = {}) =>
  object({
    name: 'Cart',
    handlers: {
      add: nothing,
      charge: charge(switches),
      sleep: async (context: ObjectContext, ms: number) => context.sleep(ms),
      callSelf: async (context: ObjectContext) =>
        context.objectClient<{ add: typeof nothing }>({ name: 'Cart' }, context.key).add(),
      remind: async (context: ObjectContext) => {
        context.objectSendClient<{ add: typeof nothing }>({ name: 'Cart' }, context.key).add()
        await context.sleep(3_600_000)
      },
      ...(hasExpire && { expire: nothing }),
    },
    options: quick,
  })

/** The service `Billing`, whose calls are retried for a long time. The first attempt of each call of `flaky` fails. */
export const billing = (switches: Switches) => {
  const tried = new Set<string>()
  return service({
    name: 'Billing',
    handlers: {
      charge: charge(switches),
      hang: () => new Promise<void>(() => undefined),
      flaky: async (context: Context) => {
        if (tried.has(context.request().id)) return
        tried.add(context.request().id)
        throw new Error('try again')
      },
    },
    options: { retryPolicy: { maxAttempts: 1_000, initialInterval: 100, maxInterval: 2_000 } },
  })
}
