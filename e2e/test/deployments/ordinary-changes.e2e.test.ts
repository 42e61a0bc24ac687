// @module-tag depth
// @module-tag slow
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import * as restate from '@restatedev/restate-sdk'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { preflight } from '../../src/preflight.ts'

const resources = new AsyncDisposableStack()
let node: LocalNode
let developer: Developer

beforeAll(async () => {
  const cluster = resources.use(await startCluster({ nodes: 1 }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  node = cluster.node('n1')
  developer = developerAt(node)
})
afterAll(() => resources.disposeAsync())

const serve = async (...services: Parameters<typeof serveServices>[0]) =>
  resources.use(await serveServices(services, node))

const ask = async (...args: readonly string[]) =>
  JSON.parse((await preflight([...args, '--admin-url', node.adminUrl, '-o', 'json'])).stdout) as {
    readonly exitCode: number
    readonly notes: readonly string[]
  }

const untilPinned = (id: string) =>
  vi.waitFor(async () => {
    expect(
      await developer.sql(`SELECT id FROM sys_invocation WHERE id = '${id}' AND journal_size > 1`),
    ).toHaveLength(1)
  }, eventually)

const nothing = async (): Promise<void> => undefined

it('accepts the open call of a short handler at a fixed address, and of no other', async () => {
  const sleep = (context: restate.Context, ms: number) => context.sleep(ms)
  const { uri } = await serve(restate.service({ name: 'Nap', handlers: { short: sleep, long: sleep } }))
  await developer.register({ uri })
  for (const ms of [1, 1, 1]) await vi.waitFor(() => developer.call('Nap/short', ms), eventually)
  const question = ['can-i', 'register', uri, '--force', '--accept', 'short-calls']
  await untilPinned(await developer.send('Nap/short', { input: 3_600_000 }))
  expect(await ask(...question)).toMatchObject({ exitCode: 0, accepted: [{ consequence: 'short-calls' }] })
  await untilPinned(await developer.send('Nap/long', { input: 3_600_000 }))
  expect(await ask(...question)).toMatchObject({ exitCode: 3, rule: 'code-unknown' })
})

it('names a replay that finds the renamed promise of a waiting workflow', async () => {
  const signup = (promise: string) =>
    serve(
      restate.workflow({
        name: 'Signup',
        handlers: {
          run: (context: restate.WorkflowContext) => context.promise(promise).get(),
          approve: (context: restate.WorkflowSharedContext) => context.promise(promise).resolve(true),
        },
      }),
    )
  await developer.register(await signup('approval'))
  await untilPinned(await vi.waitFor(() => developer.send('Signup/a/run'), eventually))
  for (const [promise, exitCode] of [
    ['approval', 0],
    ['consent', 1],
  ] as const) {
    const { uri } = await signup(promise)
    const { notes } = await ask('can-i', 'register', uri)
    const [, advice = ''] = /signals reach the new code.* restate-preflight (.*)/.exec(notes.join('\n')) ?? []
    expect(await ask(...advice.replace('URL', uri).split(' '))).toMatchObject({ exitCode })
  }
})

it('lets the code drop the default journal retention, but not one that was set on the server', async () => {
  const log = { name: 'Log', handlers: { nothing } }
  await developer.register(await serve(restate.service(log)))
  const { uri } = await serve(restate.service({ ...log, options: { journalRetention: 0 } }))
  const { exitCode, notes } = await ask('can-i', 'register', uri)
  expect([exitCode, notes.join(' ')]).toEqual([
    0,
    expect.stringContaining('journal retention of Log will change'),
  ])
  await developer.admin('PATCH', '/services/Log', { journal_retention: '7d' })
  expect(await ask('can-i', 'register', uri)).toMatchObject({ rule: 'setting-reset' })
})

it('does not refuse the default input of the SDK, which accepts calls without a body', async () => {
  const withoutInput = restate.createServiceHandler({ input: restate.serde.empty }, nothing)
  await developer.register(await serve(restate.service({ name: 'Ping', handlers: { ping: withoutInput } })))
  await vi.waitFor(() => developer.call('Ping/ping'), eventually)
  const { uri } = await serve(restate.service({ name: 'Ping', handlers: { ping: async () => 'new' } }))
  expect(await ask('can-i', 'register', uri)).toMatchObject({ rule: 'schema-not-compared' })
  await developer.register({ uri })
  await vi.waitFor(async () => expect(await developer.call('Ping/ping')).toBe('new'), eventually)
})
