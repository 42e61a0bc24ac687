// @module-tag one-node
// @module-tag slow
import { once } from 'node:events'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { stripTypeScriptTypes } from 'node:module'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { handlers, object, type ObjectContext, service } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished, vi } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, preflight } from '../../src/preflight.ts'
import { githubPipeline, gitlabPipeline, shell } from './printed-pipelines.ts'
import { tokenProxy } from '../../src/token-proxy.ts'

const resources = new AsyncDisposableStack()
let cluster: LocalCluster
let developer: Developer
let folder: string
/** Only reaches the Admin API, which demands the token. */
let env: Readonly<Record<string, string>>

/** The rules of the checklist that the services of this file do not follow, or that need a node. */
const others = { 'acme/requests-signed': 'off', 'acme/fsync-is-on': 'off', 'acme/has-owner': 'off' }

const write = async (files: Readonly<Record<string, string | object>>): Promise<void> => {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content), {
      mode: 0o755,
    })
  }
}

beforeAll(async () => {
  cluster = resources.use(await startCluster({ nodes: 1 }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  developer = developerAt(cluster.node('n1'))
  const proxy = createServer(tokenProxy(cluster.node('n1').adminUrl, 'key_t0k3n'))
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  resources.defer(() => proxy.close().closeAllConnections())
  env = {
    RESTATE_ADMIN_URL: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    RESTATE_AUTH_TOKEN: 'key_t0k3n',
  }
  folder = resources.adopt(await mkdtemp(join(tmpdir(), 'preflight-rules-')), (path) =>
    rm(path, { recursive: true }),
  )
  await write({
    'rules/package.json': { name: 'house-rules', version: '1.0.0', type: 'module', exports: './rules.js' },
    'rules/rules.js': stripTypeScriptTypes(
      await readFile(join(repository, 'docs/examples/house-rules.ts'), 'utf8'),
    ),
    'rules/base.yaml': 'plugins: [./rules.js]',
    'shop/package.json': {},
    'shop/start-service.sh': '#!/bin/sh\n',
    'shop/restate-preflight.config.yaml': {
      plugins: ['house-rules'],
      checks: { ...others, 'acme/no-freeze': 'off' },
    },
  })
  const commit = `cp '${inject('tarball')}' .; npm pack ../rules; npm install --package-lock-only ./house-rules-1.0.0.tgz`
  expect(await shell(commit, { cwd: join(folder, 'shop'), env })).toMatchObject({ exitCode: 0 })
})
afterAll(() => resources.disposeAsync())

const serve = async (...services: Parameters<typeof serveServices>[0]) =>
  resources.use(await serveServices(services, cluster))

const cron = (onMaxAttempts: 'pause' | 'kill') =>
  serve(
    service({
      name: 'Cron',
      handlers: { tick: async () => 1 },
      options: { retryPolicy: { maxAttempts: 5, onMaxAttempts } },
    }),
  )

/** Runs the command with this configuration, and returns its exit code and its words. */
const run = async (config: object, ...args: readonly string[]): Promise<string> => {
  await write({ 'config.json': config })
  const way = args.includes('-s') ? [] : ['--admin-url', env['RESTATE_ADMIN_URL'] ?? '']
  const { exitCode, stdout, stderr } = await preflight(
    [...args, ...way, '--config', 'config.json', ...(args[0] === 'gate' ? ['--', 'true'] : [])],
    {
      cwd: folder,
      env: way.length > 0 ? env : {},
    },
  )
  return `exit ${exitCode}: ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
}

const nodes = () => ['-s', cluster.addresses.join()]
const withFreeze = (until: string) => ({
  $import: 'rules/base.yaml',
  checks: { ...others, 'acme/no-freeze': { options: { from: '2000-01-01', until } } },
})
const shared = withFreeze('2000-01-02')

/** A configuration with one check, which has these properties. */
const withCheck = async (properties: string): Promise<object> => {
  await write({
    'own.mjs': `import { defineCheck, defineFact, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('own', [defineCheck({ id: 'own/rule', should: 'it holds', severity: 'high', settleMs: 0, ${properties} })])`,
  })
  return { plugins: ['./own.mjs'] }
}

describe('a service that breaks a rule', () => {
  beforeAll(async () => void (await developer.register(await cron('pause'))))

  it('fails check and pre-deploy', async () => {
    expect(await run(shared, 'check')).toMatch(/^exit 1: .*Cron\/tick pauses after 5 attempts/)
    expect(await run(shared, 'gate', 'pre-deploy', ...nodes(), ...apartFromPace)).toMatch(
      /^exit 1: .*Cron\/tick pauses.*To deploy the fix, add `--skip \S*acme\/cron-never-pauses`/,
    )
  })

  it('does not keep its fix from being deployed', async () => {
    const enforced = { ...shared, enforceCustomChecks: true }
    const gate = ['gate', 'pre-deploy', ...nodes(), ...apartFromPace]
    expect(await run(enforced, ...gate)).toMatch(/^exit 0: .*ADVISORY Cron\/tick pauses/)
    expect(
      await run(
        { ...enforced, checks: { ...others, 'acme/cron-never-pauses': { required: true } } },
        ...gate,
      ),
    ).toMatch(/^exit 1: /)
    const fix = await cron('kill')
    expect(await run(enforced, 'can-i', 'register', fix.uri, '--accept', 'kill:Cron')).toMatch(/^exit 0: /)
    await developer.register(fix)
  })
})

it.each([
  ['GitHub', githubPipeline],
  ['GitLab', gitlabPipeline],
])('refuses a forbidden release in the pipeline for %s, and passes a good one', async (_, pipeline) => {
  const release = async (policy: 'pause' | 'kill') =>
    pipeline(join(folder, 'shop'), { ...env, SERVICE_URL: (await cron(policy)).uri })
  await developer.register(await cron('kill'))
  expect(await release('pause')).toEqual({
    exitCode: 5,
    log: expect.stringContaining('Cron/tick pauses after 5 attempts'),
  })
  const calling = setInterval(() => void developer.call('Cron/tick').catch(() => undefined), 100)
  onTestFinished(() => clearInterval(calling))
  const { exitCode, log } = await release('kill')
  expect(exitCode, log).toBe(0)
})

it('finds a plugin next to the command, in a repository without a package.json', async () => {
  await write({ 'go/restate-preflight.config.yaml': 'plugins: [house-rules]' })
  const command = `npx --yes --package '${inject('tarball')}' --package ../shop/house-rules-1.0.0.tgz restate-preflight checks list`
  expect(await shell(command, { cwd: join(folder, 'go'), env })).toEqual({
    exitCode: 0,
    log: expect.stringContaining('no-freeze'),
  })
})

it('answers "not now" during a freeze, unless it is accepted', async () => {
  const frozen = withFreeze('2999-01-01')
  for (const question of [
    ['register', (await cron('kill')).uri],
    ['remove', 'deployment', '--unused'],
    ['restart', 'n1', '--downtime', '2m', ...nodes()],
  ]) {
    expect(await run(frozen, 'can-i', ...question)).toMatch(
      /^exit 4: .*frozen until 2999-01-01 .*--accept check:acme\/no-freeze/,
    )
    expect(
      await run(frozen, 'can-i', ...question, '--accept', 'check:acme/no-freeze', '--wait', '1m'),
    ).toMatch(/^exit 0: .*Accepted: .*frozen/)
  }
  const plan = [
    'plan',
    'rolling-restart',
    '--downtime',
    '2m',
    '--wait',
    '1s',
    '--run',
    'false {id}',
    ...nodes(),
  ]
  expect(await run(frozen, ...plan)).toMatch(/^exit 4: .*frozen until/)
})

it('stops the gate and a release during a freeze, but not a rollback', async () => {
  const frozen = withFreeze('2999-01-01')
  expect(await run(frozen, 'gate', 'pre-deploy')).toMatch(/^exit 1: .*frozen until.*--skip acme\/no-freeze/)
  expect(await run(frozen, 'gate', 'pre-deploy', '--skip', 'acme/no-freeze')).toMatch(/^exit 0: /)
  const [earlier, later] = [await cron('kill'), await cron('kill')]
  const goBack = ['can-i', 'register', earlier.uri, '--force', '--accept', 'rollback']
  expect(await run(frozen, ...goBack)).toMatch(/^exit 4: .*frozen until/)
  await developer.register(earlier)
  // A release at a fixed address.
  expect(await run(frozen, ...goBack)).toMatch(/^exit 4: .*frozen until/)
  await developer.register(later)
  expect(await run(frozen, ...goBack)).toMatch(/^exit 0: /)
})

it('does not pass a gate because of a rule, if the cluster cannot be read', async () => {
  const config = await withCheck(
    `facts: { day: defineFact('own.day', () => 1) }, run({ facts }) { facts.day }`,
  )
  const enforced = { ...config, enforceCustomChecks: true }
  expect(await run(enforced, 'gate', 'pre-deploy')).toMatch(/^exit 0: /)
  await write({ 'wrong.token': 'key_wrong' })
  expect(await run(enforced, 'gate', 'pre-deploy', '--admin-token-file', 'wrong.token')).toMatch(/^exit 3: /)
})

it('gives the one reason why a rule did not run for a manifest', async () => {
  const config = await withCheck('facts: { deployments: facts.deployments }, run() {}')
  const answer = await run(config, 'can-i', 'register', '--manifest', (await cron('kill')).uri)
  expect(answer.match(/own\/rule [^.]*/g)).toEqual([
    'own/rule did not run: it reads deployments, and a manifest has no address',
  ])
})

it('needs its plugins to remove a deployment, unless custom checks are not enforced', async () => {
  const [config, question] = [{ plugins: ['not-installed'] }, ['can-i', 'remove', 'deployment', '--unused']]
  expect(await run(config, ...question)).toMatch(/^exit 2: .*RP1101/)
  expect(await run({ ...config, enforceCustomChecks: false }, ...question)).toMatch(
    /^exit 0: .*No custom check ran.*not-installed/,
  )
})

it('lets a collector query the Admin API of the run', async () => {
  const fill = async (context: ObjectContext) => context.set('blob', 'x'.repeat(300_000))
  expect(await run(shared, 'check', 'acme/state-is-small')).toMatch(/^exit 0: /)
  await developer.register(await serve(object({ name: 'Hoard', handlers: { fill } })))
  await vi.waitFor(() => developer.call('Hoard/a/fill'), eventually)
  expect(await run(shared, 'check', 'acme/state-is-small')).toMatch(
    /^exit 1: .*Hoard has a state value of 300002 bytes/,
  )
  const wrong = await withCheck(
    `facts: { rows: defineFact('own.rows', ({ http }) => http.sql('SELECT nope FROM state')) }, run({ facts }) { facts.rows }`,
  )
  expect(await run(wrong, 'check', 'own', ...nodes())).toMatch(/^exit 3: .*No field named nope/)
})

it('compares a fact with the last run that read it', async () => {
  const config = await withCheck(`
    facts: { count: defineFact('own.count', async ({ http }) => (await http.json('/deployments')).deployments.length) },
    run({ facts, previous, report }) { if (facts.count > previous('count')) report('It grew by ' + (facts.count - previous('count'))) }`)
  const check = (what: string) => run(config, 'check', what, '-v', '--record', '--history', 'history.db')
  expect(await check('own')).toMatch(/^exit 0: /)
  await developer.register(await cron('kill'))
  for (const other of ['provisioning', 'services']) expect(await check(other)).not.toContain('grew by')
  expect(await check('own')).toMatch(/^exit 1: .*grew by 1/)
})

it('explains why a comparison has no result in the first recorded run', async () => {
  const config = await withCheck(`phase: 'compared', facts: { services: facts.services }, run() {}`)
  const check = (...flags: readonly string[]) => run(config, 'check', ...nodes(), ...flags)
  const record = ['--record', '--history', 'first.db']
  expect(await check(...record)).toMatch(/^exit 0: .*the history has no earlier run of this cluster/)
  expect(await check(...record)).toContain('own A 1 passed')
})

it('shows a rule every setting of the Admin API, before and after a registration', async () => {
  const optionsFrom = (n: number) => ({
    enableLazyState: true,
    idempotencyRetention: n * 3_600_000,
    journalRetention: n * 60_000,
    inactivityTimeout: n * 11_000,
    abortTimeout: n * 13_000,
    retryPolicy: {
      initialInterval: n * 700,
      maxInterval: n * 45_000,
      exponentiationFactor: n + 0.5,
      maxAttempts: n,
      onMaxAttempts: 'kill' as const,
    },
  })
  const about = { description: 'text', metadata: { owner: 'shop' } }
  const put = handlers.object.exclusive({ ...about, ...optionsFrom(2) }, async (_: ObjectContext) => 1)
  const endpoint = await serve(
    object({ name: 'Full', ...about, handlers: { put }, options: optionsFrom(3) }),
    service({ name: 'Plain', handlers: { put: async () => 1 } }),
  )
  const config =
    await withCheck(`facts: { step: facts.step, services: facts.services }, run({ facts, report }) {
    const seen = facts.services.filter(({ name }) => /Full|Plain/.test(name)).map((one) => ({ ...one, deployment: '' }))
    report('seen=' + btoa(JSON.stringify(seen))) }`)
  const seenBy = async (...question: readonly string[]) =>
    JSON.parse(
      atob(/seen=(\S+)/.exec(await run(config, 'can-i', ...question, '-o', 'json'))?.[1] ?? ''),
    ) as readonly object[]
  const before = [
    await seenBy('register', endpoint.uri),
    await seenBy('register', '--manifest', endpoint.uri),
  ]
  await developer.register(endpoint)
  const after = await seenBy('remove', 'deployment', '--unused')
  expect(before).toEqual([after, after])
  expect(after[0]).toMatchObject(asAuthorsRead(await developer.admin('GET', '/services/Full')) as object)
})

const renamed: Readonly<Record<string, string>> = {
  public: 'isPublic',
  state_preload_policy: 'preloadedKeys',
}

/** The fields of the Admin API with the names of the model, except those that are not settings. */
const asAuthorsRead = (raw: unknown): unknown => {
  if (Array.isArray(raw)) return raw.map(asAuthorsRead)
  if (typeof raw !== 'object' || raw === null) return raw === 'Kill' ? 'kill' : raw
  if ('Partial' in raw) return raw.Partial
  return Object.fromEntries(
    Object.entries(raw)
      .filter(([name]) => !/^(?:ty$|deployment_id$|info$|input_|output_)/.test(name))
      .map(([name, value]) => [
        renamed[name] ?? name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase()),
        asAuthorsRead(value),
      ]),
  )
}
