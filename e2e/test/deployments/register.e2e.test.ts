// @module-tag one-node
import { generateKeyPairSync } from 'node:crypto'
import { copyFile, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type Developer,
  developerAt,
  findFreePorts,
  type LocalNode,
  serveEndpoint,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import {
  type Context,
  createEndpointHandler,
  handlers,
  object,
  type ObjectContext,
  serde,
  service,
  workflow,
  type WorkflowContext,
  type WorkflowSharedContext,
} from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { fixture, preflight, type Report } from '../../src/preflight.ts'

const nothing = async () => undefined
const resources = new AsyncDisposableStack()
const identity = generateKeyPairSync('ed25519')
let node: LocalNode
let developer: Developer

beforeAll(async () => {
  const keyFile = fixture('request-identity.pem')
  await writeFile(keyFile, identity.privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const env = { RESTATE_REQUEST_IDENTITY_PRIVATE_KEY_PEM_FILE: keyFile }
  const cluster = resources.use(await startCluster({ nodes: 1, env }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  node = cluster.node('n1')
  developer = developerAt(node)
})
afterAll(() => resources.disposeAsync())

interface Answer {
  readonly nextSteps: readonly { readonly command?: string }[]
}

const ask = async (...args: readonly string[]): Promise<Answer> => {
  const { stdout, stderr } = await preflight([
    'can-i',
    'register',
    ...args,
    '--admin-url',
    node.adminUrl,
    '-o',
    'json',
  ])
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout) as Answer
}

const serve = async (...services: Parameters<typeof serveServices>[0]) =>
  resources.use(await serveServices(services, node))

/** Nodes learn of a registration a moment later. */
const soon = <T>(action: () => Promise<T>): Promise<T> =>
  vi.waitFor(action, { timeout: 60_000, interval: 250 })

const rowsOf = (id: string) =>
  developer.sql(
    `SELECT status, completion_result AS result, last_failure FROM sys_invocation WHERE id = '${id}'`,
  )

it('names the callers that a version would break, and they do break', async () => {
  const input = (...required: string[]) => ({ input: serde.json.schema({ type: 'object', required }) })
  const hold = (context: ObjectContext) => context.sleep(3_600_000)
  const cart = object({
    name: 'Cart',
    handlers: { add: handlers.object.exclusive(input(), nothing), expire: nothing, hold },
  })
  const pay = (context: Context) => context.objectClient(cart, 'a').expire()
  await developer.register(await serve(cart, service({ name: 'Checkout', handlers: { pay } })))
  await soon(() => developer.call('Checkout/pay'))
  await developer.call('Checkout/pay')
  await developer.send('Cart/a/add', { input: {}, delay: '1h' })
  await developer.send('Cart/b/hold')
  const next = await serve(
    object({
      name: 'Cart',
      handlers: {
        add: handlers.object.exclusive(input('sku'), nothing),
        hold: handlers.object.exclusive({ ingressPrivate: true }, hold),
      },
    }),
  )

  expect(await ask(next.uri)).toMatchObject({
    exitCode: 5,
    blockers: [
      { consequence: 'removed:Cart/expire', callers: [{ kind: 'service', name: 'Checkout', count: 2 }] },
      { consequence: 'private:Cart/hold', callers: [{ kind: 'ingress', count: 1 }] },
      { consequence: 'input:Cart/add', reason: expect.stringContaining('and 1 waiting call') as string },
    ],
  })
  await soon(async () =>
    expect(
      await ask(next.uri, '--used-within', '1s', '--accept', 'input:Cart/add,removed:Cart/expire'),
    ).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining(['No call of Cart was seen in the last 1 s.']) as unknown,
    }),
  )

  await developer.register(next)
  await soon(() => expect(developer.send('Cart/c/hold')).rejects.toThrow('400'))
  const stuck = await developer.send('Checkout/pay')
  await soon(async () =>
    expect(
      await developer.sql(
        `SELECT id FROM sys_journal_events WHERE id = '${stuck}' AND event_json LIKE '%expire%'`,
      ),
    ).not.toEqual([]),
  )
})

it('does not say yes to removing the handler that an open workflow waits for', async () => {
  const run = async (context: WorkflowContext) => context.promise('approval').get()
  const approve = (context: WorkflowSharedContext) => context.promise<string>('approval').resolve('yes')
  await developer.register(await serve(workflow({ name: 'Loan', handlers: { run, approve } })))
  const next = await serve(workflow({ name: 'Loan', handlers: { run } }))
  expect(await ask(next.uri)).toMatchObject({ exitCode: 0 })

  const id = await soon(() => developer.send('Loan/a/run'))
  await soon(async () =>
    expect(await developer.sql(`SELECT id FROM sys_journal WHERE id = '${id}'`)).toHaveLength(2),
  )
  expect(await ask(next.uri)).toMatchObject({
    exitCode: 3,
    blockers: [{ consequence: 'removed:Loan/approve' }],
  })
})

it('protects a waiting call of a handler that starts to lock its key', async () => {
  const write = async (context: ObjectContext) => context.set('seen', true)
  await developer.register(
    await serve(object({ name: 'Seat', handlers: { view: handlers.object.shared(nothing) } })),
  )
  const next = await serve(object({ name: 'Seat', handlers: { view: write } }))
  await soon(() => developer.send('Seat/a/view', { delay: '1h' }))
  expect(await ask(next.uri)).toMatchObject({ exitCode: 5, blockers: [{ consequence: 'type:Seat/view' }] })

  const waiting = await developer.send('Seat/b/view', { delay: '5s' })
  await developer.register(next)
  await soon(async () =>
    expect(await developer.sql(`SELECT id FROM sys_journal_events WHERE id = '${waiting}'`)).not.toEqual([]),
  )
  expect(await rowsOf(waiting)).not.toMatchObject([{ result: 'success' }])
})

it('refuses a retry policy that kills calls, and another type even with --breaking', async () => {
  await developer.register(await serve(service({ name: 'Mail', handlers: { nothing } })))
  const retryPolicy = { maxAttempts: 1, onMaxAttempts: 'kill' } as const
  const killing = await serve(service({ name: 'Mail', handlers: { nothing }, options: { retryPolicy } }))
  expect(await ask(killing.uri)).toMatchObject({
    rule: 'calls-killed',
    because: 'failing calls of Mail would be killed after 1 attempt',
  })

  const keyed = await serve(object({ name: 'Mail', handlers: { nothing } }))
  expect(await ask(keyed.uri)).toMatchObject({ rule: 'restate-refuses' })
  expect(await ask(keyed.uri, '--breaking', '--metadata', 'commit=1')).toMatchObject({ exitCode: 0 })
  await soon(() => developer.call('Mail/nothing'))
  expect(await ask(keyed.uri, '--breaking')).toMatchObject({ blockers: [{ consequence: 'type:Mail' }] })
})

it('refuses a new header for a known address, until its advice is followed', async () => {
  let key = 'old-s3cr3t'
  const code = createEndpointHandler({
    services: [service({ name: 'Tax', handlers: { nothing } })],
    logger: () => undefined,
  })
  await using endpoint = await serveEndpoint(
    (request, response) =>
      request.headers['x-key'] === key ? code(request, response) : void response.writeHead(401).end(),
    node,
  )
  expect(await ask(endpoint.uri)).toMatchObject({ because: 'the endpoint denies Restate access' })
  await developer.register(endpoint, { additional_headers: { 'x-key': key } })
  key = 'new-s3cr3t'
  const flags = [endpoint.uri, '--extra-header', `X-Key=${key}`]

  const refused = await ask(...flags)
  expect(refused).toMatchObject({ exitCode: 5, rule: 'change-ignored' })
  expect(JSON.stringify(refused)).not.toContain('s3cr3t')
  expect(await ask(...flags, '--force')).toMatchObject({ exitCode: 0 })

  await execa('sh', ['-c', refused.nextSteps[0]?.command?.replace('<VALUE>', key) ?? 'false'])
  expect(await ask(...flags)).toMatchObject({ exitCode: 0, rule: 'already-registered' })
  await soon(() => developer.call('Tax/nothing'))
})

const base58 = (value: bigint): string =>
  value === 0n
    ? ''
    : base58(value / 58n) +
      '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz'.charAt(Number(value % 58n))

it.each(['', '/v8'])(
  'answers for a known address with the path "%s" that verifies request identity',
  async (path) => {
    const hex = Buffer.from(identity.publicKey.export({ format: 'jwk' }).x ?? '', 'base64url').toString('hex')
    const identityKeys = [`publickeyv1_${hex.startsWith('00') ? '1' : ''}${base58(BigInt(`0x${hex}`))}`]
    const version = (more = {}) =>
      createEndpointHandler({
        services: [service({ name: `Vault${path.length}`, handlers: { nothing, ...more } })],
        identityKeys,
        logger: () => undefined,
      })
    let code = version()
    await using endpoint = await serveEndpoint((request, response) => code(request, response), node)
    const uri = `${endpoint.uri}${path}`
    await developer.register({ uri })
    const registered = await developer.sql('SELECT id FROM sys_deployment ORDER BY id')

    expect(await ask(uri)).toMatchObject({ exitCode: 0, rule: 'already-registered' })
    code = version({ added: nothing })
    expect(await ask(uri, '--no-force')).toMatchObject({ exitCode: 5, rule: 'change-ignored' })
    expect(await ask(uri, '--force')).toMatchObject({ exitCode: 0, rule: 'nothing-breaks' })
    expect(await developer.sql('SELECT id FROM sys_deployment ORDER BY id')).toEqual(registered)
  },
)

it('does not verify a release whose registration was ignored', async () => {
  const input = serde.json.schema({ type: 'object', properties: { id: { type: 'string' } } })
  const typed = handlers.handler({ input, retryPolicy: { maxAttempts: 3 } }, nothing)
  const version = (more = {}) =>
    createEndpointHandler({
      services: [service({ name: 'Till', handlers: { nothing, typed, ...more } })],
      logger: () => undefined,
    })
  const [before, after] = [version(), version({ refund: nothing })]
  let next = () => before
  await using endpoint = await serveEndpoint((request, response) => next()(request, response), node)
  const verify = async () => {
    await soon(() => developer.call('Till/nothing'))
    const flags = ['--min-calls', '1', '--for', '5s', '--admin-url', node.adminUrl, '-o', 'json']
    return JSON.parse((await preflight(['verify', endpoint.uri, ...flags])).stdout) as unknown
  }
  await developer.register(endpoint)
  next = () => after
  expect(await ask(endpoint.uri)).toMatchObject({ exitCode: 5, rule: 'change-ignored' })
  await developer.register(endpoint, { force: false })
  await expect(developer.call('Till/refund')).rejects.toThrow('404')
  expect(await verify()).toMatchObject({
    exitCode: 3,
    because: 'the endpoint differs from what Restate has registered: Till/refund is new',
  })

  await developer.register(endpoint, { force: true })
  await soon(() => developer.call('Till/refund'))
  // Three of four pods are still old.
  let requests = 0
  next = () => (++requests % 4 === 0 ? after : before)
  expect(await verify()).toMatchObject({ exitCode: 0 })
})

it('waits for a service, and tries the configured ingress with and without a node', async () => {
  const [closedPort] = await findFreePorts(1)
  const config = fixture('ingresses.json')
  const { adminUrl, address, ingressUrl } = node
  const ingress = { url: `http://127.0.0.1:${closedPort}` }
  const clusters = {
    open: { adminUrl, ingress: { url: ingressUrl } },
    node: { addresses: [address] },
    closed: { adminUrl, ingress },
    closedWithNode: { addresses: [address], ingress },
    onlyIngress: { adminUrl: ingress.url, ingress: { url: ingressUrl } },
  }
  await writeFile(config, JSON.stringify({ clusters }))
  const exitCodes = (names: readonly (keyof typeof clusters)[], ...args: readonly string[]) =>
    Promise.all(
      names.map(async (name) => (await preflight([...args, '--config', config, '--cluster', name])).exitCode),
    )
  const wait = ['wait', '--for', 'service:Awaited', '--timeout']

  expect(await exitCodes(['open', 'node'], ...wait, '2s')).toEqual([4, 4])
  const waiting = exitCodes(['open', 'node'], ...wait, '2m')
  await developer.register(await serve(service({ name: 'Awaited', handlers: { nothing } })))
  expect(await waiting).toEqual([0, 0])
  expect(await exitCodes(['closed', 'closedWithNode'], ...wait, '2s')).toEqual([4, 4])
  expect(await exitCodes(['open', 'closed', 'closedWithNode', 'onlyIngress'], 'check', 'pre-deploy')).toEqual(
    [0, 3, 3, 3],
  )
})

it('runs the custom check of the documentation on the registry as it would be', async () => {
  const config = fixture('register-checks.json')
  await copyFile(join(repository, 'docs/examples/private-services.ts'), fixture('register-check.mts'))
  await writeFile(config, JSON.stringify({ plugins: ['./register-check.mts'] }))
  const ledger = (ingressPrivate: boolean) =>
    serve(service({ name: 'Ledger', handlers: { nothing }, options: { ingressPrivate } }))
  expect(await ask((await ledger(false)).uri, '--config', config)).toMatchObject({
    exitCode: 5,
    blockers: [{ reason: 'the check acme/services-private would fail: Ledger is public' }],
  })
  expect(await ask((await ledger(true)).uri, '--config', config)).toMatchObject({ exitCode: 0 })
})

it('gives custom checks the metadata and the retention of a service, before and after it is registered', async () => {
  const config = fixture('service-rules.json')
  await copyFile(join(repository, 'docs/examples/service-rules.ts'), fixture('service-rules.mts'))
  await writeFile(config, JSON.stringify({ plugins: ['./service-rules.mts'] }))
  const version = (metadata: Record<string, string>, minutes: number) =>
    serve(
      service({ name: 'Owned', metadata, handlers: { nothing }, options: { journalRetention: { minutes } } }),
    )
  const [good, bad] = [await version({ owner: 'shop' }, 150), await version({}, 90)]
  const problems = ['Owned has no owner', 'Owned keeps its journals for less than two hours']
  for (const flags of [[], ['--manifest']]) {
    expect(await ask(...flags, good.uri, '--config', config)).toMatchObject({ exitCode: 0 })
    const refusal = JSON.stringify(await ask(...flags, bad.uri, '--config', config))
    for (const problem of problems) expect(refusal).toContain(problem)
  }
  const foundAfter = async (endpoint: typeof good) => {
    await developer.register(endpoint)
    const { stdout } = await preflight([
      'check',
      'acme',
      '--admin-url',
      node.adminUrl,
      '--config',
      config,
      '-o',
      'json',
    ])
    const { findings } = JSON.parse(stdout) as Report
    return findings
      .map(({ summary }) => summary)
      .filter((summary) => summary.startsWith('Owned'))
      .toSorted()
  }
  expect(await foundAfter(good)).toEqual([])
  expect(await foundAfter(bad)).toEqual(problems)
})

it('does not blame the Admin API for a misspelled fact', async () => {
  const example = await readFile(join(repository, 'docs/examples/private-services.ts'), 'utf8')
  await writeFile(fixture('misspelled.mts'), example.replace('of facts.services', 'of facts.servces'))
  await writeFile(fixture('misspelled.json'), JSON.stringify({ plugins: ['./misspelled.mts'] }))
  const { stdout } = await preflight([
    'check',
    'acme',
    '-s',
    node.address,
    '--config',
    fixture('misspelled.json'),
  ])
  const text = stdout.replaceAll(/\s+/g, ' ')
  expect(text).toContain('acme/services-private: it uses the fact "servces"')
  expect(text).not.toContain('could not be read')
})
