// @module-tag depth
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { defaultVersion } from '@restate-preflight/local-cluster'
import {
  type Context,
  object,
  type ObjectContext,
  rpc,
  service,
  TerminalError,
  workflow,
  type WorkflowContext,
} from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { moves, openCallBench } from './call-bench.ts'
import { eventually } from '../../src/eventually.ts'
import { job, retries } from './jobs.ts'
import { startOwnServer } from '../../src/own-server.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { versionsOfRun } from '../../src/versions-of-run.ts'

interface Shown {
  readonly traffic: { readonly handlers: readonly Readonly<Record<string, unknown>>[] }
  readonly openCalls: readonly unknown[]
}

const never = (): Promise<void> => new Promise(() => undefined)
const linesOf = (text: string): readonly string[] => text.split('\n').filter(Boolean).sort()

it.each(versionsOfRun())(
  'shows what the callers saw, and where calls are, on Restate %s',
  async (version) => {
    const { developer, deploy, ask, until, ingressUrl } = await startOwnServer({ version })
    const pay = async (_: Context, number: number): Promise<void> => {
      if (number % 7 === 0) throw new TerminalError(`no credit on secret-${number}`)
      if (number % 5 === 0) await delay(250)
    }
    const handlers = {
      pay,
      hang: never,
      nap: async (context: Context) => context.sleep(3_600_000),
      parent: async (context: Context) =>
        context.serviceClient<{ nap: typeof never }>({ name: 'Shop' }).nap(),
      retry: () => Promise.reject(new Error('the bank is closed')),
    }
    const add = async (context: ObjectContext): Promise<void> => {
      context.set('items', 'x'.repeat(4_998))
      await context.run('secret "step"', never)
    }
    const run = async (context: WorkflowContext) => context.promise('approved').get().orTimeout(3_600_000)
    await deploy(
      service({
        name: 'Shop',
        handlers,
        options: { inactivityTimeout: 600_000, retryPolicy: retries.often },
      }),
      object({ name: 'Cart', handlers: { add }, options: { inactivityTimeout: 600_000 } }),
      workflow({ name: 'Signup', handlers: { run }, options: { inactivityTimeout: 100 } }),
    )
    const send = (count: number, target: string) =>
      Promise.all(Array.from({ length: count }, () => developer.send(target)))
    const holder = await developer.send('Cart/47114711/add')
    const [retried] = await Promise.all([
      send(4, 'Shop/retry'),
      send(3, 'Cart/47114711/add'),
      send(2, 'Shop/parent'),
      send(1, 'Signup/a/run'),
    ])
    let failed = 0
    for (let number = 1; number <= 50; number++)
      await developer.call('Shop/pay', number).catch(() => failed++)
    await until(12, "status <> 'completed' AND modified_at < now() - INTERVAL '3 seconds'")

    const show = async (...args: readonly string[]) =>
      JSON.parse((await ask('calls', ...args, '-o', 'json')).stdout) as Shown
    const rows = Object.fromEntries(
      (await show()).traffic.handlers.map((row) => [String(row['handler']), row]),
    )
    expect(rows).toMatchObject({
      pay: { calls: 50, failed, open: 0, isEstimate: false, errors: [{ calls: failed }] },
      retry: { calls: 4, failed: 4, open: 4 },
      add: { calls: 4, failed: 0, open: 4 },
      hang: { state: 'idle' },
    })
    const took = await developer.sql<{ readonly ms: number }>(
      "SELECT CAST(completed_at AS BIGINT) - CAST(created_at AS BIGINT) AS ms FROM sys_invocation WHERE completion_result = 'success' ORDER BY 1",
    )
    for (const [name, share] of Object.entries({ medianMs: 0.5, p90Ms: 0.9 })) {
      const exact = took[Math.ceil(share * took.length) - 1]?.ms ?? NaN
      expect(Math.abs(Number(rows['pay']?.[name]) - exact), name).toBeLessThanOrEqual(exact / 2 + 4)
    }

    const places = {
      'Cart/add': [
        { calls: 3, position: { kind: 'key', name: '47114711', awaitedCall: holder, stateBytes: 5_000 } },
        { calls: 1, position: { kind: 'step', name: 'secret "step"' }, example: holder },
      ],
      'Shop/nap': [{ calls: 2, position: { kind: 'timer' } }],
      'Shop/parent': [{ calls: 2, position: { kind: 'call', name: 'Shop/nap' } }],
      'Shop/retry': [{ calls: 4, position: { kind: 'retry' } }],
      'Signup/run': [{ calls: 1, position: { kind: 'signal', name: 'approved' } }],
    }
    for (const [name, expected] of Object.entries(places))
      expect((await show(name)).openCalls, name).toMatchObject(expected)
    expect(linesOf((await ask('calls', '--failing', '--ids')).stdout)).toEqual(retried.toSorted())
    expect(
      linesOf(
        (await ask('calls', 'Cart', 'Shop/nap', 'Shop/parent', '--hanging', '--idle', '2s', '--ids')).stdout,
      ),
    ).toEqual([holder])
    if (version !== defaultVersion) return

    const [saved, capture, config] = [
      fixture('calls.json'),
      fixture('calls-capture.json'),
      fixture('codes.json'),
    ]
    await ask('check', '--settle', '0', '--confirm', 'off', '--save-snapshot', saved)
    const fromFile = await preflight(['calls', 'Cart/add', '--from', saved, '-o', 'json'])
    expect(JSON.parse(fromFile.stdout)).toMatchObject({ openCalls: places['Cart/add'] })
    await writeFile(config, JSON.stringify({ clusters: { elsewhere: { adminUrl: 'http://127.0.0.1:9' } } }))
    const titled = await preflight(['calls', '--from', saved, '--config', config])
    expect(titled.stdout).toContain('Cart/add')
    expect(titled.stdout).not.toContain('elsewhere')
    await writeFile(config, JSON.stringify({ callErrors: 'code' }))
    expect(await ask('capture', '-o', capture)).toMatchObject({ exitCode: 0 })
    const redacted = JSON.parse((await preflight(['calls', '--from', capture, '-o', 'json'])).stdout) as Shown
    const cart = redacted.traffic.handlers.find((row) => row['open'] === 4 && row['failed'] === 0)
    const hidden = [
      await ask('calls', 'Cart/add', '--config', config),
      await ask('calls', 'Shop/pay', '--config', config),
      await preflight(['calls', 'Cart/add', '--from', saved, '--config', config]),
      await preflight([
        'calls',
        `${String(cart?.['service'])}/${String(cart?.['handler'])}`,
        '--from',
        capture,
      ]),
    ]
    expect(hidden.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0, 0])
    expect(JSON.stringify([redacted, hidden])).not.toMatch(/secret|47114711/)

    await developer.admin('PUT', '/limits/rules', [{ pattern: 'acme', limits: { concurrency: 1 } }])
    // Partitions learn of a rule a moment later.
    await vi.waitFor(async () => {
      await fetch(`${ingressUrl}/restate/scope/acme/send/Shop/hang`, { method: 'POST' })
      expect(await developer.sql('SELECT * FROM sys_user_limits WHERE num_waiters > 0')).toHaveLength(1)
    }, eventually)
    expect((await ask('calls', 'Shop/hang')).stdout).toContain('of the rule "acme"')
  },
)

