// @module-tag one-node
// @module-tag slow
import { readFile } from 'node:fs/promises'
import {
  defaultVersion,
  type Developer,
  developerAt,
  type LocalNode,
  serveEndpoint,
  availableVersions,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Context, createEndpointHandler, service, TerminalError } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { versionsOfRun } from '../../src/versions-of-run.ts'

type Handler = (context: Context, number: number) => Promise<void>

/** A first step pins the call. */
const works: Handler = async (context) => void (await context.run('step', () => undefined))
const refusesAFifth: Handler = async (context, number) => {
  await works(context, number)
  if (number % 5 === 0) throw new TerminalError(`item ${number} is out of stock`)
}
const throws: Handler = async () => {
  throw new TypeError('cart is undefined')
}
const throwsAfterStep: Handler = (context, number) =>
  works(context, number).then(() => throws(context, number))
const hangs: Handler = (context, number) => works(context, number).then(() => new Promise(() => undefined))
/** Healthy calls with a negative number sleep. */
const orSleeps =
  (add: Handler): Handler =>
  (context, number) =>
    number < 0 ? context.sleep(3_600_000) : add(context, number)
const rejects: Handler = async (_, number) => {
  throw new TerminalError(number % 5 === 0 ? `item ${number} is out of stock` : 'no price')
}

type Options = NonNullable<Parameters<typeof service>[0]['options']>

const definition = (name: string, add: Handler, options: Options = {}) =>
  service({ name, handlers: { add, view: works }, options })

interface Verified {
  readonly nextSteps: readonly { readonly text: string; readonly command?: string }[]
}

