import { setTimeout as delay } from 'node:timers/promises'
import {
  type Developer,
  type LocalNode,
  serveServices,
  type ServiceEndpoint,
} from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Context, object, type ObjectContext, service } from '@restatedev/restate-sdk'

/** Calls of each state that stay open until `finish`. */
export interface OpenCalls {
  readonly count: number
  /** Lets them continue, and returns a line for each one that does not end with the right result, or whose step ran twice. */
  finish(): Promise<readonly string[]>
}

/** The services, and what their calls have done. */
export interface Orders extends ServiceEndpoint {
  open(developer: Developer, ingress: Pick<LocalNode, 'ingressUrl'>): Promise<OpenCalls>
}

const keys = Array.from({ length: 20 }, (_, index) => `key-${index}`)
const timeoutMs = 120_000

export const serveOrders = async (): Promise<Orders> => {
  const awakeables = new Map<string, string>()
  const steps: string[] = []
  const released = Promise.withResolvers<void>()
  const order = object({
    name: 'Order',
    handlers: {
      wait: async (context: ObjectContext): Promise<string> => {
        const { id, promise } = context.awakeable<string>()
        await context.run('offer', () => {
          steps.push(context.key)
          awakeables.set(context.key, id)
        })
        const answer = await promise
        context.set('answer', answer)
        return answer
      },
      read: (context: ObjectContext) => context.get<string>('answer'),
    },
    options: { inactivityTimeout: 1_000 },
  })
  const task = service({
    name: 'Task',
    handlers: {
      echo: async (_: Context, key: string) => key,
      work: (context: Context, key: string) => context.run('work', () => released.promise.then(() => key)),
    },
    // These calls run during the whole upgrade.
    options: { inactivityTimeout: 3_600_000, abortTimeout: 3_600_000 },
  })
  const open: Orders['open'] = async (developer, { ingressUrl }) => {
    const sendAll = (target: (key: string) => string, options: (key: string) => object = () => ({})) =>
      Promise.all(keys.map(async (key) => ({ key, id: await developer.send(target(key), options(key)) })))
    const suspended = await sendAll((key) => `Order/${key}/wait`)
    await until('the calls have started', () => awakeables.size === keys.length, { timeoutMs })
    const queued = await sendAll((key) => `Order/${key}/read`)
    const running = await sendAll(
      () => 'Task/work',
      (key) => ({ input: key }),
    )
    const scheduled = await sendAll(
      () => 'Task/echo',
      (key) => ({ input: key, delay: '1d' }),
    )
    const awaited = [...suspended, ...queued, ...running]
    const finish = async (): Promise<readonly string[]> => {
      const states = await developer.sql<{ readonly id: string; readonly status: string }>(
        `SELECT id, status FROM sys_invocation_status WHERE status <> 'completed'`,
      )
      const statusOf = (id: string) => states.find((row) => row.id === id)?.status
      // Restate does not keep the results of these calls, so they are attached to before they end.
      const results = awaited.map(async ({ id, key }) => {
        const signal = AbortSignal.timeout(timeoutMs)
        const text = await fetch(`${ingressUrl}/restate/invocation/${id}/attach`, { signal }).then(
          (response) => response.text(),
          String,
        )
        return text === JSON.stringify(key) ? [] : [`${id} has ended with ${text}`]
      })
      await delay(3_000)
      released.resolve()
      for (const [key, id] of awakeables)
        await fetch(`${ingressUrl}/restate/awakeables/${id}/resolve`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(key),
          signal: AbortSignal.timeout(timeoutMs),
        })
      return [
        ...awaited.flatMap(({ id }) => (statusOf(id) === undefined ? `${id} is no longer open` : [])),
        ...scheduled.flatMap(({ id }) =>
          statusOf(id) === 'scheduled' ? [] : `${id} is no longer scheduled`,
        ),
        ...(await Promise.all(results)).flat(),
        ...(steps.length === keys.length ? [] : [`${steps.length - keys.length} steps ran again`]),
      ]
    }
    return { count: awaited.length + scheduled.length, finish }
  }
  return { ...(await serveServices([order, task])), open }
}
