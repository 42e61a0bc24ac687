// @module-tag one-node
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import {
  developerAt,
  serveServices,
  startCluster,
  startPostgres,
  whyNoPostgres,
} from '@restate-preflight/local-cluster'
import { startRelay, skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { deployment, invocations, openCalls, service } from '@restate-preflight/testkit'
import { simulate } from '@restate-preflight/testkit/simulation'
import { object } from '@restatedev/restate-sdk'
import { describe, expect, it, vi } from 'vitest'
import { parse } from 'yaml'
import { chartFolder, noHelm, render } from '../../src/chart.ts'
import { eventually } from '../../src/eventually.ts'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { apartFromPace, binary, preflight, problems, type Report } from '../../src/preflight.ts'
import { stopClockAt } from '../../src/recordings.ts'
import { lostFields, release } from './release.ts'

const files = release('c7e92b09')
const { path } = files
const variables = { ALERTS_TOKEN: 'a', HEARTBEAT_ID: 'b', INGRESS_TOKEN: 'c', KUBECONFIG: '/dev/null' }
const env = { ...variables, SLACK_URL: 'http://127.0.0.1:1' }
const config = ['--config', path('restate-preflight.config.yaml')]
files.write('cloud.token', 'd')

const json = async <T>(...args: readonly string[]): Promise<T> => {
  const { stdout, stderr } = await preflight([...args, '-o', 'json'], { env })
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout) as T
}

describe.each(['healthy', 'node-down', 'calls-paused', 'admin-only'])('the state %s', (state) => {
  const then = files.json<Report>(`report-${state}.json`)

  it.each(['snapshot', 'capture'])('has the findings of its time in a %s', async (kind) => {
    // The capture is from another run than the report, in which reads took another time.
    const skipped = kind === 'capture' ? apartFromPace : []
    const now = await json<Report>('check', 'audit', '--from', path(`${kind}-${state}.json.gz`), ...skipped)
    const states = ({ cluster }: Report) => cluster.nodes.map(({ id, state }) => `${id} ${state}`).toSorted()
    expect(now.verdict).toBe(then.verdict)
    expect(states(now)).toEqual(states(then))
    // A capture has tokens in place of host names.
    const found = (report: Report) => problems(report).map((text) => text.replace(/\/\/[^:]+/u, ''))
    const expected = found(then).filter((text) => !skipped.some((id) => text.startsWith(id)))
    expect(found(now)).toEqual(expect.arrayContaining(expected))
    if (kind === 'snapshot') expect(lostFields(then, now)).toEqual([])
  })

  it('keeps every value of its report', async () => {
    const gate = ['gate', 'audit', '--report', path(`report-${state}.json.gz`), '--explain']
    const { passed, exitCode } = then.gate
    // The gate adds its own rules.
    const { stdout } = await preflight([...gate, '-o', 'json'], { env: { ...env, ...stopClockAt(then) } })
    expect(JSON.parse(stdout)).toMatchObject({ ...then, gate: { passed, exitCode } })
    // Today, it is too old to pass, and an inconclusive report has no grade.
    const { verdict: _verdict, gate: _gate, grade: _grade, ...seen } = then
    expect(await json(...gate)).toMatchObject({ ...seen, gate: { passed: false } })
  })
})

describe('the configuration', () => {
  it('is valid', async () => {
    expect(await preflight(['config', 'validate', ...config], { env })).toMatchObject({ exitCode: 0 })
  })

  it('loads its plugin, profile and waivers', async () => {
    const paused = await json<Report>('check', ...config, '--from', path('snapshot-calls-paused.json'))
    expect(paused.findings.filter(({ check }) => check.startsWith('acme/')).map(({ summary }) => summary))
      .toMatchInlineSnapshot(`
        [
          "The virtual-object Cart is public in revision 2, with 5 handlers",
          "Cart/pay is paused with 3 queued: payment backend refuses",
          "Calls: 7 open, 1 failing, 0 without a slot, 0 deadlocked",
          "Restate 1.8.1 has 2 deployments and 0 subscriptions",
        ]
      `)
    const strict = await json<Report>('check', 'strict', ...config, '--from', path('snapshot-node-down.json'))
    expect([...paused.findings, ...strict.findings]).toEqual(
      expect.arrayContaining(
        [
          { id: 'calls-succeed-cluster-Cart', reason: 'the payment provider is down', ticket: 'OPS-8' },
          { id: 'node-alive-N3', reason: 'new disk is ordered', ticket: 'OPS-7' },
        ].map((waiver) =>
          expect.objectContaining({ waiver: expect.objectContaining({ ...waiver, owner: 'ops' }) }),
        ),
      ),
    )
    expect(strict.gate).toMatchObject({
      rules: expect.arrayContaining([expect.objectContaining({ name: 'fail-on', limit: 'medium' })]),
    })
  })
})

