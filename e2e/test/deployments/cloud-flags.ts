/**
 * A program that asks a real server with `--gcp-*` and `--tunnel-name`, and prints the answers as JSON. Google's metadata server and the
 * tunnel proxy of Restate Cloud are stand-ins on loopback. So that no request can reach the real ones, it runs in a network of its
 * own, where the hosts of Restate Cloud resolve to loopback. The arguments are the command and a folder.
 */
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import { join } from 'node:path'
import { createAuthority, serveEndpoint, startCluster } from '@restate-preflight/local-cluster'
import { enterOwnNetwork, listen } from '@restate-preflight/local-cluster/harness'
import { createEndpointHandler, service } from '@restatedev/restate-sdk'
import { execa } from 'execa'

const [command = '', folder = ''] = process.argv.slice(2)
enterOwnNetwork()

const serve = createEndpointHandler({
  services: [service({ name: 'Cart', handlers: { add: async () => undefined } })],
  logger: () => undefined,
})

const tokenFor = (audience: string | null): string =>
  `e30.${Buffer.from(JSON.stringify({ aud: audience, exp: 4e9 })).toString('base64url')}.c2ln`

/** It has ID tokens for all audiences but one, and no access token, which an impersonation needs. */
const metadata = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost')
  const audience = searchParams.get('audience')
  if (pathname.endsWith('/identity') && audience !== 'refused') response.end(tokenFor(audience))
  else response.writeHead(403).end('permission denied')
}).unref()

await using cloudRun = await serveEndpoint((request, response) => {
  if (request.headers['x-serverless-authorization'] === `Bearer ${tokenFor('cart')}`) serve(request, response)
  else response.writeHead(403).end()
})

const authority = createAuthority()
const tunnel = createSecureServer(
  authority.issue({ name: 'tunnel', hosts: ['tunnel.eu.restate.cloud'] }),
  (request, response) => {
    if (request.url.startsWith('/201k0/prod/http/cart/9080/')) serve(request, response)
    else response.writeHead(503).end()
  },
).unref()
await once(tunnel.listen(9080, '127.0.0.1'), 'listening')

const env = { GCE_METADATA_HOST: await listen(metadata), SSL_CERT_FILE: join(folder, 'tunnel-ca.pem') }
await writeFile(env.SSL_CERT_FILE, authority.cert)
await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
await cluster.provision({ partitions: 1 })
await cluster.waitUntilServing({ settled: false })
const adminUrl = `http://201k0.env.eu.restate.cloud:${new URL(cluster.node('n1').adminUrl).port}`

const ask = async (...args: readonly string[]): Promise<unknown> => {
  const words = ['can-i', 'register', ...args, '--admin-url', adminUrl, '-o', 'json']
  const { stdout, stderr } = await execa(command, words, { reject: false, env: { NO_PROXY: '*' } })
  return stdout === '' ? stderr : JSON.parse(stdout)
}

console.log(
  JSON.stringify({
    audience: await ask(cloudRun.uri, '--gcp-audience', 'cart'),
    otherAudience: await ask(cloudRun.uri, '--gcp-id-token'),
    noToken: await ask(cloudRun.uri, '--gcp-audience', 'refused'),
    impersonation: await ask(cloudRun.uri, '--gcp-impersonate-service-account', 'cart@example.com'),
    ownHeader: await ask(cloudRun.uri, '--gcp-id-token', '--extra-header', 'X-Serverless-Authorization=1'),
    tunnel: await ask('http://cart:9080', '--tunnel-name', 'prod'),
    otherTunnel: await ask('http://cart:9080', '--tunnel-name', 'test'),
  }),
)
