import { readFile } from 'node:fs/promises'
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveEndpoint,
  serverVersions,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { type Context, createEndpointHandler, service, TerminalError } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../src/advice.ts'
import { fixture, preflight } from '../src/preflight.ts'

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
const rejects: Handler = async (_, number) => {
  throw new TerminalError(number % 5 === 0 ? `item ${number} is out of stock` : 'no price')
}

type Options = NonNullable<Parameters<typeof service>[0]['options']>

const definition = (name: string, add: Handler, options: Options = {}) =>
  service({ name, handlers: { add, view: works }, options })

interface Verified {
  readonly nextSteps: readonly { readonly text: string; readonly command?: string }[]
}

describe.each(serverVersions)('verify on Restate %s', (version) => {
  const resources = new AsyncDisposableStack()
  let node: LocalNode
  let developer: Developer

  beforeAll(async () => {
    const cluster = resources.use(await startCluster({ driver: 'processes', nodes: 1, version }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
    node = cluster.node('n1')
    developer = developerAt(node)
  })
  afterAll(() => resources.disposeAsync())

  const serve = async (...args: Parameters<typeof definition>) =>
    resources.use(await serveServices([definition(...args)]))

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

  const noneOpen = (name: string) =>
    vi.waitFor(
      async () =>
        expect(
          await developer.sql(
            `SELECT id, status FROM sys_invocation WHERE target_service_name = '${name}' AND coalesce(completion_result, '') <> 'success'`,
          ),
        ).toEqual([]),
      { timeout: 60_000, interval: 1_000 },
    )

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
  it.each([
    ['Retried', throwsAfterStep, {}, 'cart is undefined'],
    ['Paused', throwsAfterStep, pauseSoon, 'cart is undefined'],
    ['Unpinned', throws, pauseSoon, 'cart is undefined'],
    ['Hanging', hangs, { inactivityTimeout: 1_000 }, 'sends neither a step nor a result'],
  ] as const)(
    'fails the release of %s, and its steps heal each call where the CLI can move it',
    async (name, add, options, error) => {
      {
        using _ = callers(name)
        expect(await release(name, works)).toMatchObject({ exitCode: 0 })
        const failed = await release(name, add, options)
        expect(failed).toMatchObject({
          exitCode: 1,
          rule: 'does-worse',
          handlers: [{ result: 'worse', error: expect.stringContaining(error) }, { result: 'no-worse' }],
        })
        // Restate's CLI, which is 1.7, does not pause or resume calls on Restate 1.6. Before 1.8, a pause waits for a call that hangs.
        if (version === '1.6.2' || (version === '1.7.12' && add === hangs)) return
        await followAdvice({ actions: failed.nextSteps.slice(0, 1) }, { URL: (await serve(name, works)).uri })
        expect(await verify('--min-calls', '40')).toMatchObject({ exitCode: 0 })
        await followAdvice({ actions: failed.nextSteps.slice(1) })
      }
      await noneOpen(name)
    },
  )

  it('counts calls that are killed before their first step, also after a forced registration', async () => {
    const handlerOf = (...args: Parameters<typeof definition>) =>
      createEndpointHandler({ services: [definition(...args)], logger: () => undefined })
    let code = handlerOf('Forced', works)
    await using endpoint = await serveEndpoint((request, response) => code(request, response))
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
