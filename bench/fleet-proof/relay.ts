import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'

/** Passes connections on to an address on this machine, and reports the port that each one comes from. */
export const startRelay = async (target: string, onConnection: (port: number) => void) => {
  const relay = createServer((client) => {
    onConnection(client.remotePort ?? 0)
    const server = connect(Number(new URL(target).port), '127.0.0.1')
    client.on('error', () => server.destroy()).pipe(server)
    server.on('error', () => client.destroy()).pipe(client)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(relay.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => void relay.close(),
  }
}
