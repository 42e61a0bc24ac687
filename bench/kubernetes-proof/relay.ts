import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** What happens to a connection: it is closed, or stays open and passes nothing. */
export type Fault = 'cut' | 'stall'

/** A TCP relay in front of the API of Kubernetes, like the VPN of a laptop. */
export interface Relay extends Disposable {
  readonly url: string
  /** Number of connections that the fault has hit. */
  readonly hits: number
}

/** TLS hides what a connection is for. Only a port-forward that carries calls sends this many bytes. */
const busyBytes = 3_500

/** Starts a relay on 127.0.0.1, in which a fault hits the first `count` port-forwards in the middle of their calls. */
export const startRelay = async (to: URL, fault: Fault, count: number): Promise<Relay> => {
  const sockets = new Set<Socket>()
  let hits = 0
  const server = createServer((client) => {
    const api = connect(Number(to.port), to.hostname)
    for (const socket of [client, api]) sockets.add(socket.on('error', () => undefined))
    client.pipe(api).pipe(client)
    client.on('data', function watch() {
      if (client.bytesRead < busyBytes) return
      client.off('data', watch)
      if (hits === count) return
      hits += 1
      api.unpipe(client)
      if (fault === 'cut') client.resetAndDestroy()
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    get hits() {
      return hits
    },
    [Symbol.dispose]: () => {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
