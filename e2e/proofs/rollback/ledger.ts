/** Handlers whose steps record their effects, with the values that they have used. */
import type { Http2ServerResponse } from 'node:http2'
import { serveEndpoint, type ServiceEndpoint, serveServices } from '@restate-preflight/local-cluster'
import * as newest from '@restatedev/restate-sdk'
import type { Sdk } from '../replay/sdks.ts'
import { type Pair, stateKeys, type Step } from './pairs.ts'

/** The effects of each call, by its key. */
export type Ledger = Map<string, readonly string[]>

/** The input of a call, which selects the body of its handler. */
export interface Order {
  readonly key: string
  readonly pair: Pair
}

/** The cause of all faults of a release. */
export interface Outage {
  isOver: boolean
  /** Whether calls with the fault `is-busy` still fail before their first step. */
  isBusy: boolean
  readonly end: Promise<void>
}

/** One version of all pairs. Without an outage, nothing fails. */
export interface Version {
  /** The beginning of the names of its services. */
  readonly prefix: string
  readonly code: 'old' | 'release'
  readonly ledger: Ledger
  readonly outage?: Outage
}

/** Adds an effect to the ledger of a call. */
export const record = (ledger: Ledger, key: string, entry: string): void =>
  void ledger.set(key, [...(ledger.get(key) ?? []), entry])

/** Throws or hangs if a call meets its fault after this number of steps. */
export const meetFault = async (pair: Pair, steps: number, outage: Outage | undefined): Promise<void> => {
  if (outage?.isOver !== false) return
  if (steps === pair.at && handlerOf(pair) === 'hang') return outage.end
  const isBusy = pair.fault === 'is-busy' && outage.isBusy && steps === pair.at - 1
  if (steps === pair.at || isBusy || (pair.fault === 'flickers' && Math.random() < 0.6))
    throw new TypeError('the provider is down')
}

const bankOf = (ledger: Ledger) =>
  newest.service({
    name: 'Bank',
    handlers: {
      book: async (ctx: newest.Context, [key, entry]: readonly [string, string]) =>
        ctx.run(() => record(ledger, key, entry)),
    },
  })

const bank: ReturnType<typeof bankOf> = { name: 'Bank' }

/** The service that the handlers call. It does not change. */
export const serveBank = (ledger: Ledger): Promise<ServiceEndpoint> => serveServices([bankOf(ledger)])

/** Calls that hang have their own handler, because `verify` reports one kind of fault for each. */
export const handlerOf = ({ fault }: Pair): string => (fault.endsWith('hangs') ? 'hang' : 'fail')

/** Serves a version in TypeScript. Without streaming, the endpoint answers in one piece, as on Lambda. */
export const serveTypeScript = (
  sdk: Sdk,
  bidirectional: boolean,
  { prefix, code, ledger, outage }: Version,
): Promise<ServiceEndpoint> => {
  const run = async (ctx: newest.Context, { key, pair }: Order): Promise<unknown> => {
    const seen: unknown[] = []
    for (const step of pair[code]) {
      const failsInside = pair.fault.startsWith('step-') && step.kind.endsWith('run')
      if (!failsInside) await meetFault(pair, seen.length, outage)
      const entry = `${step.kind} ${step.effect} with ${JSON.stringify(seen)}`
      const action = async (): Promise<number> => {
        if (failsInside) await meetFault(pair, seen.length, outage)
        record(ledger, key, entry)
        return step.effect
      }
      seen.push(await take(ctx as newest.ObjectContext, step, [key, entry], action))
    }
    await meetFault(pair, seen.length, outage)
    return seen
  }
  // An SDK marks the function of each handler.
  const handlers = () => ({ fail: run.bind(null), hang: run.bind(null) })
  const objects = ['Eager', 'Lazy'].map((name) =>
    sdk.object({
      name: prefix + name,
      options: { enableLazyState: name === 'Lazy' },
      handlers: {
        ...handlers(),
        fill: async (ctx: newest.ObjectContext) => {
          for (const key of stateKeys) ctx.set(key, key)
        },
      },
    }),
  )
  const services = [sdk.service({ name: `${prefix}Plain`, handlers: handlers() }), ...objects]
  const handle = sdk.createEndpointHandler({ services, bidirectional, logger: () => undefined })
  return serveEndpoint((request, response) => handle(request, bidirectional ? response : buffered(response)))
}

/** A response that sends nothing before its end. */
const buffered = (response: Http2ServerResponse): Http2ServerResponse => {
  const chunks: Uint8Array[] = []
  const [write, end] = [response.write.bind(response), response.end.bind(response)]
  return Object.assign(response, {
    write: (chunk: Uint8Array, done?: () => void) => {
      chunks.push(chunk)
      done?.()
      return true
    },
    end: (done?: () => void) => {
      write(Buffer.concat(chunks))
      return end(done)
    },
  })
}

const take = async (
  ctx: newest.ObjectContext,
  { kind, name, effect }: Step,
  booking: readonly [key: string, entry: string],
  action: () => Promise<number>,
): Promise<unknown> => {
  const stateKey = stateKeys[effect % stateKeys.length] ?? ''
  switch (kind) {
    case 'run':
      return ctx.run(action)
    case 'named-run':
      return ctx.run(name, action)
    case 'sleep':
      return ctx.sleep(1)
    case 'call':
      return ctx.serviceClient(bank).book(booking)
    case 'send':
      return void ctx.serviceSendClient(bank).book(booking)
    case 'get':
      return ctx.get(stateKey)
    case 'keys':
      return (await ctx.stateKeys()).sort()
    case 'set':
      return ctx.set(stateKey, booking[1])
  }
}
