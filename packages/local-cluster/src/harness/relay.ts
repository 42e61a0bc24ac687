import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type ListenOptions, type Socket } from 'node:net'

export interface Relay extends AsyncDisposable {
  /** The address of the target, with the host and port of the relay. */
  readonly url: string
  /** From now on, connections stay open, and nothing passes. */
  hang(): void
}

interface RelayOptions {
  /** By default, a free port of loopback. */
  readonly from?: ListenOptions
  /** Gets the two sockets of each connection, to observe or disturb it. */
  readonly onConnection?: (client: Socket, target: Socket) => void
}

/** Passes TCP connections on to the host and port of a URL. */
export const startRelay = async (
  to: string,
  { from = { host: '127.0.0.1', port: 0 }, onConnection }: RelayOptions = {},
): Promise<Relay> => {
  const { hostname, port } = new URL(to)
  const sockets = new Set<Socket>()
  let hangs = false
  const pass = (source: Socket, sink: Socket): void => {
    sockets.add(source)
    source.on('error', () => sink.destroy()).on('close', () => sockets.delete(source))
    if (!hangs) source.pipe(sink)
  }
  const server = createServer((client) => {
    const target = connect(Number(port), hostname)
    pass(client, target)
    pass(target, client)
    onConnection?.(client, target)
  })
  await once(server.listen(from), 'listening')
  return {
    get url() {
      const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
      return Object.assign(new URL(to), { host }).href.replace(/\/$/u, '')
    },
    hang: () => {
      hangs = true
      for (const socket of sockets) socket.unpipe()
    },
    [Symbol.asyncDispose]: async () => {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
