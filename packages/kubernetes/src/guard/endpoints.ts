import { once } from 'node:events'
import type { RequestListener, Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { getRequestListener } from '@hono/node-server'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes, measureJson, toErrorRecord } from '@restate-preflight/core/host'
import { Hono } from 'hono'
import { bodyLimit } from 'hono/body-limit'
import { HTTPException } from 'hono/http-exception'
import {
  type Admission,
  type AdmissionRequest,
  deadlineFor,
  maxTimeoutMs,
  requestIn,
  reviewOf,
} from './admission.ts'

/** Where a server listens. Port 0 is any free port. */
export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** The API server accepts objects of 3 MiB, and an update contains two. */
const maxBodyBytes = 8 << 20

/** Parsing takes up to 30 times the size of a body, and a pod has 512 MiB. */
const maxParsedBytes = 64 << 20

/** Answers the API server at `/validate`, and at all paths below it. */
export const webhookListener = (
  admit: (request: AdmissionRequest, deadlineMs: number, path: string) => Promise<Admission>,
): RequestListener => {
  const app = new Hono()
  app.post('/validate/*', bodyLimit({ maxSize: maxBodyBytes }), async (context) => {
    if (measureJson(await context.req.text()).memoryBytes > maxParsedBytes) throw new HTTPException(413)
    const request = requestIn(await context.req.json().catch(() => null))
    const deadlineMs = deadlineFor(context.req.query('timeout'))
    return context.json(reviewOf(request, await admit(request, deadlineMs, context.req.path)))
  })
  app.onError((error, context) => {
    if (error instanceof HTTPException) return error.getResponse()
    const { code, message } = toErrorRecord(error)
    return context.text(`${message} (${code})\n`, code === errorCodes.invalidAdmissionRequest ? 400 : 500)
  })
  return listenerOf(app)
}

/** Answers probes and Prometheus. No probe depends on Restate: the guard is needed most while the cluster is in trouble. */
export const statusListener = (
  whyNotReady: () => string | null,
  metrics: () => Promise<string>,
): RequestListener => {
  const app = new Hono()
  app.get('/healthz', (context) => context.text('ok\n'))
  app.get('/readyz', (context) => {
    const reason = whyNotReady()
    return reason === null ? context.text('ok\n') : context.text(`${reason}\n`, 503)
  })
  app.get('/metrics', async (context) =>
    context.body(await metrics(), 200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }),
  )
  return listenerOf(app)
}

/**
 * Starts to listen. Disposing waits for open requests.
 * @throws PreflightError RP1025
 */
export const listenAt = async (
  server: Server,
  { host, port }: Endpoint,
): Promise<AsyncDisposable & { readonly address: string }> => {
  const shown = host.includes(':') ? `[${host}]` : host
  await once(server.listen(port, host), 'listening').catch((cause: unknown) => {
    throw new PreflightError('RP1025', `${shown}:${port}: ${toErrorRecord(cause).message}`, { cause })
  })
  return {
    address: `${shown}:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      // The API server keeps its connections open after each response.
      const closing = setInterval(() => server.closeIdleConnections(), 100)
      const giveUp = setTimeout(() => server.closeAllConnections(), maxTimeoutMs)
      await server[Symbol.asyncDispose]()
      clearInterval(closing)
      clearTimeout(giveUp)
    },
  }
}

const listenerOf = (app: Hono): RequestListener => {
  const answer = getRequestListener(app.fetch)
  return (request, response) => void answer(request, response)
}
