import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'

/** Starts a webhook on loopback, and collects the `alerts` in its messages. */
export const startWebhook = async <Alert>() => {
  const alerts: Alert[] = []
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      alerts.push(...(body as { readonly alerts: readonly Alert[] }).alerts)
      response.end()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    alerts,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}
