import { once } from 'node:events'
import { connect } from 'node:net'
import type { LocalNode } from '@restate-preflight/local-cluster'
import { startRelay } from '@restate-preflight/local-cluster/harness'

/**
 * Starts a node that `member` will refuse, and gives it time to log the reason. Restate exits without flushing its log, but first waits
 * a few seconds for open connections. The node therefore reaches `member` only once such a connection exists.
 */
export async function startWithSlowExit(node: LocalNode, member: LocalNode): Promise<AsyncDisposable> {
  const held = Promise.withResolvers<undefined>()
  const relay = await startRelay(member.address, {
    onConnection: (_client, target) => {
      target.cork()
      void held.promise.then(() => target.uncork())
    },
  })
  await node.start({ env: { RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify([relay.url]) } })
  const open = connect(Number(new URL(node.address).port), '127.0.0.1').on('error', () => undefined)
  // An HTTP/2 client that sends only its preface never acknowledges the shutdown. The connection ends with the node.
  open.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  await once(open, 'data', { signal: AbortSignal.timeout(60_000) })
  held.resolve(undefined)
  return relay
}