describe('can-i gives the same answer with the same fields', () => {
  const expectAnswer = async (name: string, args: readonly string[]) => {
    const then = files.json<Record<string, unknown>>(`can-i-${name}.json`)
    const { step, answer, rule, exitCode } = then
    const now = await json('can-i', ...args)
    expect(now, JSON.stringify(now)).toMatchObject({ step, answer, rule, exitCode })
    expect(lostFields(then, now)).toEqual([])
  }

  it.each([
    ['stop-yes', ['N2']],
    ['stop-no', ['N2', 'N3']],
  ])('for %s', (name, nodes) =>
    expectAnswer(name, ['stop', ...nodes, '--from', path('snapshot-healthy.json')]),
  )

  it('for register-yes and register-no', async () => {
    await using cluster = await startCluster({ driver: 'processes', nodes: 1 })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const node = cluster.node('n1')
    const register = ['register', '--manifest', path('manifest.json'), '--admin-url', node.adminUrl]
    await expectAnswer('register-yes', register)
    const handlers = { expire: async () => undefined }
    await using endpoint = await serveServices([object({ name: 'Cart', handlers })])
    const developer = developerAt(node)
    await developer.register(endpoint)
    // The ingress learns of a new service a moment later.
    await vi.waitFor(() => developer.send('Cart/alice/expire', { delay: '6d' }), eventually)
    await expectAnswer('register-no', register)
  })

  it('for remove-not-now', async () => {
    const services = {
      deployments: [deployment({ id: 'dp_0', address: 'http://old:9080/' }), deployment()],
      services: [service()],
      invocations: invocations([openCalls({ deployment: 'dp_0' })]),
    }
    await using cluster = await simulate({ nodes: 1, services })
    await expectAnswer('remove-not-now', [
      'remove',
      'deployment',
      'dp_0',
      '--admin-url',
      cluster.adminUrl ?? '',
    ])
  })
})

