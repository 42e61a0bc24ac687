import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, type LocalNode, serveServices } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { randomOf } from '../truth/random.ts'
import { type Case, type Fault, lots } from './cases.ts'
import type { SeenCall } from './demand.ts'

/** The service of a case, and its callers. */
export interface Shop extends AsyncDisposable {
  readonly calls: readonly SeenCall[]
  /** Registers code at a new address, and returns that address. The first release also starts the callers. */
  release(fault: Fault | null): Promise<string>
  /** Changes the fault of the latest release. Calls that the previous fault holds up can then succeed. */
  suffer(fault: Fault | null): void
}

interface Code {
  fault: Fault | null
  repair: PromiseWithResolvers<void>
}

const declined = 402
const slowMs = 8_000

export const shopOf = (node: LocalNode, one: Case): Shop => {
  const stack = new AsyncDisposableStack()
  const closing = new AbortController()
  const calls: SeenCall[] = []
  const drawn = lots(randomOf(one.seed))
  const url = `${node.ingressUrl}/${one.service}`
  let latest: Code | undefined

  const call = async (): Promise<void> => {
    const [lot, beganMs] = [drawn.next().value, performance.now()]
    const index = calls.push({ beganMs, answer: null }) - 1
    const response = await fetch(`${url}/order`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: String(lot),
      signal: AbortSignal.any([closing.signal]),
    })
    await response.text()
    const isExpected = response.status === (isRefused(one, lot) ? declined : 200)
    calls[index] = { beganMs, answer: { atMs: performance.now(), isExpected } }
  }

  const startCallers = async (): Promise<void> => {
    await until('the ingress knows the service', async () =>
      (await (await fetch(`${node.ingressUrl}/restate/health`)).text()).includes(one.service),
    )
    const begin = (): void => void call().catch(() => undefined)
    begin()
    stack.use(setInterval(begin, 1_000 / one.callsPerSecond))
  }

  return {
    calls,
    release: async (fault) => {
      const isFirst = latest === undefined
      latest = { fault, repair: Promise.withResolvers() }
      const endpoint = stack.use(await serveServices([serviceOf(one, latest)]))
      await developerAt(node).register(endpoint)
      if (isFirst) await startCallers()
      return endpoint.uri
    },
    suffer: (fault) => {
      latest?.repair.resolve()
      Object.assign(latest ?? {}, { fault, repair: Promise.withResolvers() })
    },
    [Symbol.asyncDispose]: () => {
      closing.abort()
      return stack.disposeAsync()
    },
  }
}

const isRefused = ({ refuses }: Case, lot: number): boolean => refuses && lot >= 7

const serviceOf = (one: Case, code: Code) =>
  service({
    name: one.service,
    handlers: {
      order: async (context: Context, lot: number) => {
        if (isRefused(one, lot)) throw new TerminalError('card declined', { errorCode: declined })
        // To the server, a fault inside a step looks different from one outside.
        await (one.seed % 2 === 0 ? context.run('store', () => work(code, lot)) : work(code, lot))
      },
    },
    options: { retryPolicy: { initialInterval: 1_000, maxInterval: 10_000 } },
  })

const work = async ({ fault, repair }: Code, lot: number): Promise<void> => {
  if (fault === null || lot >= fault.tenths) return
  if (fault.kind === 'error') throw new TerminalError('the price list is missing')
  if (fault.kind === 'retry') throw new TypeError("Cannot read properties of undefined (reading 'price')")
  await (fault.kind === 'hang' ? repair.promise : delay(slowMs, undefined, { ref: false }))
}
