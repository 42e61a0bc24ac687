import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Webhook } from '@restate-preflight/config'
import type { Alert } from '../src/alerts/alert.ts'

interface Received {
  readonly method: string | undefined
  readonly url: string | undefined
  readonly headers: IncomingHttpHeaders
  readonly body: string
  readonly status: number
}

/** A webhook on this machine. It accepts each request for which `answers` has no entry left. */
export const startReceiver = async () => {
  const requests: Received[] = []
  const answers: (readonly [status: number, headers?: Record<string, string>])[] = []
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const [status, headers] = answers.shift() ?? [200]
      requests.push({ method: request.method, url: request.url, headers: request.headers, body, status })
      response.writeHead(status, headers).end()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const alerts = () =>
    requests
      .filter(({ status, body }) => status === 200 && body !== '')
      .flatMap(({ body }) => (JSON.parse(body) as { readonly alerts: readonly Alert[] }).alerts)
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    answers,
    alerts,
    /** The accepted alerts, such as `shop opened`. */
    changes: () => alerts().map(({ cluster, change }) => `${cluster} ${change}`),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}

export const webhookAt = (url: string, changed: Partial<Webhook> = {}): Webhook => ({
  url,
  format: 'json',
  headers: {},
  clusters: null,
  minSeverity: 'info',
  ...changed,
})
