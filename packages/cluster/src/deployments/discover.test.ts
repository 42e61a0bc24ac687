import { createServer } from 'node:http'
import { listen } from '@restate-preflight/local-cluster/harness'
import { expect, it, onTestFinished } from 'vitest'
import { discoverCopy } from './discover.ts'

it('reports the timeout of a slow copy that speaks only HTTP/1.1', async () => {
  const server = createServer(() => undefined)
  onTestFinished(() => void server.close())
  const address = `http://${await listen(server)}`
  await expect(discoverCopy({ address, shown: address }, 500, new AbortController().signal)).rejects.toThrow(
    'no response within 500ms',
  )
})

it('reports the response of a copy, whatever words its path contains', async () => {
  const server = createServer((_, response) => response.writeHead(404).end())
  onTestFinished(() => void server.close())
  const address = `http://${await listen(server)}/manifests`
  await expect(
    discoverCopy({ address, shown: address }, 30_000, new AbortController().signal),
  ).rejects.toMatchObject({
    message: expect.stringContaining('HTTP 404'),
    actions: [{ text: expect.stringContaining('Add the path') }],
  })
})
