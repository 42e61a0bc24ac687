import { setTimeout as delay } from 'node:timers/promises'
import type { Developer, LocalNode } from '@restate-preflight/local-cluster'
import {
  type Bug,
  type Shop,
  type Surroundings,
  workingDatabase,
} from '@restate-preflight/local-cluster/harness'
import { object, type ObjectContext, TerminalError } from '@restatedev/restate-sdk'

/** The services that the proof breaks. */
const shopServices = ['Cart', 'Ledger'] as const

export const ledger = object({
  name: 'Ledger',
  handlers: {
    post: async (context: ObjectContext) => context.set('posted', true),
    /** Keeps its key for ever, because the awakeable is never completed. */
    close: async (context: ObjectContext) => context.awakeable().promise,
  },
})

export interface ServiceStage {
  readonly shop: Shop
  readonly developer: Developer
  readonly ingresses: readonly LocalNode[]
  readonly signal: AbortSignal
}

/** Breaks something, and returns the function that repairs it. */
type Break = (stage: ServiceStage) => Promise<() => Promise<unknown>>

/** The limit of each ingress in a round with the fault `ingress-full`. Calls that hang in other faults stay below it. */
export const requestLimit = 200

const stopEndpoint: Break = async ({ shop }) => {
  await shop.stop()
  return () => shop.start()
}

/** The repair is the next release, at another address. */
const release =
  (bug: Bug): Break =>
  async ({ shop }) => {
    await shop.release(bug)
    return () => shop.release()
  }

const surround = (shop: Shop, changes: Partial<Surroundings>): (() => Promise<unknown>) => {
  Object.assign(shop.surroundings, changes)
  return async () => Object.assign(shop.surroundings, { database: workingDatabase, proxy: undefined })
}

const databaseThrows =
  (error: Error): Break =>
  async ({ shop }) =>
    surround(shop, { database: () => Promise.reject(error) })

const databaseHangs: Break = async ({ shop }) => {
  const { promise, resolve } = Promise.withResolvers<undefined>()
  const restore = surround(shop, { database: () => promise })
  return () => restore().then(() => resolve(undefined))
}

/** Without a content type, the answer claims to be in the protocol of the request. */
const proxyAnswers =
  (status: number, body: string, type?: string): Break =>
  async ({ shop }) =>
    surround(shop, {
      proxy: (request, response) => {
        request.resume()
        response.writeHead(status, { 'content-type': type ?? request.headers['content-type'] }).end(body)
      },
    })

/** The repair also kills the waiting calls. On a busy machine, new callers would otherwise time out behind them. */
const blockQueue: Break = async ({ developer }) => {
  const holder = await developer.send('Ledger/main/close')
  const kill = (id: string) => developer.admin('PATCH', `/invocations/${id}/kill`)
  return async () => {
    const waiting = await developer.sql<{ readonly id: string }>(
      `SELECT id FROM sys_invocation_status WHERE status = 'inboxed' AND target_service_name = 'Ledger'`,
    )
    await Promise.all(waiting.map(({ id }) => kill(id)))
    await kill(holder)
  }
}

/** Callers wait for the result of an approval, until each ingress has no room for another request. */
const fillIngresses: Break = async ({ developer, ingresses, signal: ending }) => {
  const approval = await developer.send(`Approval/awaited-${Date.now()}/run`)
  const leaving = new AbortController()
  const wait = async ({ ingressUrl }: LocalNode): Promise<void> => {
    const signal = AbortSignal.any([ending, leaving.signal])
    // Another request may have had the last place for a moment.
    for (;;) {
      await (await fetch(`${ingressUrl}/restate/invocation/${approval}/attach`, { signal })).text()
      await delay(200, undefined, { signal })
    }
  }
  const waiting = Promise.allSettled(
    ingresses.flatMap((node) => Array.from({ length: requestLimit }, () => wait(node))),
  )
  return () => {
    leaving.abort()
    return waiting
  }
}

/** Each group of four, which a seed gets in ten minutes, has different kinds of faults. */
const lasting = {
  'endpoint-stops': stopEndpoint,
  'release-fails-for-good': release('terminal error'),
  'attempts-never-end': databaseHangs,
  'proxy-answers-401': proxyAnswers(401, 'Unauthorized', 'text/plain'),

  'release-throws': release('throws'),
  'dependency-refuses': databaseThrows(new TerminalError('password authentication failed')),
  'ingress-full': fillIngresses,
  'proxy-answers-garbage': proxyAnswers(200, 'These bytes are not messages of the service protocol.'),

  'retry-policy-kills': release('killed by its retry policy'),
  'dependency-fails': databaseThrows(new Error('connect ECONNREFUSED')),
  'queue-never-moves': blockQueue,
  'proxy-answers-502': proxyAnswers(502, '<h1>Bad Gateway</h1>', 'text/html'),
} as const satisfies Readonly<Record<string, Break>>

/** In a blip, the endpoint stops too briefly for an alarm. */
export type ServiceFault = keyof typeof lasting | 'blip'

export const lastingFaults = Object.keys(lasting) as readonly ServiceFault[]

/** Parses names that are separated by commas. `services` stands for all faults. */
export const serviceFaultsNamed = (names: string): readonly ServiceFault[] => {
  const all = [...lastingFaults, 'blip'] as const
  if (names === 'services') return all
  return names.split(',').map((name) => {
    const fault = all.find((each) => each === name)
    if (fault === undefined) throw new RangeError(`unknown fault "${name}". Use ${all.join(', ')}.`)
    return fault
  })
}

/** Returns the function that repairs the fault. */
export const breakServices = async (
  fault: ServiceFault,
  stage: ServiceStage,
): Promise<() => Promise<unknown>> => {
  if (fault === 'blip') return stopEndpoint(stage)
  const repair = await lasting[fault](stage)
  return () => repair().then(() => retryNow(stage))
}

/**
 * Resumes the calls from before the repair, which would otherwise wait up to a minute for their next attempt, or stay on the broken
 * release. Restate refuses to move a call during an attempt, so this takes several passes.
 */
const retryNow = async ({ developer, signal }: ServiceStage): Promise<void> => {
  // Nodes need a moment to learn of a new release.
  const before = new Date(Date.now() + 1_000).toISOString()
  for (let pass = 0; pass < 20; pass++) {
    const calls = await developer.sql<{ readonly id: string; readonly pin?: string | null }>(
      `SELECT id, pinned_deployment_id AS pin FROM sys_invocation_status
       WHERE status IN ('invoked', 'paused', 'inboxed') AND created_at < '${before}'
         AND target_service_name IN ('${shopServices.join("', '")}')`,
    )
    if (calls.length === 0 && pass > 0) return
    await Promise.allSettled(
      calls.map(({ id, pin }) =>
        developer.admin('PATCH', `/invocations/${id}/resume${pin ? '?deployment=latest' : ''}`),
      ),
    )
    await delay(1_000, undefined, { signal })
  }
}
