import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { LocalCluster, StartOptions } from './types.ts'

/** Restarts nodes on request, as a service manager does. */
export interface RestartService extends AsyncDisposable {
  /** A shell command that restarts a node. It contains `{name}`. */
  readonly command: string
}

interface RestartOptions extends Pick<StartOptions, 'version'> {
  /** How long a node stays down between its stop and its start. Default 0. */
  readonly downMs?: number
}

/** Serves `POST /<name>` on 127.0.0.1. The answer comes after the node has restarted. With another version, this is an upgrade. */
export const serveRestarts = async (
  cluster: LocalCluster,
  { downMs = 0, ...options }: RestartOptions = {},
): Promise<RestartService> => {
  const server = createServer((request, response) => {
    const node = cluster.node(request.url?.slice(1) ?? '')
    node
      .stopGracefully()
      .then(() => delay(downMs))
      .then(() => node.start(options))
      .then(
        () => response.end(),
        (error: unknown) => response.writeHead(500).end(String(error)),
      )
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return {
    command: `'${process.execPath.replaceAll("'", String.raw`'\''`)}' -e "fetch('http://127.0.0.1:${port}/{name}', { method: 'POST' }).then((reply) => process.exit(reply.ok ? 0 : 1))"`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}
