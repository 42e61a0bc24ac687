/** Handlers whose steps record their effects, with the values that they have used. */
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
  readonly end: Promise<void>
}

const record = (ledger: Ledger, key: string, entry: string): void =>
  void ledger.set(key, [...(ledger.get(key) ?? []), entry])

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

/** Serves one version of all pairs. Without an outage, nothing fails. */
export const serveVersion = (
  sdk: Sdk,
  version: 'old' | 'release',
  ledger: Ledger,
  outage?: Outage,
): Promise<ServiceEndpoint> => {
  const run = async (ctx: newest.Context, { key, pair }: Order): Promise<unknown> => {
    const seen: unknown[] = []
    const meetFault = async (): Promise<void> => {
      if (outage?.isOver !== false) return
      if (seen.length === pair.at && handlerOf(pair) === 'hang') return outage.end
      if (seen.length === pair.at || (pair.fault === 'flickers' && Math.random() < 0.6))
        throw new TypeError('the provider is down')
    }
    for (const step of pair[version]) {
      const failsInside = pair.fault.startsWith('step-') && step.kind.endsWith('run')
      if (!failsInside) await meetFault()
      const entry = `${step.kind} ${step.effect} with ${JSON.stringify(seen)}`
      const action = async (): Promise<number> => {
        if (failsInside) await meetFault()
        record(ledger, key, entry)
        return step.effect
      }
      seen.push(await take(ctx as newest.ObjectContext, step, [key, entry], action))
    }
    await meetFault()
    return seen
  }
  // An SDK marks the function of each handler.
  const handlers = () => ({ fail: run.bind(null), hang: run.bind(null) })
  const objects = ['Eager', 'Lazy'].map((name) =>
    sdk.object({
      name,
      options: { enableLazyState: name === 'Lazy' },
      handlers: {
        ...handlers(),
        fill: async (ctx: newest.ObjectContext) => {
          for (const key of stateKeys) ctx.set(key, key)
        },
      },
    }),
  )
  const services = [sdk.service({ name: 'Plain', handlers: handlers() }), ...objects]
  return serveEndpoint(sdk.createEndpointHandler({ services, logger: () => undefined }))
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
