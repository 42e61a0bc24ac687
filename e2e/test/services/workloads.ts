import { setTimeout as delay } from 'node:timers/promises'
import type { Developer } from '@restate-preflight/local-cluster'
import {
  type Context,
  handlers,
  object,
  type ObjectContext,
  service,
  TerminalError,
} from '@restatedev/restate-sdk'

const never = () => new Promise<void>(() => undefined)
const nothing = async (): Promise<void> => undefined

/** Services that work, but look unusual. */
export const unusualServices = [
  service({
    name: 'Office',
    handlers: {
      approve: async (context: Context, isAutomatic: boolean) =>
        void (isAutomatic || (await context.awakeable().promise)),
      remind: async (context: Context) => context.sleep({ days: 30 }),
      validate: async (_: Context, index: number) => {
        if (index % 3 === 0) throw new TerminalError('invalid form', { errorCode: 400 })
      },
      render: async (context: Context) =>
        context.run('render', () => delay(120_000, undefined, { ref: false })),
    },
  }),
  object({
    name: 'Printer',
    handlers: {
      print: async (context: ObjectContext) => context.run('print', () => delay(250)),
      staple: nothing,
    },
  }),
]

/** Starts calls of `unusualServices`, most of which stay open for minutes. */
export const startUnusualCalls = async (developer: Developer): Promise<void> => {
  const repeat = async (
    count: number,
    target: string,
    input: (index: number) => unknown = () => undefined,
  ) => {
    const ids: string[] = []
    for (let index = 0; index < count; index++)
      ids.push(await developer.send(target, { input: input(index) }))
    return ids
  }
  // The last calls of this queue wait far longer than those of their handler did before, but the queue moves.
  await repeat(20, 'Printer/other/staple')
  await repeat(400, 'Printer/hall/print')
  await repeat(10, 'Printer/hall/staple')
  await repeat(45, 'Office/approve', (index) => index % 3 > 0)
  await repeat(15, 'Office/render')
  await repeat(31, 'Office/validate', (index) => index)
  for (const id of (await repeat(30, 'Office/remind')).slice(10))
    await developer.admin('PATCH', `/invocations/${id}/cancel`)
}

/** A release of two services. If it is broken, each handler except `view` fails in another way. */
export const release = (isBroken: boolean) => {
  const unless = (fault: () => Promise<void>) => () => (isBroken ? fault() : nothing())
  const crash = () => Promise.reject(new TypeError('cart is undefined'))
  return [
    service({
      name: 'Shop',
      handlers: {
        view: nothing,
        add: unless(crash),
        pay: unless(() => Promise.reject(new TerminalError('unknown currency'))),
        ship: handlers.handler({ retryPolicy: { maxAttempts: 1, onMaxAttempts: 'kill' } }, unless(crash)),
        // After the sleep, Restate still shows the call as waiting.
        search: handlers.handler({ inactivityTimeout: 5_000 }, async (context: Context) => {
          if (isBroken) await context.sleep(200).then(never)
        }),
      },
    }),
    object({
      name: 'Till',
      handlers: {
        book: async (context: ObjectContext) => void (isBroken && (await context.awakeable().promise)),
      },
    }),
  ]
}

/** The targets of `release`. */
export const releaseTargets = [
  'Shop/view',
  'Shop/add',
  'Shop/pay',
  'Shop/ship',
  'Shop/search',
  'Till/main/book',
]
