import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { getRequestListener } from '@hono/node-server'
import type { Listen } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { messageOf } from '@restate-preflight/core/host'
import type { Hono } from 'hono'

/** The content of PEM files. With `ca`, clients need a certificate. */
export interface TlsFiles {
  readonly ca?: Uint8Array
  readonly cert?: Uint8Array
  readonly key?: Uint8Array
}

/** A listening server. Disposing closes all connections. */
export interface Listening extends AsyncDisposable {
  readonly url: string
}

/**
 * Serves HTTP, or HTTPS with a certificate.
 * @throws PreflightError RP1025 if the address is not available.
 */
export const listen = async (app: Hono, { host, port }: Listen, tls: TlsFiles): Promise<Listening> => {
  const answer = getRequestListener(app.fetch)
  const onRequest: RequestListener = (request, response) => void answer(request, response)
  const isSecure = tls.cert !== undefined
  const server: Server = isSecure
    ? createSecureServer({ ...buffersOf(tls), requestCert: tls.ca !== undefined }, onRequest)
    : createServer(onRequest)
  server.listen(port, host)
  await once(server, 'listening').catch((cause: unknown) => {
    throw cannotListen(host, port, cause)
  })
  const { port: actual } = server.address() as AddressInfo
  return {
    url: `${isSecure ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${actual}`,
    [Symbol.asyncDispose]: async () => {
      const closed = once(server, 'close')
      server.close()
      // Event streams would keep it open.
      server.closeAllConnections()
      await closed
    },
  }
}

const buffersOf = (tls: TlsFiles): Readonly<Record<string, Buffer>> =>
  Object.fromEntries(Object.entries(tls).map(([name, bytes]) => [name, Buffer.from(bytes as Uint8Array)]))

export const cannotListen = (host: string, port: number, cause: unknown): PreflightError =>
  new PreflightError('RP1025', `${host}:${port}: ${messageOf(cause)}`, {
    target: `${host}:${port}`,
    cause,
  })
