import { createServer as createHttp1 } from 'node:http'
import { createServer as createHttp2 } from 'node:http2'
import { createServer as createTcp, type AddressInfo, type Server } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import { openHttpClient } from '../src/collectors/index.ts'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

const listen = async (server: Server): Promise<string> => {
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const answers = async (url: string): Promise<boolean> => {
  await using http = openHttpClient({ fact: 'acme.test', signal: new AbortController().signal })
  return await http.client.answers(url, { timeoutMs: 500 })
}

it('a server answers with any status, by HTTP/1 or HTTP/2', async () => {
  const url = await listen(createHttp1((_, response) => response.writeHead(500).end()))
  expect(await answers(url)).toBe(true)
  // Restate SDKs listen for HTTP/2 without TLS.
  expect(await answers(await listen(createHttp2((_, response) => response.writeHead(404).end())))).toBe(true)
})

it('a server answers with a redirect that leads nowhere', async () => {
  const location = 'http://127.0.0.1:1/'
  const url = await listen(createHttp1((_, response) => response.writeHead(302, { location }).end()))
  expect(await answers(url)).toBe(true)
})

it('a server does not answer if it is silent or gone', async () => {
  const sockets = new Set<{ destroy(): void }>()
  const silent = createTcp((socket) => sockets.add(socket))
  expect(await answers(await listen(silent))).toBe(false)
  for (const socket of sockets) socket.destroy()
  expect(await answers('http://127.0.0.1:1')).toBe(false)
})
