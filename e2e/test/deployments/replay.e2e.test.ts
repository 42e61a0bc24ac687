// @module-tag one-node
import { readFile } from 'node:fs/promises'
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveEndpoint,
  type ServerVersion,
  serveServices,
  lacksServer,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Context, createEndpointHandler, service } from '@restatedev/restate-sdk'
import * as oldSdk from 'restate-sdk-1-9'
import { afterAll, beforeAll, describe, expect, inject, it, vi } from 'vitest'
import { readAction, runAction } from '../../src/action-runner.ts'
import { followAdvice } from '../../src/advice.ts'
import { fixture, preflight } from '../../src/preflight.ts'

const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())

const start = async (version: ServerVersion, stack: AsyncDisposableStack): Promise<LocalNode> => {
  const cluster = stack.use(await startCluster({ nodes: 1, version }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  return cluster.node('n1')
}

const executed: string[] = []

/** The new code scans express orders. Calls that `sleep` are suspended, and those that `fail` are retried. */
const order = (name: string, code: 'old' | 'new', label: string = code) =>
  service({
    name,
    handlers: {
      run: async (ctx: Context, kind: string) => {
        await ctx.run('reserve', () => executed.push(label))
        if (code === 'new' && kind === 'express') await ctx.run('scan', () => executed.push(label))
        if (kind !== 'fail') return ctx.sleep({ hours: 1 })
        return ctx.run('charge', () => {
          executed.push(label)
          if (code === 'old') throw new Error('declined')
        })
      },
    },
    options: { inactivityTimeout: { seconds: 1 } },
  })

const copyOf = async (node: LocalNode, name: string, code: 'old' | 'new') =>
  resources.use(await serveServices([order(name, code, 'copy')], node)).uri

/** Starts calls, and waits until each has recorded its second step. */
const open = async (
  developer: Developer,
  name: string,
  kinds: readonly string[],
): Promise<readonly string[]> => {
  const ids: string[] = []
  for (const input of kinds)
    ids.push(await vi.waitFor(() => developer.send(`${name}/run`, { input }), 60_000))
  const query = `SELECT id FROM sys_invocation WHERE target_service_name = '${name}' AND journal_size = 4 AND status IN ('suspended', 'backing-off', 'ready')`
  await vi.waitFor(async () => expect(await developer.sql(query)).toHaveLength(kinds.length), {
    timeout: 120_000,
    interval: 300,
  })
  return ids
}

interface Result {
  readonly nextSteps: readonly { readonly text: string; readonly command?: string }[]
}

const ask = async ({ adminUrl }: LocalNode, ...args: readonly string[]): Promise<Result> => {
  const way = args.includes('-s') ? [] : ['--admin-url', adminUrl]
  const { stdout, stderr, exitCode } = await preflight([...args, ...way, '-o', 'json'])
  expect(stdout, stderr).not.toBe('')
  expect(JSON.parse(stdout)).toMatchObject({ exitCode })
  expect(executed).not.toContain('copy')
  return JSON.parse(stdout) as Result
}

describe('Restate 1.8', () => {
  const own = new AsyncDisposableStack()
  let node: LocalNode
  let developer: Developer
  beforeAll(async () => {
    node = await start('1.8.1', own)
    developer = developerAt(node)
  })
  afterAll(() => own.disposeAsync())

  it('moves exactly the calls that fit, as can-i remove deployment advises', async () => {
    const old = await developer.register(resources.use(await serveServices([order('Order', 'old')], node)))
    const [express, first, second, failing] = await open(developer, 'Order', [
      'express',
      'sleep',
      'sleep',
      'fail',
    ])
    const latest = await developer.register(resources.use(await serveServices([order('Order', 'new')], node)))
    const copy = await copyOf(node, 'Order', 'new')

    const { nextSteps } = await ask(node, 'can-i', 'remove', 'deployment', old)
    expect(nextSteps.map(({ command }) => command)).toContain(
      `restate-preflight replay <URL> --deployment ${old} --admin-url ${node.adminUrl}`,
    )
    const junit = fixture('replay.xml')
    const replayed = await ask(
      node,
      'replay',
      copy,
      '--deployment',
      old,
      '-s',
      node.address,
      '-o',
      `junit=${junit}`,
    )
    expect(replayed).toMatchObject({
      exitCode: 1,
      groups: [
        { calls: [express], reason: 'step 2 was a sleep, and is now the run "scan"' },
        { verdict: 'fits' },
      ],
    })
    expect(await readFile(junit, 'utf8')).toContain('name="Order/run"')

    const listedOn = (url: string) =>
      preflight(['replay', url, '--deployment', old, '--ids', '-s', node.address])
    const { stdout, exitCode } = await listedOn(copy)
    expect([exitCode, ...stdout.trim().split('\n').sort()]).toEqual([0, ...[first, second, failing].sort()])
    expect(await listedOn('http://127.0.0.1:1')).toMatchObject({ exitCode: 3, stdout: '' })
    const secret = ['--extra-header', 'x-key=hunter2', '--limit', '9']
    const withSecrets = JSON.stringify(await ask(node, 'replay', copy, '--deployment', old, ...secret))
    expect(withSecrets).toContain('--extra-header x-key=<VALUE> --limit 9')
    expect(withSecrets).not.toContain('hunter2')

    expect(await followAdvice({ actions: replayed.nextSteps })).toHaveLength(3)
    await vi.waitFor(
      async () => {
        const rows = await developer.sql<Record<string, string>>(
          'SELECT id, status, pinned_deployment_id AS pin FROM sys_invocation',
        )
        expect(Object.fromEntries(rows.map(({ id, status, pin }) => [id, `${status} on ${pin}`]))).toEqual({
          [express ?? '']: `suspended on ${old}`,
          [first ?? '']: `suspended on ${latest}`,
          [second ?? '']: `suspended on ${latest}`,
          [failing ?? '']: `completed on ${latest}`,
        })
      },
      { timeout: 60_000, interval: 300 },
    )
  })

  it('answers can-i register for a known address only after a replay', async () => {
    const { uri } = resources.use(await serveServices([order('Known', 'old')], node))
    const id = await developer.register({ uri })
    await open(developer, 'Known', ['express'])
    const canI = (...flags: readonly string[]) => ask(node, 'can-i', 'register', uri, ...flags)

    expect(await canI()).toMatchObject({ exitCode: 3, rule: 'code-unknown' })
    expect(await canI('--accept', `changed-code:${id}`)).toMatchObject({ exitCode: 0 })
    expect(await canI('--replay-on', await copyOf(node, 'Known', 'old'))).toMatchObject({ exitCode: 0 })
    expect(await canI('--replay-on', await copyOf(node, 'Known', 'new'))).toMatchObject({
      exitCode: 5,
      rule: 'replay-fails',
      blockers: [
        {
          details: [
            'Known/run, 1 call: step 2 was a sleep, and is now the run "scan".',
            'Code outside of steps has run in the copy, with the payloads of real calls.',
          ],
        },
      ],
    })
    const refused = await preflight([
      'can-i',
      'register',
      uri,
      '--replay-on',
      uri,
      '--admin-url',
      node.adminUrl,
    ])
    expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('RP1055') })
  })

  it('fails the action, alone and with register', async () => {
    const { uri } = resources.use(await serveServices([order('Pulled', 'old')], node))
    await developer.register({ uri })
    await open(developer, 'Pulled', ['express'])
    const installation = inject('installation')
    const done = new Map([['install', new Map([['folder', installation]])]])
    const inputs = { 'admin-url': node.adminUrl, 'replay-on': await copyOf(node, 'Pulled', 'new') }
    const summary = expect.stringContaining('step 2 was a sleep')
    expect(await runAction(await readAction(), inputs, installation, { done })).toMatchObject({
      exitCode: 1,
      outputs: { verdict: 'does-not-fit' },
      summary,
    })
    expect(
      await runAction(await readAction(), { ...inputs, register: uri }, installation, { done }),
    ).toMatchObject({ exitCode: 5, outputs: { answer: 'no' }, summary })
  })

  it('replays a journal that the service encodes', async () => {
    const flip = (bytes: Uint8Array) => bytes.map((byte) => byte ^ 1)
    const journalValueCodecProvider = async () => ({
      encode: flip,
      decode: async (bytes: Uint8Array) => flip(bytes),
    })
    const serve = async (code: 'old' | 'new', label: string) =>
      resources.use(
        await serveEndpoint(
          createEndpointHandler({
            services: [order('Coded', code, label)],
            journalValueCodecProvider,
            logger: () => undefined,
          }),
          node,
        ),
      )
    await developer.register(await serve('old', 'old'))
    // Flipped, these are the JSON strings "express" and "sleep".
    for (const body of ['#dyqsdrr#', '#rmddq#'])
      await vi.waitFor(async () => {
        const sent = await fetch(`${node.ingressUrl}/Coded/run/send`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body,
        })
        expect(sent.ok).toBe(true)
      }, 60_000)
    const asleep = "SELECT id FROM sys_invocation WHERE target_service_name = 'Coded' AND journal_size = 4"
    await vi.waitFor(async () => expect(await developer.sql(asleep)).toHaveLength(2), {
      timeout: 60_000,
      interval: 300,
    })
    expect(await ask(node, 'replay', (await serve('new', 'copy')).uri)).toMatchObject({
      calls: { fit: 1, doNotFit: 1 },
    })
  })

  it('accepts a timeout that has fired while the service was failing', async () => {
    const late = (isDown: boolean) =>
      serveServices(
        [
          service({
            name: 'Late',
            handlers: {
              run: async (ctx: Context) => {
                try {
                  await ctx.awakeable().promise.orTimeout(1)
                } catch (error) {
                  throw isDown ? new Error('down') : error
                }
              },
            },
          }),
        ],
        node,
      )
    await developer.register(resources.use(await late(true)))
    const id = await vi.waitFor(() => developer.send('Late/run'), 60_000)
    const fired = `SELECT id FROM sys_journal WHERE id = '${id}' AND entry_type = 'Notification: Sleep'`
    await vi.waitFor(async () => expect(await developer.sql(fired)).toHaveLength(1), {
      timeout: 60_000,
      interval: 300,
    })
    expect(await ask(node, 'replay', resources.use(await late(false)).uri)).toMatchObject({
      exitCode: 0,
      calls: { fit: 1 },
    })
  })

  it('reports an SDK that is older than the journal', async () => {
    await developer.register(resources.use(await serveServices([order('Stale', 'old')], node)))
    await open(developer, 'Stale', ['sleep'])
    const stale = oldSdk.service({ name: 'Stale', handlers: { run: async () => undefined } })
    const { uri } = resources.use(
      await serveEndpoint(oldSdk.createEndpointHandler({ services: [stale], logger: () => undefined }), node),
    )
    expect(await ask(node, 'replay', uri)).toMatchObject({ exitCode: 1, groups: [{ cause: 'protocol' }] })
  })
})

it('is unknown on Restate 1.6, unless no call is open', async ({ skip }) => {
  skip(lacksServer('1.6.2'))
  await using own = new AsyncDisposableStack()
  const node = await start('1.6.2', own)
  const developer = developerAt(node)
  await developer.register(resources.use(await serveServices([order('Order', 'old')], node)))
  const copy = await copyOf(node, 'Order', 'old')
  expect(await ask(node, 'replay', copy)).toMatchObject({ exitCode: 0, calls: { open: 0 } })
  await open(developer, 'Order', ['sleep'])
  expect(await ask(node, 'replay', copy)).toMatchObject({
    exitCode: 3,
    groups: [{ reason: 'Restate shows journals only since 1.7' }],
  })
})
