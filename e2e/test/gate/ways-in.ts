/** The ways in which teams reach a cluster. */
import { mkdtemp, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { findFreePorts, type LocalCluster } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { startNginx } from '../../src/nginx.ts'
import { fixture } from '../../src/preflight.ts'

/** Starts what stands between the command and a node, and returns how to run the command. */
export type WayIn = (
  node: ReturnType<LocalCluster['node']>,
  running: AsyncDisposableStack,
) => Promise<{
  readonly flags?: readonly string[]
  readonly cwd?: string
  readonly env?: Readonly<Record<string, string>>
}>

export const byNode: WayIn = async ({ address }) => ({ flags: ['-s', address] })

export const byAdminApi: WayIn = async ({ adminUrl }) => ({ flags: ['--admin-url', adminUrl] })

/** The variables of an application come before that of Restate. */
export const byDotenv: WayIn = ({ adminUrl }) =>
  inFolderWith(
    '.env',
    [
      'DB_PASSWORD=pa$$word',
      String.raw`CACHE_DIR='C:\cache'  # on "Windows"`,
      'export KEY="-----BEGIN KEY-----\nabc=\n-----END KEY-----"',
      `RESTATE_ADMIN_URL=${adminUrl}`,
    ].join('\n'),
  )

/** `ingress.url` is an nginx with these parameters of `limit_req`. */
export const throughNginx =
  (rate: string, burst: string, status = 503): WayIn =>
  async ({ address, ingressUrl }, running) => {
    const [port] = await findFreePorts(1)
    running.use(
      await startNginx(`limit_req_zone $binary_remote_addr zone=callers:1m rate=${rate};
        server { listen 127.0.0.1:${port}; location / { limit_req zone=callers ${burst}; limit_req_status ${status}; proxy_pass ${ingressUrl}; } }`),
    )
    const url = `http://127.0.0.1:${port}`
    await vi.waitFor(() => fetch(`${url}/restate/health`), eventually)
    const config = { clusters: { shop: { addresses: [address], ingress: { url } } } }
    return inFolderWith('restate-preflight.config.yaml', JSON.stringify(config))
  }

/** `ingress.url` is a broken proxy, which refuses every fifth request at any pace. */
export const withRefusals: WayIn = async ({ address, ingressUrl }, running) => {
  let received = 0
  const server = createServer((request, response) => {
    if (++received % 5 === 0) return void response.writeHead(503).end()
    fetch(`${ingressUrl}${request.url}`)
      .then(async (reply) => response.writeHead(reply.status).end(await reply.text()))
      .catch(() => response.destroy())
  })
  running.defer(() => server.close().closeAllConnections())
  const shop = { addresses: [address], ingress: { url: `http://${await listen(server)}` } }
  return inFolderWith('restate-preflight.config.yaml', JSON.stringify({ clusters: { shop } }))
}

/** Queries of the stored calls outlast their timeout, as with millions of them. */
export const withSlowCounts: WayIn = async ({ adminUrl }, running) => {
  const headers = { accept: 'application/json', 'content-type': 'application/json' }
  const server = createServer((request, response) => {
    const forward = async (body: string): Promise<void> => {
      if (/\bsys_(invocation|invocation_status|vqueue\w+)\b/.test(body)) return
      const reply = await fetch(`${adminUrl}${request.url}`, {
        headers,
        ...(body !== '' && { method: 'POST', body }),
      })
      response.writeHead(reply.status).end(await reply.text())
    }
    text(request)
      .then(forward)
      .catch(() => response.destroy())
  })
  running.defer(() => server.close().closeAllConnections())
  return { flags: ['--admin-url', `http://${await listen(server)}`, '--rpc-timeout', '5s'] }
}

const inFolderWith = async (name: string, contents: string): ReturnType<WayIn> => {
  const cwd = await mkdtemp(fixture('team-'))
  await writeFile(join(cwd, name), contents)
  return { cwd }
}
