import { setTimeout as delay } from 'node:timers/promises'
import { serveServices, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import {
  type Context,
  object,
  type ObjectContext,
  RetryableError,
  service,
  TerminalError,
  workflow,
  type WorkflowContext,
} from '@restatedev/restate-sdk'
import type { Random } from './random.ts'

/** Calls that are made again and again. */
export interface Workload {
  /** Names the handler, such as `Cart/add`. */
  readonly handler: string
  readonly everyMs: number
  /** The number of calls at the start. Default 1. */
  readonly backlog?: number
  readonly request: (count: number, random: Random) => Request
}

export interface Request {
  /** With `/send`, the caller only waits until the call is accepted. */
  readonly path: string
  readonly input?: unknown
  /** The HTTP status of an error that the caller expects. */
  readonly expects?: number
  readonly cancelAfterMs?: number
}

const declined = 402

/** The first three call the shop. The others are healthy, but resemble faults. */
export const workloads: readonly Workload[] = [
  { handler: 'Cart/add', everyMs: 1_000, request: () => ({ path: 'Cart/add' }) },
  { handler: 'Cart/view', everyMs: 1_000, request: () => ({ path: 'Cart/view' }) },
  { handler: 'Ledger/post', everyMs: 2_000, request: () => ({ path: 'Ledger/main/post' }) },
  {
    handler: 'Payment/charge',
    everyMs: 1_000,
    request: (_, random) =>
      random() < 1 / 3
        ? { path: 'Payment/charge', input: { isCovered: false }, expects: declined }
        : { path: 'Payment/charge', input: { isCovered: true } },
  },
  { handler: 'Approval/run', everyMs: 10_000, request: (count) => ({ path: `Approval/${count}/run/send` }) },
  { handler: 'Trial/expire', everyMs: 10_000, request: () => ({ path: 'Trial/expire/send' }) },
  {
    handler: 'Mailbox/deliver',
    everyMs: 2_000,
    backlog: 400,
    request: () => ({ path: 'Mailbox/main/deliver/send' }),
  },
  {
    handler: 'Auction/watch',
    everyMs: 4_000,
    request: () => ({ path: 'Auction/watch/send', cancelAfterMs: 2_000 }),
  },
  {
    handler: 'Machine/provision',
    everyMs: 30_000,
    backlog: 3,
    request: () => ({ path: 'Machine/provision/send', input: { readyAtMs: Date.now() + 85_000 } }),
  },
  { handler: 'Video/encode', everyMs: 30_000, backlog: 3, request: () => ({ path: 'Video/encode/send' }) },
]

/** Runs the services that are never broken. */
export const serveUnusualServices = (): Promise<ServiceEndpoint> =>
  serveServices([
    service({
      name: 'Payment',
      handlers: {
        charge: async (_: Context, { isCovered }: { readonly isCovered: boolean }) => {
          if (!isCovered) throw new TerminalError('card declined', { errorCode: declined })
        },
      },
    }),
    workflow({
      name: 'Approval',
      handlers: { run: async (context: WorkflowContext) => context.promise('approved').get() },
    }),
    service({ name: 'Trial', handlers: { expire: async (context: Context) => context.sleep({ days: 30 }) } }),
    object({
      name: 'Mailbox',
      handlers: { deliver: async (context: ObjectContext) => context.sleep(2_000) },
    }),
    service({
      name: 'Auction',
      handlers: { watch: async (context: Context) => context.sleep({ hours: 1 }) },
    }),
    service({
      name: 'Machine',
      handlers: {
        provision: async (context: Context, { readyAtMs }: { readonly readyAtMs: number }) =>
          context.run('poll', () => {
            if (Date.now() < readyAtMs) throw new RetryableError('not ready yet', { retryAfter: 5_000 })
          }),
      },
    }),
    service({
      name: 'Video',
      handlers: {
        encode: async (context: Context) =>
          context.run('encode', () => delay(120_000, undefined, { ref: false })),
      },
    }),
  ])
