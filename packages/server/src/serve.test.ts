import { writeFileSync } from 'node:fs'
import { type ClientReadableStream, credentials, makeGenericClientConstructor, Metadata } from '@grpc/grpc-js'
import { service } from 'grpc-health-check'
import { expect, it, onTestFinished, vi } from 'vitest'
import { startReceiver, webhookAt } from '../test/receiver.ts'
import { failing, reportOf } from '../test/reports.ts'
import { eventually, explain, watchedClusterOf, settings, started, workplace } from '../test/serving.ts'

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
  const { history } = workplace()
  await using server = await started(history, {
    explain,
    clusters: [
      watchedClusterOf('shop', history, () => reportOf('shop')),
      watchedClusterOf('mail', history, () => reportOf('mail', failing())),
      watchedClusterOf('broken', history, () => Promise.reject(new Error('out of order'))),
    ],
    settings: { ...settings, token: 'secret', grpc: settings.listen },
  })
  const headers = { authorization: 'Bearer secret' }
  const health = async (name: string) => (await fetch(`${server.url}/health/${name}`, { headers })).status
  await vi.waitFor(async () => expect(await health('shop')).toBe(200), { timeout: 10_000 })
  // The first checks are spread over the interval.
  await vi.waitFor(() => expect(server.lines.join('\n')).toContain('mail: failing'), { timeout: 10_000 })
  await vi.waitFor(() => expect(server.lines).toContain('broken: the check failed: out of order'), {
    timeout: 10_000,
  })
  expect([await health('mail'), await health('broken')]).toEqual([503, 503])
  for (const [name, status] of [
    ['shop', 'SERVING'],
    ['mail', 'NOT_SERVING'],
  ] as const)
    await vi.waitFor(async () => expect(await grpcStatus(server.grpc, name)).toBe(status), { timeout: 5_000 })
  expect(await grpcStatus(server.grpc, 'broken')).toBe('UNKNOWN')
  expect(await grpcStatus(server.grpc, 'shop', 'other')).toContain('UNAUTHENTICATED')
})

it('no longer knows a cluster by gRPC once a reload has removed it', { timeout: 60_000 }, async () => {
  const { history, configFile } = workplace()
  const shop = watchedClusterOf('shop', history, () => reportOf('shop'))
  const mail = watchedClusterOf('mail', history, () => reportOf('mail'))
  const setup = { explain, clusters: [shop, mail], settings: { ...settings, grpc: settings.listen } }
  const load = async () => ({ ...setup, clusters: [shop], needRestart: [] })
  await using server = await started(history, setup, { source: { file: configFile, load } })
  const client = new HealthClient(server.grpc, credentials.createInsecure())
  onTestFinished(() => client.close())
  const watched: string[] = []
  const stream = client['watch']?.({ service: 'mail' }) as ClientReadableStream<{ readonly status: string }>
  stream.on('data', ({ status }: { readonly status: string }) => watched.push(status)).on('error', () => {})
  await eventually(() => expect(watched.at(-1)).toBe('SERVING'))
  writeFileSync(configFile, '# without mail')
  await eventually(() => expect(watched.slice(-2)).toEqual(['SERVING', 'SERVICE_UNKNOWN']))
  expect(await grpcStatus(server.grpc, 'mail')).toContain('NOT_FOUND')
  await eventually(async () => expect(await grpcStatus(server.grpc, 'shop')).toBe('SERVING'))
})

it('publishes how old a result can get with its schedule', { timeout: 30_000 }, async () => {
  const { history } = workplace()
  const cluster = watchedClusterOf('shop', history, () => reportOf('shop'))
  const everyMinute = { ...cluster.schedules[0], intervalMs: 60_000 }
  await using server = await started(history, {
    explain,
    clusters: [{ ...cluster, schedules: [everyMinute] }],
    settings,
  })
  await eventually(async () =>
    expect(await server.text('/metrics')).toContain(
      'restate_preflight_run_max_age_seconds{cluster="shop"} 180\n',
    ),
  )
})

it('waits for a running check when it stops, and ignores its result', { timeout: 20_000 }, async () => {
  const calls: string[] = []
  const { history } = workplace()
  const cluster = watchedClusterOf('shop', history, async (signal) => {
    calls.push('start')
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
    calls.push('end')
    return reportOf('shop', failing())
  })
  const server = await started(history, { explain, clusters: [cluster], settings })
  await vi.waitFor(() => expect(calls).toEqual(['start']), { timeout: 10_000 })
  await server[Symbol.asyncDispose]()
  expect(calls).toEqual(['start', 'end'])
  expect(server.lines.slice(1)).toEqual(['schedules of shop: default every 200ms', 'stopping'])
})

it('reports an address that is in use', async () => {
  const { history } = workplace()
  await using server = await started(history, { explain, clusters: [], settings })
  const port = Number(new URL(server.url).port)
  const setup = { explain, clusters: [], settings: { ...settings, listen: { host: '127.0.0.1', port } } }
  await expect(started(history, setup)).rejects.toMatchObject({ code: 'RP1025' })
})

it('alerts once about a schedule that throws, and goes on with the others', { timeout: 30_000 }, async () => {
  const { history } = workplace()
  await using receiver = await startReceiver()
  const cluster = watchedClusterOf('shop', history, () =>
    reportOf('shop', receiver.alerts().length > 0 ? failing() : undefined),
  )
  const [first] = cluster.schedules
  const audit = { ...first, profile: 'audit', check: () => Promise.reject(new Error('out of order')) }
  await using _server = await started(history, {
    explain,
    clusters: [{ ...cluster, schedules: [first, audit] }],
    settings: { ...settings, alerts: [webhookAt(receiver.url)] },
  })
  await eventually(() =>
    expect(receiver.alerts()).toMatchObject([
      {
        answer: 'shop: the check with the profile audit could not run',
        effect: expect.stringContaining('out of order'),
      },
      { profile: 'default', severity: 'critical' },
    ]),
  )
})

it('shows an audit that was recorded before its schedule has run', { timeout: 20_000 }, async () => {
  const { history } = workplace()
  const audit = await reportOf('shop', failing(), undefined, { profile: 'audit' })
  await history.record({ report: audit })
  const cluster = watchedClusterOf('shop', history, () => reportOf('shop'))
  const [regular] = cluster.schedules
  const nightly = {
    ...regular,
    profile: 'audit',
    cron: { expression: '0 3 * * *', timeZone: 'UTC', next: (after: number) => after + 86_400_000 },
  }
  await using server = await started(history, {
    settings,
    explain,
    clusters: [{ ...cluster, schedules: [regular, nightly] }],
  })
  await eventually(async () => expect(await server.text('/clusters/shop')).toContain('latest report'))
  const [, audits = ''] = /id="audits"(.*?)<\/section>/su.exec(await server.text('/clusters/shop')) ?? []
  expect(audits).toContain(audit.run.id)
  expect(audits).toContain('failed')
})