describe('the history', () => {
  const noNetwork = skippedFor(whyNoOwnNetwork())
  const tables = [
    'cluster',
    'run',
    'period',
    'hour',
    'latest',
    'watched_run',
    'alert_state',
    'alert',
    'outbox',
  ]
  const rowsIn = (file: string) => {
    using database = new DatabaseSync(file)
    return tables.map((table) => Number(database.prepare(`select count(*) n from ${table}`).get()?.['n']))
  }

  /** A copy reads every stored value, and warns about those that it cannot read. */
  const expectCopy = async (history: string, name: string, rows: readonly number[]) => {
    const copied = await preflight(['history', 'copy', history, path(name)])
    expect(copied).toMatchObject({ exitCode: 0, stderr: '' })
    expect(rowsIn(path(name))).toEqual(rows)
    const { events } = await json<{ events: unknown }>(
      ...['history', '--cluster', 'shop', '--last', '36500d', '--history', history, ...config],
    )
    expect(events).toContainEqual(expect.objectContaining({ node: 'N3', value: 'unreachable' }))
  }

  /** `serve` sends the alert that was not accepted, and new ones with the fields of their time. */
  const expectResumed = async (history: string, pending: string) => {
    const quick = files.write(
      'quick.yaml',
      files.text('restate-preflight.config.yaml').replaceAll(/\b[12]0s/gu, '1s'),
    )
    const { stdout } = await runInOwnNetwork(new URL('./resume-serve.ts', import.meta.url), [
      ...['env', ...Object.entries(variables).map((pair) => pair.join('='))],
      ...[binary(), 'serve', '--config', quick, '--history', history],
    ])
    const received = JSON.parse(stdout) as Record<string, readonly { alerts: readonly unknown[] }[]>
    const first = (name: string) => received[name]?.[0]
    expect(first('/alerts')?.alerts[0]).toMatchObject({ id: pending, answer: 'shop needs attention' })
    const today = { json: first('/alerts'), slack: first('/slack'), alertmanager: first('/alertmanager') }
    expect(lostFields(files.json('alert-messages.json'), today)).toEqual([])
  }

  it('in SQLite is read completely, and not changed', async () => {
    const bytes = readFileSync(path('history.db'))
    await expectCopy(path('history.db'), 'of-sqlite.db', [2, 23, 56, 2, 2, 3, 2, 3, 1])
    expect(readFileSync(path('history.db')).equals(bytes)).toBe(true)
  })

  // Skipped only without a network namespace, which is printed.
  it.skipIf(noNetwork)('in SQLite is continued by serve', () =>
    expectResumed(release('c7e92b09').path('history.db'), '7ae9a694093442cf-1'),
  )

  // Skipped only without PostgreSQL, which is printed.
  it.skipIf(whyNoPostgres())(
    'in PostgreSQL is read completely without permission to write, and continued by serve',
    async ({ skip }) => {
      await using postgres = await startPostgres()
      const url = await postgres.createDatabase()
      await postgres.query(url, `\\include '${path('history.postgres.sql')}'`)
      const { username, password, pathname } = new URL(url)
      const readOnly = (value: string) =>
        postgres.query(
          url,
          `begin read write; alter database "${pathname.slice(1)}" set default_transaction_read_only = ${value}; commit`,
        )
      await readOnly('on')
      await expectCopy(url, 'of-postgres.db', [2, 26, 60, 2, 2, 3, 2, 3, 1])
      await readOnly('off')
      if (noNetwork !== undefined) return skip(noNetwork)
      // A socket in the file system is reachable from every network.
      await using _socket = await startRelay(url, { from: { path: path('.s.PGSQL.5432') } })
      await expectResumed(
        `postgres://${username}:${password}@localhost${pathname}?host=${path('')}`,
        '1e36d9c4e8bb337e-1',
      )
    },
  )
})

describe('the chart', () => {
  interface Schema {
    readonly properties?: Readonly<Record<string, Schema>>
    readonly enum?: readonly string[]
  }
  const valuesIn = ({ properties = {}, enum: words = [] }: Schema, at = ''): readonly string[] => [
    at,
    ...words.map((word) => `${at}=${word}`),
    ...Object.entries(properties).flatMap(([name, part]) => valuesIn(part, `${at}.${name}`)),
  ]

  it('still has every value', () => {
    const today = valuesIn(
      JSON.parse(readFileSync(join(chartFolder, 'values.schema.json'), 'utf8')) as Schema,
    )
    expect(valuesIn(files.json('chart-values.schema.json')).filter((one) => !today.includes(one))).toEqual([])
  })

  // Skipped only without Helm, which is printed.
  it.skipIf(noHelm)('renders the values of its time, and follows them', async () => {
    const values = parse(files.text('chart-values.yaml')) as Readonly<Record<string, object>>
    const objects = await render({
      ...values,
      image: { ...values['image'], repository: 'registry.example/restate-preflight' },
      guard: { ...values['guard'], replicas: 3, failurePolicy: 'Fail' },
      waivers: files.text('waivers.yaml'),
      serviceMonitor: { ...values['serviceMonitor'], enabled: true },
    })
    const ofKind = (kind: string) => objects.filter((object) => object.kind === kind)
    expect(ofKind('Deployment')).toMatchObject([{ spec: { replicas: 3 } }, { spec: { replicas: 1 } }])
    expect(JSON.stringify(ofKind('ValidatingWebhookConfiguration'))).toContain('"failurePolicy":"Fail"')
    expect(JSON.stringify(ofKind('ConfigMap'))).toContain('new disk is ordered')
    expect(ofKind('PersistentVolumeClaim')).toMatchObject([
      { spec: { resources: { requests: { storage: '1Gi' } } } },
    ])
    expect(ofKind('ServiceMonitor')).not.toEqual([])
  })
})
