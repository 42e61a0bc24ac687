// @module-tag one-node
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import {
  type Developer,
  developerAt,
  type LocalNode,
  serveEndpoint,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { createEndpointHandler, object, type ObjectContext, service } from '@restatedev/restate-sdk'
import { createEndpointHandler as lambdaHandler } from '@restatedev/restate-sdk/lambda'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { pipelinesFor } from '../../src/pipelines.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { tokenProxy } from '../../src/token-proxy.ts'

const token = 'key_t0k3n'
const nothing = async () => undefined
const hold = async (context: ObjectContext) => {
  context.set('held', true)
  await context.sleep(3_600_000)
}
const resources = new AsyncDisposableStack()
let node: LocalNode
let developer: Developer
let proxyUrl: string

const listen = async (listener: RequestListener): Promise<string> => {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  resources.defer(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** The part of the API of AWS Lambda that Restate calls, with the SDK behind it. */
const lambda: RequestListener = (request, response) => {
  const handler = lambdaHandler({
    services: [service({ name: 'Tax', handlers: { nothing } })],
    logger: () => undefined,
  })
  void json(request).then(async (event) => response.end(JSON.stringify(await handler(event, {}))))
}

beforeAll(async () => {
  const env = {
    RESTATE_INGRESS__KAFKA_CLUSTERS: '[{name="main",brokers=["PLAINTEXT://127.0.0.1:1"]}]',
    // With these, Restate contacts neither AWS nor an instance metadata service.
    AWS_ENDPOINT_URL: await listen(lambda),
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  }
  const cluster = resources.use(await startCluster({ driver: 'processes', nodes: 1, env }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  node = cluster.node('n1')
  developer = developerAt(node)
  proxyUrl = await listen(tokenProxy(node.adminUrl, token))
})
afterAll(() => resources.disposeAsync())

interface Answer {
  readonly nextSteps: readonly { readonly text: string; readonly command?: string }[]
}

const canI = async (...args: readonly string[]): Promise<Answer> => {
  const way = args.includes('-s') ? [] : ['--admin-url', node.adminUrl]
  const { stdout, stderr, exitCode } = await preflight(['can-i', ...args, ...way, '-o', 'json'], {
    env: { RESTATE_AUTH_TOKEN: token },
  })
  expect(stdout, stderr).not.toBe('')
  expect(JSON.parse(stdout)).toMatchObject({ exitCode })
  return JSON.parse(stdout) as Answer
}

const serve = async (...services: Parameters<typeof serveServices>[0]) =>
  resources.use(await serveServices(services))

/** Nodes learn of a registration a moment later. */
const send: Developer['send'] = (target, options) => vi.waitFor(() => developer.send(target, options), 60_000)

describe('can-i register', () => {
  it('refuses to remove handlers that are needed, until its advice is followed', async () => {
    const version = (handlers: Record<string, typeof nothing>) =>
      serve(object({ name: 'Cart', handlers }), service({ name: 'Mail', handlers }))
    await developer.register(await version({ add: nothing, expire: nothing }))
    for (const target of ['Cart/a/expire', 'Cart/b/expire', 'Mail/expire', 'Cart/expire/add'])
      await send(target, { delay: '6d' })
    await developer.admin('POST', '/subscriptions', {
      source: 'kafka://main/carts',
      sink: 'service://Cart/expire',
    })
    const next = await version({ add: nothing })

    const refused = await canI('register', next.uri)
    const removed = ['removed:Cart/expire', 'removed:Mail/expire']
    const consequences = [
      'stuck-calls:Cart/expire',
      'stuck-calls:Mail/expire',
      'subscription:Cart/expire',
      ...removed,
    ]
    expect(refused).toMatchObject({
      exitCode: 5,
      because: '2 scheduled calls need the handler Cart/expire, which this version removes',
      blockers: consequences.map((consequence) => ({ consequence })),
    })

    const manifest = fixture('manifest.json')
    const accept = 'accept: application/vnd.restate.endpointmanifest.v4+json'
    await execa('curl', [
      '--fail',
      '--http2-prior-knowledge',
      '-o',
      manifest,
      '-H',
      accept,
      `${next.uri}/discover`,
    ])
    expect(
      await canI('register', '--manifest', manifest, '--accept', consequences.join(), '-s', node.address),
    ).toMatchObject({
      exitCode: 0,
      accepted: consequences.map((consequence) => ({ consequence })),
    })

    expect(await followAdvice({ actions: refused.nextSteps })).toHaveLength(3)
    expect(await canI('register', next.uri, '--wait', '1m', '--used-within', '1s')).toMatchObject({
      exitCode: 0,
      rule: 'nothing-breaks',
    })
    expect(await developer.sql("SELECT target FROM sys_invocation WHERE status = 'scheduled'")).toEqual([
      { target: 'Cart/expire/add' },
    ])
  })

  it('asks about a Lambda function', async () => {
    const arn = 'arn:aws:lambda:eu-west-1:000000000000:function:tax:7'
    expect(await canI('register', arn)).toMatchObject({
      exitCode: 0,
      notes: ['The size of the registry was not read. Only the nodes report it.', 'Adds the service Tax.'],
    })
    await developer.admin('POST', '/deployments', { arn })
    expect(await canI('register', arn)).toMatchObject({ exitCode: 0, rule: 'already-registered' })
    expect(await canI('remove', 'deployment', arn)).toMatchObject({ exitCode: 5, rule: 'latest-deployment' })
  })
})

it('follows a deployment from other code at its address to its removal', async () => {
  const order = (more = {}) => object({ name: 'Order', handlers: { hold, ...more } })
  let code = createEndpointHandler({ services: [order()], logger: () => undefined })
  const tokens: unknown[] = []
  await using endpoint = await serveEndpoint((request, response) => {
    tokens.push(request.headers.authorization)
    code(request, response)
  })
  const id = await developer.register(endpoint)
  const call = await send('Order/a/hold')
  const pinned = `SELECT id FROM sys_invocation WHERE pinned_deployment_id = '${id}'`
  await vi.waitFor(async () => expect(await developer.sql(pinned)).toHaveLength(1), 60_000)

  code = createEndpointHandler({ services: [order({ nothing })], logger: () => undefined })
  expect(await canI('register', endpoint.uri)).toMatchObject({
    exitCode: 5,
    rule: 'code-changed',
    deployment: { id },
  })
  expect(new Set(tokens)).toEqual(new Set([undefined]))

  await developer.register(await serve(order()))
  expect(await canI('register', endpoint.uri)).toMatchObject({ exitCode: 5, rule: 'rollback-has-no-effect' })
  expect(await canI('remove', 'deployment', endpoint.uri)).toMatchObject({
    exitCode: 4,
    rule: 'calls-need-it',
  })

  const paused = `SELECT id FROM sys_invocation WHERE id = '${call}' AND status = 'paused'`
  await developer.admin('PATCH', `/invocations/${call}/pause`)
  await vi.waitFor(async () => expect(await developer.sql(paused)).toHaveLength(1), 60_000)
  await followAdvice({ actions: (await canI('remove', 'deployment', id)).nextSteps.slice(0, 1) })
  await vi.waitFor(async () => expect(await developer.sql(paused)).toEqual([]), 60_000)

  const waiting = canI('remove', 'deployment', id.slice(0, -4), '--wait', '2m')
  await developer.admin('PATCH', `/invocations/${call}/cancel`)
  const drained = await waiting
  expect(drained).toMatchObject({ exitCode: 0, rule: 'drained' })
  expect(await canI('remove', 'deployment', '--unused')).toMatchObject({ exitCode: 0, unused: [{ id }] })
  await followAdvice({ actions: drained.nextSteps })
  await expect(developer.admin('GET', `/deployments/${id}`)).rejects.toThrow('404')
})

describe('behind a proxy that requires a token', () => {
  const { runWith, gitlabJob } = pipelinesFor(() => proxyUrl, token)
  const ledger = (ingressPrivate = false) =>
    serve(service({ name: 'Ledger', handlers: { nothing }, options: { ingressPrivate } }))
  let harmful: string
  let harmless: string
  beforeAll(async () => {
    await developer.register(await ledger())
    await developer.admin('PATCH', '/services/Ledger', { public: false })
    harmful = (await ledger()).uri
    harmless = (await ledger(true)).uri
  })

  it('the action gates a service deployment', async () => {
    const refused = await runWith({ register: harmful })
    expect(refused).toMatchObject({ exitCode: 5, outputs: { answer: 'no', verdict: '' } })
    expect(refused.logs['check']).toMatch(
      /^::error title=restate-preflight::✗ No: the private service Ledger .*%0A/m,
    )
    expect(refused.summary).toContain('    ✗ No: the private service Ledger would become public.\n')
    expect(JSON.stringify(refused) + (await readFile(refused.outputs['report'] ?? '', 'utf8'))).not.toContain(
      token,
    )
    expect(await runWith({ register: harmless, 'extra-headers': 'a=1\nb=2\n' })).toMatchObject({
      exitCode: 0,
      outputs: { answer: 'yes' },
    })
    const denied = await runWith({ register: harmless, 'admin-token': '' })
    expect(denied).toMatchObject({ exitCode: 3, outputs: { answer: 'unknown' } })
    expect(denied.summary).toContain('RP4020')
  })

  it('the GitLab recipe gates a service deployment', async () => {
    expect(await gitlabJob('preflight', harmless, 'wrong')).toBe(3)
    expect(await gitlabJob('preflight', harmless)).toBe(0)
    expect(await gitlabJob('preflight', harmful)).toBe(5)
    expect(JSON.parse(await readFile(fixture('answer.json'), 'utf8'))).toMatchObject({
      rule: 'setting-reset',
    })
  })
})
