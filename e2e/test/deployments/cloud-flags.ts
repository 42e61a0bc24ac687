/**
 * A program that asks a real server with `--gcp-*` and `--tunnel-name`, and prints the answers as JSON. Google's metadata server and the
 * tunnel proxy of Restate Cloud are stand-ins on loopback. So that no request can reach the real ones, it runs in a network of its
 * own, where the hosts of Restate Cloud resolve to loopback. The arguments are the command and a folder.
 */
import { serveEndpoint, startCluster } from '@restate-preflight/local-cluster'
import { enterOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { serveCart, startStandIns, tokenFor } from './cloud-stand-ins.ts'

const [command = '', folder = ''] = process.argv.slice(2)
enterOwnNetwork()

await using cloudRun = await serveEndpoint((request, response) => {
  if (request.headers['x-serverless-authorization'] === `Bearer ${tokenFor('cart')}`)
    serveCart(request, response)
  else response.writeHead(403).end()
})

const env = await startStandIns(folder)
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
