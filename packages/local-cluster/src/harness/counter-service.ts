import { developerAt, type Place, serveServices } from '../services.ts'
import { object, type ObjectContext } from '@restatedev/restate-sdk'

/** A running service that can be registered in clusters. */
export interface CounterService extends AsyncDisposable {
  readonly uri: string
}

/**
 * Runs the virtual object `Counter`. A call of `add` is written to the log twice, so it returns only
 * if the partition of its key has a leader that executes it. `addLater` takes three seconds, so that the service can be stopped during a call.
 */
export const serveCounter = (place?: Place): Promise<CounterService> => {
  const add = async (context: ObjectContext): Promise<number> => {
    const count = ((await context.get<number>('count')) ?? 0) + 1
    context.set('count', count)
    return count
  }
  const addLater = async (context: ObjectContext): Promise<number> => {
    await context.sleep(3_000)
    return add(context)
  }
  return serveServices([object({ name: 'Counter', handlers: { add, addLater } })], place)
}

/** Registers the service through a node. Returns the ID of the deployment once the ingress of that node knows it. */
export const registerService = (
  node: Parameters<typeof developerAt>[0],
  service: Pick<CounterService, 'uri'>,
): Promise<string> => developerAt(node).register(service)

/** Calls `add` through the ingress of a node. Rejects unless the call succeeds. */
export const addTo = async (
  { ingressUrl }: { readonly ingressUrl: string },
  key: string,
  signal: AbortSignal,
  input?: string,
): Promise<void> => {
  const response = await fetch(`${ingressUrl}/Counter/${key}/add`, {
    method: 'POST',
    signal,
    ...(input !== undefined && {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(input),
    }),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${response.status} ${text}`)
}
