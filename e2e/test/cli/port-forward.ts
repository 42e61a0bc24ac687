import { startRelay } from '@restate-preflight/local-cluster/harness'
import { fixture } from '../../src/preflight.ts'

/** A way to one node for processes that have no network. */
export interface ForwardedNode extends AsyncDisposable {
  readonly socket: string
}

/** Leads from a socket to a node. */
export const forwardNode = async ({
  name,
  address,
}: {
  readonly name: string
  readonly address: string
}): Promise<ForwardedNode> => {
  const socket = fixture(`${name}-${process.pid}.sock`)
  return Object.assign(await startRelay(address, { from: { path: socket } }), { socket })
}

/**
 * The command before one that is to see nothing but loopback, where the given ports lead to nodes: as on a laptop with
 * `kubectl port-forward`. It needs Linux, and root or user namespaces.
 */
export const behindPortForward = (
  nodes: Readonly<Record<number, ForwardedNode>>,
): readonly [string, ...string[]] => {
  const ports = Object.entries(nodes).map(([port, { socket }]) => `${port}=${socket}`)
  const isRoot = process.getuid?.() === 0
  return [
    ...(['unshare', '--net'] as const),
    ...(isRoot ? [] : ['--map-root-user']),
    ...['sh', '-c', 'ip link set lo up && exec "$@"', 'sh'],
    ...[process.execPath, fixture('port-forward.mjs'), ports.join(','), '--'],
  ]
}
