/** Custom checks that read settings beyond the list of `facts.settings`. */
import { readFileSync, writeFileSync } from 'node:fs'
import {
  type Check,
  defineCheck,
  defineFact,
  definePlugin,
  facts,
  nodeSetting,
} from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { configFile, enterWorkspace, readReport, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)
afterEach(() => void vi.unstubAllGlobals())

const configure = async (check: Check) => {
  const cluster = await startCluster({ nodes: 3 })
  vi.stubGlobal('acme', definePlugin('acme', [check]))
  writeFileSync('acme.mjs', 'export default acme')
  writeJson(configFile, { plugins: ['./acme.mjs'], clusters: { shop: { addresses: cluster.addresses } } })
  return cluster
}

const rule = { id: 'acme/rule', should: 'it holds', severity: 'high', per: 'node', settleMs: 0 } as const

const showing = (...declaration: Parameters<typeof nodeSetting>): Check =>
  defineCheck({
    ...rule,
    facts: { value: nodeSetting(...declaration) },
    run: ({ facts: { value }, report }) => report(`It is ${value}`),
  })

it.for<[Parameters<typeof nodeSetting>, number, string]>([
  [['log-server.rocksdb-disable-wal-fsync'], 1, 'It is false'],
  [['gossip-tick-interval'], 1, 'It is 100ms'],
  [['tracing-endpoint'], 1, 'It is null'],
  [['max-journal-retention', { mayBeOmitted: true }], 1, 'It is null'],
  [['max-journal-retention'], 3, 'does not report the setting max-journal-retention'],
  [['rocksdb-disable-wal-fsync'], 3, 'did you mean log-server.rocksdb-disable-wal-fsync?'],
  [['default-retry-policy', { mayBeOmitted: true }], 3, 'such as default-retry-policy.max-attempts'],
  [['worker.invoker.request-identity-private-key-pem-file'], 3, 'and whether it is set'],
])('a check of the setting %j exits with %i', async ([declaration, exitCode, text]) => {
  await configure(showing(...declaration))
  const result = await run('check acme')
  expect(result.stdout.replaceAll(/\s+/g, ' ')).toContain(text)
  expect(result.exitCode).toBe(exitCode)
})

const unlisted = 'log-server.rocksdb-disable-wal-fsync'
const peek = defineFact(
  'acme.peek',
  async ({ look }) =>
    Reflect.get(Reflect.get(look('settings', 'N1'), 'value') as object, unlisted) === 'true',
  { facts: { settings: facts.settings } },
)

it.for<[string, Check['facts'], Check['run']]>([
  [
    'a property',
    { settings: facts.settings },
    ({ facts }) => void Reflect.get(facts['settings'] as object, unlisted),
  ],
  ['in', { settings: facts.settings }, ({ read }) => void (unlisted in (read('settings', 'N1') as object))],
  ['a collector', { peek }, ({ facts }) => void facts['peek']],
])('does not pass a check that reads an undeclared setting through %s', async ([, used, read]) => {
  await configure({ ...showing('unused'), facts: used, run: read })
  const { gate, checks } = await readReport('check acme')
  expect(checks.find(({ id }) => id === rule.id)?.reason).toContain(`nodeSetting('${unlisted}')`)
  expect(gate.exitCode).toBe(3)
})

it('refuses settings in the test kit that a run never has', () => {
  expect(() => clusterBuilder().set(facts.settings, { [unlisted]: 'true' } as object, 'N1')).toThrow(
    'nodeSetting',
  )
  expect(() => clusterBuilder().set(nodeSetting(unlisted), true as unknown as string)).toThrow(
    'must be a text',
  )
})

it('reads them with the others, stores only the declared ones, and leaves these out of a capture', async () => {
  await configure(showing('default-retry-policy.on-max-attempts'))
  const listed = await readReport('check consistency/settings-agree')
  const both = await readReport('check consistency/settings-agree acme --save-snapshot saved.json')
  expect(both.run.rpcs).toBe(listed.run.rpcs)
  expect(readFileSync('saved.json', 'utf8')).not.toContain('default-journal-retention')
  expect((await run('explain facts.value --from saved.json')).stdout).toContain('"N2": "pause"')
  await run('capture -o capture.json')
  expect(readFileSync('capture.json', 'utf8')).not.toContain('"pause"')
  expect(await run('check acme --from capture.json')).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('RP1220'),
  })
})

it('explains which settings a cluster has, and which node could not be read', async () => {
  const cluster = await configure(showing('unused'))
  const { stdout } = await run('explain settings')
  expect(stdout.split('\n')).toEqual(
    expect.arrayContaining([
      `${unlisted} = false`,
      'tracing-endpoint = (not set)',
      'worker.invoker.request-identity-private-key-pem-file = (hidden by Restate, set or not)',
    ]),
  )
  await cluster.kill('n2')
  await cluster.advance(30_000)
  expect((await run('explain settings')).stderr).toContain('n2')
  expect(await run('explain settings -s http://127.0.0.1:9')).toMatchObject({ exitCode: 3, stdout: '' })
})
