import { credentials, makeGenericClientConstructor, Metadata } from '@grpc/grpc-js'
import { service } from 'grpc-health-check'
import type { ServeSettings } from '@restate-preflight/config'
import { expect, it, vi } from 'vitest'
import { failing, reportOf } from '../test/reports.ts'
import { type Probe, serve } from './serve.ts'

const settings: ServeSettings = {
  intervalMs: 1_000,
  listen: { host: '127.0.0.1', port: 0 },
  grpc: { host: '127.0.0.1', port: 0 },
  token: 'secret',
  tls: {},
  alerts: [],
}

/** Serves until the returned function is called. */
const started = async (probes: readonly Probe[], changed: Partial<ServeSettings> = {}) => {
  const stopping = new AbortController()
  const lines: string[] = []
  const ended = serve({
    probes,
    settings: { ...settings, ...changed },
    tls: {},
    history: null,
    assets: new URL('../test/assets', import.meta.url).pathname,
    alertsFile: { path: '', replace: () => {} },
    signal: stopping.signal,
    log: (line) => void lines.push(line),
  })
  await Promise.race([ended, vi.waitFor(() => expect(lines).not.toEqual([]))])
  const [, url = '', grpc = ''] = /(http:\S+).* at (\S+)/u.exec(lines[0] ?? '') ?? []
  return {
    url,
    grpc,
    lines,
    stop: async () => {
      stopping.abort('SIGTERM')
      await ended
    },
  }
}

const probe = (name: string, check: Probe['check']): Probe => ({ name, timeoutMs: 1_000, check })

const HealthClient = makeGenericClientConstructor(service, 'Health')

const grpcStatus = async (address: string, name: string, token = 'secret'): Promise<unknown> => {
  const client = new HealthClient(address, credentials.createInsecure())
  const metadata = new Metadata()
  metadata.set('authorization', `Bearer ${token}`)
  try {
    return await new Promise((resolve) =>
      client['check']?.(
        { service: name },
        metadata,
        (error: Error | null, reply?: { readonly status: string }) =>
          resolve(error?.message ?? reply?.status),
      ),
    )
  } finally {
    client.close()
  }
}

it('checks clusters and serves their health by HTTP and gRPC', { timeout: 20_000 }, async () => {
  const server = await started([
    probe('shop', () => reportOf('shop')),
    probe('mail', () => reportOf('mail', failing())),
    probe('broken', () => Promise.reject(new Error('out of order'))),
  ])
  const headers = { authorization: 'Bearer secret' }
  const health = async (name: string) => (await fetch(`${server.url}/health/${name}`, { headers })).status
  await vi.waitFor(async () => expect(await health('shop')).toBe(200), { timeout: 10_000 })
  // The first checks are spread over the interval.
  await vi.waitFor(() => expect(server.lines.join('\n')).toContain('mail: failing'), { timeout: 10_000 })
  await vi.waitFor(() => expect(server.lines).toContain('broken: the check failed: out of order'), {
    timeout: 10_000,
  })
  expect([await health('mail'), await health('broken')]).toEqual([503, 503])
  // It is updated every second.
  for (const [name, status] of [
    ['shop', 'SERVING'],
    ['mail', 'NOT_SERVING'],
  ] as const)
    await vi.waitFor(async () => expect(await grpcStatus(server.grpc, name)).toBe(status), { timeout: 5_000 })
  expect(await grpcStatus(server.grpc, 'broken')).toBe('UNKNOWN')
  expect(await grpcStatus(server.grpc, 'shop', 'other')).toContain('UNAUTHENTICATED')
  await server.stop()
})

it('waits for a running check when it stops, and ignores its result', { timeout: 20_000 }, async () => {
  const calls: string[] = []
  const server = await started([
    probe('shop', async (signal) => {
      calls.push('start')
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
      calls.push('end')
      return reportOf('shop', failing())
    }),
  ])
  await vi.waitFor(() => expect(calls).toEqual(['start']), { timeout: 10_000 })
  await server.stop()
  expect(calls).toEqual(['start', 'end'])
  expect(server.lines.slice(1)).toEqual(['stopping'])
})

it('reports an address that is in use', async () => {
  const server = await started([])
  const port = Number(new URL(server.url).port)
  await expect(started([], { listen: { host: '127.0.0.1', port } })).rejects.toMatchObject({ code: 'RP1025' })
  await server.stop()
})
