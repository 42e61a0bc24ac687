import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { ServerCredentials } from '@grpc/grpc-js'
import { silence } from '../answers/answer.ts'
import { createGrpcServer, type RpcHandler } from './grpc-server.ts'

/** The state of the process behind a port: `down`, `hung` (accepts connections but does not answer) or `up`. */
export type PortMode = 'down' | 'hung' | 'up'

/** A port of a node on 127.0.0.1. */
export interface NodeServer extends AsyncDisposable {
  readonly port: number
  /** Number of requests by path, for tests and measurements. */
  readonly asked: ReadonlyMap<string, number>
  become(mode: PortMode): Promise<void>
}

export interface NodeHandlers {
  /** The paths of the supported RPCs. */
  readonly paths: readonly string[]
  readonly rpc: RpcHandler
  readonly get: (path: string) => HttpAnswer
  /** The time in the responses to RPCs. Default: the time of this machine. */
  readonly now?: () => Date
}

/** The response to a GET request. */
export type HttpAnswer = { readonly status: number; readonly body: string } | 'silence'

/** Serves gRPC and HTTP/1.1 on the same port, like Restate. Requests are answered immediately. */
export const openNodeServer = async (routes: NodeHandlers): Promise<NodeServer> => {
  const asked = new Map<string, number>()
  const sockets = new Set<Socket>()
  const held = new Set<Socket>()
  let mode: PortMode = 'up'
  const count = (path: string): void => void asked.set(path, (asked.get(path) ?? 0) + 1)
  const grpc = createGrpcServer(
    routes.paths,
    (path, request) => {
      count(path)
      return mode === 'up' ? routes.rpc(path, request) : silence
    },
    routes.now ?? (() => new Date()),
  ).createConnectionInjector(ServerCredentials.createInsecure())
  const http1 = createHttpServer(({ url: path = '' }, response) => {
    count(path)
    const answer = mode === 'up' ? routes.get(path) : 'silence'
    if (answer === 'silence') return
    response.writeHead(answer.status, { 'content-type': 'text/plain; charset=utf-8' })
    response.end(answer.body)
  })
  const serve = (socket: Socket): void => {
    socket.once('data', (first: Buffer) => {
      socket.pause()
      socket.unshift(first)
      if (first.toString('latin1', 0, 3) !== 'GET') return grpc.injectConnection(socket)
      http1.emit('connection', socket)
      socket.resume()
    })
  }
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('close', () => void (sockets.delete(socket), held.delete(socket)))
    socket.on('error', () => undefined)
    if (mode === 'up') serve(socket)
    else held.add(socket)
  })
  const port = await listen(server, 0)
  return {
    port,
    asked,
    become: async (next) => {
      const before = mode
      mode = next
      if (before === 'down' && next !== 'down') await listen(server, port)
      if (next === 'up') for (const socket of held) serve(socket)
      if (next === 'up') held.clear()
      if (next === 'down' && before !== 'down') await close(server, sockets)
    },
    [Symbol.asyncDispose]: async () => {
      if (mode !== 'down') await close(server, sockets)
      mode = 'down'
      grpc.destroy()
    },
  }
}

/** After a restart, an outgoing connection of another process may use the port for a short time. */
const listen = async (server: Server, port: number): Promise<number> => {
  const deadline = performance.now() + 5_000
  for (;;) {
    try {
      server.listen(port, '127.0.0.1')
      await once(server, 'listening')
      return (server.address() as AddressInfo).port
    } catch (error) {
      if (performance.now() > deadline) throw error
      await delay(50)
    }
  }
}

const close = async (server: Server, sockets: ReadonlySet<Socket>): Promise<void> => {
  const closed = once(server, 'close')
  server.close()
  for (const socket of sockets) socket.destroy()
  await closed
}
