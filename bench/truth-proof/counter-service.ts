import { once } from 'node:events'
import { createServer, type Http2Session } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { createEndpointHandler, object, type ObjectContext } from '@restatedev/restate-sdk'

/** A running service that can be registered in clusters. */
export interface CounterService extends AsyncDisposable {
  readonly uri: string
}

/**
 * Runs the virtual object `Counter` on 127.0.0.1, by default on a free port. A call of `add` is written to the log twice, so it returns only
 * if the partition of its key has a leader that executes it. `addLater` takes three seconds, so that the service can be stopped during a call.
 */
export const serveCounter = async (port = 0): Promise<CounterService> => {
  const add = async (context: ObjectContext): Promise<number> => {
    const count = ((await context.get<number>('count')) ?? 0) + 1
    context.set('count', count)
    return count
  }
  const addLater = async (context: ObjectContext): Promise<number> => {
    await context.sleep(3_000)
    return add(context)
  }
  const counter = object({ name: 'Counter', handlers: { add, addLater } })
  const sessions = new Set<Http2Session>()
  // The SDK logs each attempt that fails because a server stopped.
  const server = createServer(createEndpointHandler({ services: [counter], logger: () => undefined }))
  server.on('session', (session) => {
    sessions.add(session)
    session.once('close', () => sessions.delete(session)).on('error', () => undefined)
  })
  server.listen(port, '127.0.0.1')
  await once(server, 'listening')
  return {
    uri: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      for (const session of sessions) session.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}

/** Registers the service in a cluster. Returns the ID of the deployment. Throws if the admin API rejects it. */
export const registerService = async (
  adminUrl: string,
  { uri }: Pick<CounterService, 'uri'>,
): Promise<string> => {
  const response = await fetch(`${adminUrl}/deployments`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ uri }),
    signal: AbortSignal.timeout(20_000),
  })
  if (!response.ok)
    throw new Error(`could not register the service: ${response.status} ${await response.text()}`)
  return ((await response.json()) as { readonly id: string }).id
}
