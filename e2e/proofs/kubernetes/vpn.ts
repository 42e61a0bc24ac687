import type { Socket } from 'node:net'
import { startRelay } from '@restate-preflight/local-cluster/harness'

/** What happens to a connection: it is closed, or stays open and passes nothing. */
export type Fault = 'cut' | 'stall'

/** A TCP relay in front of the API of Kubernetes, like the VPN of a laptop. */
export interface Vpn extends AsyncDisposable {
  readonly url: string
  /** Number of connections that the fault has hit. */
  readonly hits: number
}

/** TLS hides what a connection is for. Opening a port-forward takes about 2,650 bytes, so only one with calls sends this many. */
const busyBytes = 3_000

/**
 * Starts a relay on 127.0.0.1, in which a fault hits the first `count` port-forwards in the middle of their calls. They are cut
 * together, because the second port-forward of a quick node could otherwise be hit before the first one of a slow node.
 */
export const startVpn = async (to: string, fault: Fault, count: number): Promise<Vpn> => {
  const hit: Socket[] = []
  const onConnection = (client: Socket, api: Socket): void => {
    client.on('data', function watch() {
      if (client.bytesRead < busyBytes) return
      client.off('data', watch)
      if (hit.length === count) return
      hit.push(client)
      api.unpipe(client)
      if (fault === 'cut' && hit.length === count) for (const one of hit) one.resetAndDestroy()
    })
  }
  const relay = await startRelay(to, { onConnection })
  return {
    url: relay.url,
    get hits() {
      return hit.length
    },
    [Symbol.asyncDispose]: () => relay[Symbol.asyncDispose](),
  }
}
