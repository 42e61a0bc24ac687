// @module-tag advice
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { type Context, createEndpointHandler, service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { nginx, startNginx } from '../../src/nginx.ts'
import { startOwnServer } from '../../src/own-server.ts'

/** With its defaults, nginx passes a request on only when it is complete. */
const startProxy = (port: number, target: string) =>
  startNginx(`server { listen 127.0.0.1:${port} http2; location / { proxy_pass http://${target}; } }`)

it('keeps the outage of streams that nginx buffers, and passes plain requests through it', async ({
  skip,
}) => {
  skip(nginx.skip !== undefined, nginx.skip)
  const { running, developer, keepCalling, judged } = await startOwnServer({ driver: 'processes' })
  const get = (context: Context) => context.run('load', () => 1)
  for (const name of ['Streams', 'Plain']) {
    const services = [service({ name, handlers: { get } })]
    const server = createServer(
      createEndpointHandler({ services, bidirectional: name === 'Streams', logger: () => undefined }),
    )
    running.defer(() => server.close().closeAllConnections())
    const [port = 0] = await findFreePorts(1)
    running.use(await startProxy(port, await listen(server)))
    await vi.waitFor(() => developer.register({ uri: `http://127.0.0.1:${port}` }), eventually)
    keepCalling(`${name}/get`, 2_000)
  }
  // After two minutes, the first calls can end.
  for (const seconds of [100, 30, 20]) {
    await delay(seconds * 1_000)
    const { gate, findings } = await judged()
    const calls = await developer.sql(
      'SELECT target, status, count(*) AS count FROM sys_invocation GROUP BY 1, 2',
    )
    expect(
      await developer.sql(
        "SELECT DISTINCT target FROM sys_invocation WHERE completed_at < created_at + INTERVAL '30 seconds'",
      ),
    ).toEqual([{ target: 'Plain/get' }])
    expect(gate.exitCode, JSON.stringify(calls)).toBe(1)
    const summaries = findings.map(({ summary }) => summary).join()
    expect(summaries).toContain('Streams')
    expect(summaries).not.toContain('Plain')
  }
})
