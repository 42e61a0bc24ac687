import { writeFile } from 'node:fs/promises'
import { readFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { CollectorConfig } from '@restate-preflight/core/host'
import {
  loadPlugins,
  planChecks,
  planCollectors,
  recordedSource,
  type Report,
  runChecks,
  type SnapshotSource,
  systemClock,
} from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { resolveSettings } from '@restate-preflight/config'
import { collecting } from '../src/connect/own-facts.ts'
import { temporaryFolder } from './folder.ts'

const defaults = resolveSettings({
  flags: {},
  env: {},
  config: { config: {}, file: null, directory: '.', origin: 'none', source: null },
})

const examples = fileURLToPath(new URL('../../../docs/examples/', import.meta.url))
const pem = (name: string): string =>
  fileURLToPath(new URL(`../../cluster/test/tls/${name}`, import.meta.url))

/** Three nodes and four partitions. */
const cluster = {
  live: true,
  collect: async () => clusterBuilder().build(),
  [Symbol.asyncDispose]: async () => {},
} as const

type Settings = Readonly<Record<string, CollectorConfig>>

/** The result of a plugin, which is the same for the saved snapshot, without any request. */
const judged = async (plugin: string, settings: Settings) => {
  const plugins = await loadPlugins([plugin], {
    baseDir: examples,
    builtin: {},
    limitMs: 10_000,
  })
  const plan = planChecks(plugins, { select: [], skip: [], settings: {} })
  const run = (source: SnapshotSource) =>
    runChecks({
      ...{ source, plan, confirm: 'off', profile: 'default', runId: 'test', clock: systemClock },
      policy: { failOn: 'high', failOnUnknown: 'required' },
      tool: { name: 'test', version: '0', plugins: [] },
      signal: new AbortController().signal,
    })
  await using source = collecting(cluster, defaults, planCollectors(plugins, settings))
  const { report, recording } = await run(source)
  const saved = JSON.stringify(recording)
  const again = await run(recordedSource(JSON.parse(saved) as typeof recording))
  expect(verdicts(again.report)).toEqual(verdicts(report))
  return { verdicts: verdicts(report), texts: `${saved}${JSON.stringify(report)}` }
}

/** The titles of the findings; otherwise the outcome, with the error codes of unavailable facts. */
const verdicts = ({ checks, findings }: Report): Readonly<Record<string, string>> =>
  Object.fromEntries(
    checks.map(({ id, outcome, unknown = [] }) => {
      const found = findings.filter(({ check }) => check === id).map(({ summary }) => summary)
      return [id, [...found, ...unknown.map(({ error }) => `unknown ${error.code}`)].join() || outcome]
    }),
  )

const servers: Server[] = []
const listen = async (server: Server): Promise<number> => {
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))))
  vi.unstubAllEnvs()
})

describe('load-balancer.ts', () => {
  it('passes if the load balancer answers, and finds that it does not', async () => {
    const server = createServer((_, response) => response.writeHead(503).end())
    const url = `http://127.0.0.1:${await listen(server)}`
    const ask = () => judged('./load-balancer.ts', { 'acme.load-balancer': { options: { url } } })
    expect((await ask()).verdicts).toEqual({ 'acme/load-balancer-answers': 'pass' })
    await new Promise((resolve) => server.close(resolve))
    expect((await ask()).verdicts).toEqual({
      'acme/load-balancer-answers': `The load balancer does not answer at ${url}`,
    })
  })
})

