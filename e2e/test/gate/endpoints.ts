/** Healthy endpoints that are easy to take for broken. */
import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { serveEndpoint, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { type Context, createEndpointHandler, handlers, serde, service } from '@restatedev/restate-sdk'
import { createEndpointHandler as createFetchHandler } from '@restatedev/restate-sdk/fetch'

/** Serves `Order/place`, whose schema has a generated default. Each request is answered as if by a new process. */
export const serveGeneratedSchema = (): Promise<ServiceEndpoint> =>
  serveEndpoint((request, response) => {
    const input = serde.json.schema({
      type: 'object',
      properties: { id: { type: 'string', default: randomUUID() } },
    })
    const place = handlers.handler({ input }, async (_context: Context, _order: unknown) => 1)
    const services = [service({ name: 'Order', handlers: { place } })]
    createEndpointHandler({ services, logger: () => undefined })(request, response)
  })

/** Serves `Batch/run` as Lambda does: Restate receives nothing until `work` has ended. Returns the URL. */
export const serveInOnePiece = async (
  work: Promise<number>,
  running: AsyncDisposableStack,
): Promise<string> => {
  const run = (context: Context) => context.run('work', () => work)
  const services = [service({ name: 'Batch', handlers: { run }, options: { abortTimeout: { hours: 1 } } })]
  const handler = createFetchHandler({ services, logger: () => undefined })
  const server = createServer((request, response) => {
    const answer = async (body: Buffer<ArrayBuffer>): Promise<void> => {
      const headers = request.headers as Record<string, string>
      const sent = { headers, ...(request.method === 'POST' && { method: 'POST', body }) }
      const reply = await handler(new Request(`http://127.0.0.1${request.url}`, sent))
      const whole = await reply.bytes()
      response.writeHead(reply.status, Object.fromEntries(reply.headers)).end(whole)
    }
    buffer(request)
      .then(answer)
      .catch(() => response.destroy())
  })
  running.defer(() => server.close().closeAllConnections())
  return `http://${await listen(server)}`
}