it('prints all of 10,000 IDs, or nothing', async () => {
  const { developer, deploy, ask, until, node } = await startOwnServer()
  const fill = async (context: Context): Promise<string[]> => {
    const client = context.serviceSendClient<{ later: typeof never }>({ name: 'Mail' })
    const ids: string[] = []
    for (const sent of Array.from({ length: 500 }, () => client.later(rpc.sendOpts({ delay: 86_400_000 }))))
      ids.push(await sent.invocationId)
    return ids
  }
  await deploy(service({ name: 'Mail', handlers: { fill, later: never } }))
  const sent = (await Promise.all(
    Array.from({ length: 20 }, () => developer.call('Mail/fill')),
  )) as string[][]
  await until(10_000, "status = 'scheduled'")
  expect(linesOf((await ask('calls', 'Mail/later', '--ids')).stdout)).toEqual(sent.flat().sort())
  expect(await ask('calls', 'Mail', '--failing', '--ids')).toMatchObject({ exitCode: 0, stdout: '' })
  for (const more of [[], ['--ids']])
    expect(await ask('calls', 'Mail/latre', ...more)).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining('Did you mean "Mail/later"?'),
    })
  expect(await ask('calls', "x' OR 'a'='a", '--ids')).toMatchObject({ exitCode: 2, stdout: '' })
  await node.kill()
  expect(await ask('calls', '--ids')).toMatchObject({
    exitCode: 3,
    stdout: '',
    stderr: expect.stringContaining('RP2420'),
  })
  expect(await ask('calls', '-o', 'json')).toMatchObject({ exitCode: 3 })
})

it('lists more deadlocks than a check searches for, and no call that only sends to its own key', async () => {
  const { developer, deploy, ask, until } = await startOwnServer()
  const self = { name: 'Lock' } as const
  const run = async (context: ObjectContext): Promise<void> => {
    if (context.key !== 'sends')
      return context.objectClient<{ inner: typeof never }>(self, context.key).inner()
    context.objectSendClient<{ inner: typeof never }>(self, context.key).inner()
    await context.sleep(3_600_000)
  }
  await deploy(object({ name: 'Lock', handlers: { run, inner: never } }))
  await developer.send('Lock/sends/run')
  const locked: string[] = []
  for (let key = 0; key < 230; key++) locked.push(await developer.send(`Lock/${key}/run`))
  await until(231, "target_handler_name = 'inner'")
  expect(linesOf((await ask('calls', '--deadlocked', '--ids')).stdout)).toEqual(locked.sort())
})

it('moves the calls that a finding counts, skips their delay, and touches no other call', async () => {
  await using bench = await openCallBench(defaultVersion)
  await bench.deploy(job('Order', { isBroken: true }, { retryPolicy: retries.rare }))
  const healthy = await bench.send('Order', 'sleep', 3)
  const failing = await bench.send('Order', 'step-and-fail', 12)
  await bench.until(healthy, "status = 'suspended'")
  await bench.until(failing, 'id IN (SELECT id FROM sys_journal_events GROUP BY id HAVING count(*) >= 2)')
  const latest = await bench.deploy(job('Order', { isBroken: false }))
  const { actions } = await bench.found('calls-succeed retried', '12 calls keep failing')
  await bench.follow(actions, moves, healthy)
  // Their next attempt would be in an hour.
  await bench.until(failing, `completion_result = 'success' AND pinned_deployment_id = '${latest}'`)
})
