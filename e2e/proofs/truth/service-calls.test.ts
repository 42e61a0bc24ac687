import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Developer, LocalNode } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { callServices } from './service-calls.ts'

it.each([
  [200, null],
  [503, 'Error: 503 {}'],
])(
  'records HTTP %i for a rare handler that was last called while all nodes were down',
  async (status, error) => {
    await using ingress = createServer((_, response) =>
      response.writeHead(status, { connection: 'close' }).end('{}'),
    ).listen(0, '127.0.0.1')
    await once(ingress, 'listening')
    const node = { running: false, ingressUrl: `http://127.0.0.1:${(ingress.address() as AddressInfo).port}` }
    await using callers = callServices([node as LocalNode], {} as Developer, () => 0)
    const callsOf = (name: string) => callers.calls.filter(({ handler }) => handler === name)
    await expect.poll(() => callsOf('Video/encode')).toHaveLength(3)
    const frequent = callsOf('Cart/add').length

    node.running = true
    callers.begin(['Video/encode', 'Cart/add'])

    expect(callsOf('Cart/add')).toHaveLength(frequent)
    await expect.poll(() => callsOf('Video/encode')[3]?.endedMs, { timeout: 4_000 }).toBeTypeOf('number')
    expect(callsOf('Video/encode')[3]?.error).toBe(error)
  },
)
