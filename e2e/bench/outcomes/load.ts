import { type Developer, serveEndpoint, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { type Context, createEndpointHandler, service } from '@restatedev/restate-sdk'

/** The number of calls that `complete` makes at once. */
const batch = 1_000

const handlers = ['add', 'remove', 'list', 'pay'] as const
const done = async (): Promise<void> => undefined

/** The completed calls stay, so that a filled folder can be used again. */
const orders = service({
  name: 'Orders',
  handlers: Object.fromEntries(handlers.map((name) => [name, done])),
  options: { journalRetention: { days: 365 } },
})

const load = service({
  name: 'Load',
  handlers: {
    fail: async () => {
      throw new Error('the database is gone')
    },
    fill: async (context: Context) => {
      for (let index = 0; index < batch; index++)
        context.genericSend({
          service: orders.name,
          method: handlers[index % handlers.length] ?? '',
          parameter: new Uint8Array(),
        })
    },
  },
})

/** Two messages of the service protocol: an empty output, and the end. */
export const emptyOutput = Buffer.from('0401000000000002' + '7200' + '0003000000000000', 'hex')

/** Calls of `Orders` are answered without the SDK, which would need more CPU time than the server. */
export const serveLoad = (): Promise<ServiceEndpoint & { readonly answered: () => number }> => {
  const sdk = createEndpointHandler({ services: [orders, load], logger: () => undefined })
  let answered = 0
  return serveEndpoint((request, response) => {
    if (!request.url.startsWith(`/invoke/${orders.name}/`)) return sdk(request, response)
    answered += 1
    request.resume()
    response.writeHead(200, { 'content-type': request.headers['content-type'] }).end(emptyOutput)
  }).then((endpoint) => ({ ...endpoint, answered: () => answered }))
}

/** Makes this many calls, in whole batches, and resolves when the endpoint has answered them. */
export const complete = async (
  calls: number,
  developer: Developer,
  { answered }: Awaited<ReturnType<typeof serveLoad>>,
): Promise<void> => {
  const before = answered()
  const untilAnswered = (count: number) =>
    until(`${count} calls have arrived`, () => answered() - before >= count, {
      timeoutMs: 600_000,
      everyMs: 50,
    })
  for (let sent = 0; sent < calls; sent += batch) {
    await untilAnswered(sent - 3 * batch)
    await developer.send('Load/fill')
  }
  await untilAnswered(calls)
}
