import type { RequestListener } from 'node:http'
import { text } from 'node:stream/consumers'
import type { SimulatedCluster } from '@restate-preflight/testkit/simulation'

/** Forwards requests to the Admin API of a cluster. Queries that fail there, or match `failing`, get an error that is not retried. */
export const forwardTo =
  ({ adminUrl }: SimulatedCluster, failing?: RegExp): RequestListener =>
  (request, response) => {
    const forward = async (body: string): Promise<void> => {
      const { pathname } = new URL(request.url ?? '', adminUrl ?? '')
      const reply = await fetch(`${adminUrl}${pathname}`, body === '' ? {} : { method: 'POST', body })
      if (reply.status === 500 || failing?.test(body))
        return void response.writeHead(500).end('{"message":"Resources exhausted"}')
      response.writeHead(reply.status, { 'content-type': 'application/json' }).end(await reply.text())
    }
    text(request)
      .then(forward)
      .catch(() => response.destroy())
  }
