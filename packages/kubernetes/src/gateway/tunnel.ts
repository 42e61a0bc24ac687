import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import WebSocket from 'ws'
import { ApiError } from '../api-error.ts'
import { type ApiRequest, pathOf } from '../api-request.ts'
import { connectionTo, type KubernetesApi } from '../api.ts'
import { retryWhileBusy } from '../retry-after.ts'

/** A port of a pod. */
export interface PodPort {
  readonly namespace: string
  readonly pod: string
  readonly port: number
}

/** One TCP connection to a port of a pod, in a WebSocket through the API of Kubernetes. */
export interface Tunnel {
  /** Resolves when the tunnel has closed: with the reason, or with null if `close` or the attached socket ended it. */
  readonly ended: Promise<string | null>
  /** Passes the bytes of a socket through the tunnel, until either closes. */
  attach(socket: Socket): void
  /** Whether the other end of the tunnel still responds, whatever the program in the pod does. */
  responds(signal: AbortSignal): Promise<boolean>
  close(): void
}

const channels = { data: 0, error: 1 }

/**
 * Opens a tunnel. `PortForward` of the client cannot be cancelled, and drops the response that names a missing permission.
 * @throws PreflightError RP2502, an {@link ApiError}, or an error of the connection.
 */
export const openTunnel = (api: KubernetesApi, to: PodPort, signal: AbortSignal): Promise<Tunnel> =>
  retryWhileBusy(() => requestTunnel(api, to, signal), signal)

const requestTunnel = async (api: KubernetesApi, to: PodPort, signal: AbortSignal): Promise<Tunnel> => {
  const request: ApiRequest = {
    verb: 'get',
    resource: 'pods/portforward',
    namespace: to.namespace,
    name: to.pod,
    query: { ports: String(to.port) },
  }
  const { server, options } = await connectionTo(api, signal)
  const webSocket = new WebSocket(server + pathOf(request), 'v4.channel.k8s.io', options)
  // The first messages can arrive together with the response.
  const tunnel = tunnelIn(webSocket)
  const refused = new Promise<never>((_, reject) =>
    webSocket.once('unexpected-response', (_request, response: IncomingMessage) => {
      const { statusCode = 0, headers } = response
      text(response).then(
        (body) => reject(new ApiError(request, statusCode, body, headers['retry-after'])),
        reject,
      )
    }),
  )
  try {
    await Promise.race([once(webSocket, 'open', { signal }), refused])
    return tunnel
  } catch (error) {
    tunnel.close()
    throw signal.aborted ? signal.reason : error
  }
}

const tunnelIn = (webSocket: WebSocket): Tunnel => {
  const ending = Promise.withResolvers<string | null>()
  const end = (reason: string | null) => {
    ending.resolve(reason)
    webSocket.terminate()
  }
  const begun = new Set<number | undefined>()
  /** An HTTP/2 server speaks first. */
  const early: Buffer[] = []
  let attached: Socket | undefined
  webSocket.on('error', ({ message }) => end(message))
  webSocket.on('close', () => end('the connection was closed'))
  webSocket.on('message', (message: Buffer) => {
    const channel = message[0]
    // Each channel starts with the number of the port.
    const bytes = message.subarray(begun.has(channel) ? 1 : 3)
    begun.add(channel)
    if (bytes.length === 0) return
    if (channel === channels.error) end(bytes.toString())
    else if (attached === undefined) early.push(bytes)
    else attached.write(bytes)
  })
  return {
    ended: ending.promise,
    attach: (socket) => {
      attached = socket
      for (const bytes of early.splice(0)) socket.write(bytes)
      socket.on('data', (bytes: Buffer) => webSocket.send(Buffer.concat([Buffer.of(channels.data), bytes])))
      socket.once('close', () => end(null))
      if (socket.destroyed) end(null)
      void ending.promise.then(() => socket.end())
    },
    responds: async (signal) => {
      webSocket.ping()
      const answered = once(webSocket, 'pong', { signal }).then(
        () => true,
        () => false,
      )
      return Promise.race([answered, ending.promise.then((reason) => reason === null)])
    },
    close: () => end(null),
  }
}