describe('kubernetes-pods.ts', () => {
  const labels = { app: 'restate', role: 'node' }
  const healthy = { ready: 3, budget: { app: 'restate' } as Readonly<Record<string, string>> }

  /** A Kubernetes API that requires a token and has a certificate of its own authority. */
  const kubernetes = async ({ ready, budget } = healthy) => {
    const answers: Readonly<Record<string, unknown>> = {
      '/apis/apps/v1/namespaces/restate/statefulsets/restate': {
        ...{ spec: { template: { metadata: { labels } } }, status: { readyReplicas: ready } },
      },
      '/apis/policy/v1/namespaces/restate/poddisruptionbudgets': {
        items: [{ spec: { selector: { matchLabels: budget } } }],
      },
    }
    const answer: RequestListener = ({ url = '', headers, method }, response) => {
      const isKnown = headers.authorization === 'Bearer hunter2-account-token' && method === 'GET'
      if (!isKnown) return void response.writeHead(403).end(`no such token: ${headers.authorization}`)
      response.writeHead(url in answers ? 200 : 404).end(JSON.stringify(answers[url]))
    }
    const tls = { cert: readFileSync(pem('server.pem')), key: readFileSync(pem('server.key')) }
    const port = await listen(createSecureServer(tls, answer))
    const folder = await temporaryFolder()
    onTestFinished(folder[Symbol.asyncDispose])
    const tokenFile = folder.file('token')
    await writeFile(tokenFile, 'hunter2-account-token\n')
    return { api: `https://localhost:${port}`, tokenFile }
  }
  const ask = (
    options: NonNullable<CollectorConfig['options']>,
    tls: CollectorConfig['tls'] = { ca: pem('ca.pem') },
  ) => judged('./kubernetes-pods.ts', { 'acme.pods': { options, ...(tls === undefined ? {} : { tls }) } })

  it('passes if all pods are ready and a budget covers them, and does not store the token', async () => {
    const { verdicts, texts } = await ask(await kubernetes())
    expect(verdicts).toEqual({ 'acme/pods-ready': 'pass', 'acme/has-disruption-budget': 'pass' })
    expect(texts).not.toContain('hunter2')
  })

  it('finds a missing pod, and that the budget is for other pods', async () => {
    const { verdicts } = await ask(await kubernetes({ ready: 2, budget: { app: 'else' } }))
    expect(verdicts).toEqual({
      'acme/pods-ready': 'Only 2 of 3 registered nodes have a ready pod',
      'acme/has-disruption-budget': 'No PodDisruptionBudget covers the pods',
    })
  })

  it('is unknown if the token is refused, the authority is unknown, or there is no answer', async () => {
    const there = await kubernetes()
    const unknown = (code: string) => ({
      'acme/pods-ready': `unknown ${code}`,
      'acme/has-disruption-budget': `unknown ${code}`,
    })
    await writeFile(there.tokenFile, 'hunter2-other-token')
    const refused = await ask(there)
    expect(refused.verdicts).toEqual(unknown('RP5008'))
    expect(refused.texts).not.toContain('hunter2')
    expect((await ask(there, {})).verdicts).toEqual(unknown('RP5009'))
    expect((await ask(there, { ca: 'nowhere.pem' })).verdicts).toEqual(unknown('RP1008'))
    expect((await ask({ ...there, api: 'https://localhost:1' })).verdicts).toEqual(unknown('RP5007'))
  })
})

describe('snapshot-bucket.ts', () => {
  /** A store with snapshots of the first partitions, by their age in hours. It requires signed requests. */
  const store = async (...ages: readonly number[]) => {
    const files = new Map(
      ages.map((hours, partition) => [
        `/bucket/of/us/${partition}/latest.json`,
        new Date(Date.now() - hours * 3_600_000).toUTCString(),
      ]),
    )
    const server = createServer(({ url = '', method, headers: { authorization = '' } }, response) => {
      const isSigned = /^AWS4-HMAC-SHA256 Credential=hunter2KEY\/.*\/s3\/aws4_request, .*Signature=/
      if (!isSigned.test(authorization) || method !== 'HEAD') return void response.writeHead(403).end()
      const modified = files.get(url)
      return void (
        modified === undefined
          ? response.writeHead(404)
          : response.writeHead(200, { 'last-modified': modified })
      ).end()
    })
    return `http://127.0.0.1:${await listen(server)}/bucket/of/us`
  }
  const ask = (url: string, key = 'hunter2KEY') => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', key)
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'hunter2-secret')
    vi.stubEnv('AWS_SESSION_TOKEN', '')
    return judged('./snapshot-bucket.ts', { 'acme.snapshots': { options: { url } } })
  }

  it('passes if one partition has a recent snapshot, and does not store the key', async () => {
    const { verdicts, texts } = await ask(await store(50, 2))
    expect(verdicts).toEqual({ 'acme/snapshot-is-recent': 'pass' })
    expect(texts).not.toContain('hunter2')
  })

  it('finds that all snapshots are old, or that there are none', async () => {
    const old = { 'acme/snapshot-is-recent': 'The bucket has no snapshot from the last 24 hours' }
    expect((await ask(await store(50, 30))).verdicts).toEqual(old)
    expect((await ask(await store())).verdicts).toEqual(old)
  })

  it('is unknown if the key is refused, or there is no answer', async () => {
    const refused = await ask(await store(1, 1), 'hunter2OTHER')
    expect(refused.verdicts).toEqual({ 'acme/snapshot-is-recent': 'unknown RP5008' })
    expect(refused.texts).not.toContain('hunter2')
    expect((await ask('http://127.0.0.1:1')).verdicts).toEqual({
      'acme/snapshot-is-recent': 'unknown RP5007',
    })
  })
})
