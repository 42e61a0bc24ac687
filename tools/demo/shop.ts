import { setTimeout } from 'node:timers/promises'
import { developerAt, type LocalNode, serveServices } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'

/** Two registered services, and a caller who keeps using one of them. */
export interface Shop extends AsyncDisposable {
  /** The endpoint of the next version, which is not registered yet. */
  readonly nextUri: string
  /** The endpoint of a version of Payments that has `ingressPrivate`. */
  readonly privateUri: string
  /** What the caller has seen so far. */
  readonly calls: { readonly succeeded: number; readonly failed: number }
}

export const openShop = async (node: LocalNode): Promise<Shop> => {
  const developer = developerAt(node)
  const works = async (): Promise<void> => undefined
  const services = [
    service({ name: 'Cart', handlers: { add: works } }),
    service({ name: 'Payments', handlers: { charge: works } }),
  ]
  await using stack = new AsyncDisposableStack()
  const current = stack.use(await serveServices(services))
  const next = stack.use(await serveServices(services))
  const fixed = stack.use(
    await serveServices([
      service({ name: 'Payments', handlers: { charge: works }, options: { ingressPrivate: true } }),
    ]),
  )
  await developer.register(current)
  const calls = { succeeded: 0, failed: 0 }
  const closing = new AbortController()
  const keepCalling = async (): Promise<void> => {
    while (!closing.signal.aborted) {
      await developer.call('Cart/add').then(
        () => calls.succeeded++,
        () => calls.failed++,
      )
      await setTimeout(250)
    }
  }
  void keepCalling()
  stack.defer(() => closing.abort())
  const opened = stack.move()
  return {
    nextUri: next.uri,
    privateUri: fixed.uri,
    calls,
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}
