import { once } from 'node:events'
import { connect } from 'node:net'

/** Opens connections to a suspended process until its queue is full. Closed ones stay in it, too. */
export const fillQueue = async (address: string): Promise<void> => {
  const { hostname, port } = new URL(address)
  for (;;) {
    const socket = connect(Number(port), hostname)
    const isAccepted = await once(socket, 'connect', { signal: AbortSignal.timeout(1_500) }).then(
      () => true,
      () => false,
    )
    socket.destroy()
    if (!isAccepted) return
  }
}
