import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { listen } from '../src/harness/listen.ts'
import { developerAt, serveEndpoint } from '../src/services.ts'

/** An Admin API, and an ingress that learns of the service Cart after this number of requests. */
const startNode = async (lag: number) => {
  let requests = 0
  const server = createServer(({ url }, response) => {
    if (url === '/deployments') return void response.end('{"id":"dp_1","services":[{"name":"Cart"}]}')
    const isKnown = requests++ >= lag
    if (url === '/restate/health')
      response.end(JSON.stringify({ services: isKnown ? ['Mail', 'Cart'] : ['Mail'] }))
    else response.writeHead(isKnown ? 200 : 404).end('1')
  })
  onTestFinished(() => server.close().closeAllConnections())
  const url = `http://${await listen(server)}`
  return { adminUrl: url, ingressUrl: url }
}

const endpoint = { uri: 'http://127.0.0.1:9080' }

it('can call a service as soon as it is registered', async () => {
  const developer = developerAt(await startNode(2))
  await developer.register(endpoint)
  expect(await developer.call('Cart/add')).toBe(1)
})

it('does not wait after a dry run, or on a node without an ingress', async () => {
  const node = await startNode(Infinity)
  expect(await developerAt(node).register(endpoint, { dry_run: true })).toBe('dp_1')
  expect(await developerAt({ ...node, ingressUrl: '' }).register(endpoint)).toBe('dp_1')
})

it('gives no endpoint the address of an earlier one', async () => {
  const addresses = new Set<string>()
  for (let count = 0; count < 500; count++) {
    await using served = await serveEndpoint(() => undefined)
    addresses.add(served.uri)
  }
  expect(addresses.size).toBe(500)
})