describe.each(availableVersions())('verify on Restate %s', (version) => {
  // One case that moves calls runs on every version.
  const hasAllCases = versionsOfRun().includes(version)
  const resources = new AsyncDisposableStack()
  let node: LocalNode
  let developer: Developer

  beforeAll(async () => {
    const cluster = resources.use(await startCluster({ nodes: 1, version }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
    node = cluster.node('n1')
    developer = developerAt(node)
  })
  afterAll(() => resources.disposeAsync())

  const serve = async (...args: Parameters<typeof definition>) =>
    resources.use(await serveServices([definition(...args)], node))

  /** Calls both handlers five times a second, until it is disposed. */
  const callers = (name: string): Disposable => {
    let number = 0
    const timer = setInterval(() => {
      number += 1
      // Nodes learn of the first registration a moment later.
      for (const handler of ['add', 'view'])
        developer.send(`${name}/${handler}`, { input: number }).catch(() => undefined)
    }, 200)
    return { [Symbol.dispose]: () => clearInterval(timer) }
  }

  const verify = async (...args: readonly string[]): Promise<Verified> => {
    const way = args.includes('-s') ? [] : ['--admin-url', node.adminUrl]
    const { stdout, stderr, exitCode } = await preflight(['verify', '-o', 'json', ...args, ...way])
    expect(stdout, stderr).not.toBe('')
    expect(JSON.parse(stdout)).toMatchObject({ exitCode })
    return JSON.parse(stdout) as Verified
  }

  const release = async (name: string, add: Handler, options?: Options): Promise<Verified> => {
    const { uri } = await serve(name, add, options)
    await developer.register({ uri })
    return verify(uri)
  }

  const until = (ids: readonly string[], condition: string) =>
    vi.waitFor(
      async () =>
        expect(
          await developer.sql(
            `SELECT id FROM sys_invocation WHERE id IN ('${ids.join("', '")}') AND ${condition}`,
          ),
        ).toHaveLength(ids.length),
      eventually,
    )

  /** Starts a healthy call, and pauses it as an operator would. */
  const pausedSleeper = async (name: string): Promise<string> => {
    const id = await developer.send(`${name}/add`, { input: -1 })
    await until([id], 'pinned_deployment_id IS NOT NULL')
    await developer.admin('PATCH', `/invocations/${id}/pause`)
    await until([id], "status = 'paused'")
    return id
  }

  const noneOpen = (name: string) =>
    vi.waitFor(
      async () =>
        expect(
          await developer.sql(
            `SELECT id, status FROM sys_invocation WHERE target_service_name = '${name}' AND coalesce(completion_failure, completion_result, '') NOT IN ('success', '[409] killed')`,
          ),
        ).toEqual([]),
      { timeout: 60_000, interval: 1_000 },
    )

  if (hasAllCases)
    it('passes a handler that refuses a fifth as before, and fails one that refuses all', async () => {
      using _ = callers('Cart')
      expect(await release('Cart', refusesAFifth)).toMatchObject({
        exitCode: 0,
        because: 'Cart, revision 1, works',
      })
      await developer.register(await serve('Cart', refusesAFifth))
      expect(await verify('--min-calls', '60', '-s', node.address)).toMatchObject({
        exitCode: 0,
        rule: 'no-worse',
      })

      const id = await developer.register(await serve('Cart', rejects))
      const junit = fixture(`verify-${version}.xml`)
      expect(await verify(id.slice(0, -3), '-o', `junit=${junit}`)).toMatchObject({
        exitCode: 1,
        because: 'Cart, revision 3, does worse than revision 2',
        handlers: [
          { handler: 'add', result: 'worse', error: '[500] no price' },
          { handler: 'view', result: 'no-worse' },
        ],
      })
      expect(await readFile(junit, 'utf8')).toMatch(/name="Cart\/add".*<failure .*no price/)
    })

  const pauseSoon = { retryPolicy: { maxAttempts: 2, initialInterval: 50, onMaxAttempts: 'pause' } } as const
  const faults = [
    ['Retried', throwsAfterStep, {}, 'cart is undefined'],
    ['Paused', throwsAfterStep, pauseSoon, 'cart is undefined'],
    ['Unpinned', throws, pauseSoon, 'cart is undefined'],
    ['Hanging', hangs, { inactivityTimeout: 1_000 }, 'own code, after the step "step"'],
  ] as const
  it.each(hasAllCases ? faults : faults.slice(0, 1))(
    'fails the release of %s, and its steps heal each call where the CLI can move it',
    async (name, add, options, error) => {
      {
        using _ = callers(name)
        expect(await release(name, works)).toMatchObject({ exitCode: 0 })
        const id = await developer.register(await serve(name, orSleeps(add), options))
        // With the short inactivity timeout, a sleeper is soon suspended. Before 1.8, it then ignores a pause.
        const paused = add === hangs && version !== defaultVersion ? [] : [await pausedSleeper(name)]
        const failed = await verify(id)
        expect(failed).toMatchObject({
          exitCode: 1,
          rule: 'does-worse',
          handlers: [{ result: 'worse', error: expect.stringContaining(error) }, { result: 'no-worse' }],
        })
        // Restate's CLI, which is 1.7, does not pause or resume calls on Restate 1.6. Before 1.8, a pause waits for a call that hangs.
        if (version === '1.6.2' || (version === '1.7.12' && add === hangs)) return
        if (add !== hangs) paused.push(await pausedSleeper(name))
        await followAdvice({ actions: failed.nextSteps.slice(0, 2) })
        expect(await verify('--min-calls', '40')).toMatchObject({ exitCode: 0 })
        await followAdvice({ actions: failed.nextSteps.slice(2) })
        await until(paused, `status = 'paused' AND pinned_deployment_id = '${id}'`)
        for (const own of paused) await developer.admin('PATCH', `/invocations/${own}/kill`)
      }
      await noneOpen(name)
    },
  )

  if (!hasAllCases) return

  // Earlier versions do not show whether a call waits.
  if (version === defaultVersion)
    it('fails a release that hangs after a step before its inactivity timeout, and moves no call that sleeps', async () => {
      const name = 'Stuck'
      {
        using _ = callers(name)
        expect(await release(name, works)).toMatchObject({ exitCode: 0 })
        const id = await developer.register(
          await serve(name, orSleeps(hangs), { inactivityTimeout: 600_000 }),
        )
        const sleeper = await developer.send(`${name}/add`, { input: -1 })
        const failed = await verify(id, '--for', '1m')
        expect(failed).toMatchObject({ exitCode: 1, rule: 'does-worse' })
        await followAdvice({ actions: failed.nextSteps.slice(0, 2) })
        const hanging = await developer.sql<{ readonly id: string }>(
          `SELECT id FROM sys_invocation WHERE pinned_deployment_id = '${id}' AND target_handler_name = 'add' AND status = 'running'`,
        )
        await until(
          hanging.map((call) => call.id),
          "modified_at < now() - INTERVAL '12 seconds'",
        )
        await followAdvice({ actions: failed.nextSteps.slice(2) })
        await until([sleeper], `status = 'running' AND pinned_deployment_id = '${id}'`)
        await developer.admin('PATCH', `/invocations/${sleeper}/kill`)
      }
      await noneOpen(name)
    })

  it.each(['pause', 'kill'] as const)(
    'passes a fix whose retry policy would %s the calls that it inherits, and names them',
    async (onMaxAttempts) => {
      const name = `Fix_${onMaxAttempts}`
      const failsFor =
        (add: Handler): Handler =>
        (context, number) =>
          (number < 0 ? add : works)(context, number)
      using _ = callers(name)
      expect(await release(name, works)).toMatchObject({ exitCode: 0 })
      const often = { maxAttempts: 1_000, initialInterval: 500, maxInterval: 500 }
      await developer.register(await serve(name, failsFor(throws), { retryPolicy: often }))
      const inherited: string[] = []
      while (inherited.length < 30) inherited.push(await developer.send(`${name}/add`, { input: -1 }))
      await until(inherited, 'id IN (SELECT id FROM sys_journal_events)')
      await vi.waitFor(async () => {
        const since = `SELECT id FROM sys_invocation WHERE target_service_name = '${name}' AND created_at > (SELECT max(created_at) FROM sys_invocation WHERE id = '${inherited.at(-1)}')`
        expect((await developer.sql(since)).length).toBeGreaterThan(40)
      }, eventually)

      const retryPolicy = { maxAttempts: 2, initialInterval: 50, onMaxAttempts }
      const id = await developer.register(await serve(name, failsFor(throwsAfterStep), { retryPolicy }))
      await until(inherited, "status IN ('paused', 'completed')")
      expect(await verify(id)).toMatchObject({
        exitCode: 0,
        handlers: [{ result: 'no-worse', after: { failed: 0 } }, { result: 'no-worse' }],
        notes: [
          `30 calls that had failed before the registration have failed on this deployment too: ${name}/add.`,
        ],
      })
    },
  )

  it('counts calls that are killed before their first step, also after a forced registration', async () => {
    const handlerOf = (...args: Parameters<typeof definition>) =>
      createEndpointHandler({ services: [definition(...args)], logger: () => undefined })
    let code = handlerOf('Forced', works)
    await using endpoint = await serveEndpoint((request, response) => code(request, response), node)
    using _ = callers('Forced')
    await developer.register(endpoint)
    expect(await verify('--min-calls', '40')).toMatchObject({ exitCode: 0 })

    let isRegistered = false
    const later: Handler = (context, number) => (isRegistered ? throws : works)(context, number)
    code = handlerOf('Forced', later, { retryPolicy: { maxAttempts: 1, onMaxAttempts: 'kill' } })
    await developer.register(endpoint, { force: true })
    isRegistered = true
    expect(await verify()).toMatchObject({
      exitCode: 1,
      because: 'Forced, revision 2, does worse than revision 1',
      handlers: [{ before: { failed: 0 }, error: expect.stringContaining('cart is undefined') }, {}],
    })
  })

  it('is inconclusive without calls, and sends none', async () => {
    await developer.register(await serve('Idle', works))
    expect(await verify('--for', '2s')).toMatchObject({ exitCode: 3, rule: 'too-few-calls', calls: 0 })
    expect(await developer.sql("SELECT id FROM sys_invocation WHERE target_service_name = 'Idle'")).toEqual(
      [],
    )
  })
})
