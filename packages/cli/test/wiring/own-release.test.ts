/** Which findings of custom checks stop a gate, and the ways past them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { type Check, defineCheck, defineFact, definePlugin, facts } from '@restate-preflight/core'
import { ruleTable } from '@restate-preflight/engine/parts'
import { deployment, service } from '@restate-preflight/testkit'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import {
  configFile,
  enterWorkspace,
  exitCodes,
  listen,
  readReport,
  run,
  startCluster,
  writeJson,
} from './workspace.ts'

beforeEach(enterWorkspace)
afterEach(() => void vi.unstubAllGlobals())

const configure = async (check: Check, config: object = {}) => {
  const services = {
    deployments: [deployment({ services: ['Cart', 'Legacy'] })],
    services: [service(), service({ name: 'Legacy' })],
  }
  const cluster = await startCluster({ nodes: 1, services })
  vi.stubGlobal('acme', definePlugin('acme', [check]))
  writeFileSync('acme.mjs', 'export default acme')
  writeJson(configFile, {
    plugins: ['./acme.mjs'],
    clusters: { staging: { addresses: cluster.addresses } },
    ...config,
  })
  return cluster
}

const rule = { id: 'acme/rule', should: 'it holds', severity: 'high', settleMs: 0 } as const
const ownerless = defineCheck({
  ...rule,
  facts: { services: facts.services },
  run: ({ report }) => report('Legacy has no owner', { service: 'Legacy' }),
})
const unnamed = defineCheck({
  ...rule,
  facts: { services: facts.services },
  run: ({ report }) => report('It is broken'),
})
const guard = defineCheck({
  ...rule,
  facts: { services: facts.services },
  messages: { bad: { summary: 'It is bad' }, ban: { summary: 'Do not restart', keepNodesRunning: true } },
  run: ({ report }) => report('bad', {}, { service: 'Legacy' }),
})
const required = { checks: { [rule.id]: { required: true } } }
const waiveRule = `waiver add ${rule.id} --for 1d --reason known`

const readScreen = async (line: string): Promise<string> => {
  const { stdout, stderr, exitCode } = await run(line)
  return `${stdout} ${stderr} [${exitCode}]`.replaceAll(/\s+/g, ' ')
}

/** Runs the first `waiver add` that the gate prints. */
const followWaiver = async (line: string): Promise<void> => {
  const [, command = ''] =
    /restate-preflight (waiver add .*)/.exec((await run(line)).stderr.replaceAll(/\\\n/g, '')) ?? []
  expect(await run(command.replace('<REASON>', 'known').replaceAll("'", '"'))).toMatchObject({ exitCode: 0 })
}

const manual = readFileSync(new URL('../../../../docs/reference/custom-checks.md', import.meta.url), 'utf8')
const documented = Array.from(manual.matchAll(/^\| (\d) +\| `(\S+)` +\|.*\| (.*?) +\|$/gm), (row) =>
  row.slice(1),
)

it('has the rows of the manual', () => {
  expect(documented.map(([, name]) => name)).toEqual(Object.keys(ruleTable))
})

it.for<[string, Check, string, object?]>([
  ['off', ownerless, 'pre-deploy --skip acme'],
  ['off', ownerless, 'pre-deploy', { enforceCustomChecks: false }],
  ['step', { ...ownerless, facts: { step: facts.step } }, 'pre-deploy --service Cart'],
  ['waived', ownerless, 'pre-deploy'],
  ['advisory', unnamed, 'pre-deploy', { profiles: { 'pre-deploy': { advisory: ['acme'] } }, ...required }],
  ['other-service', ownerless, 'pre-deploy --service Cart'],
  ['other-service', ownerless, 'pre-deploy --service Cart', required],
  ['other-service', { ...ownerless, facts: {} }, 'pre-deploy --service Cart'],
  ['required', ownerless, 'maintenance', required],
  ['required', ownerless, 'maintenance acme/rule'],
  ['required', ownerless, 'pre-deploy', { enforceCustomChecks: true, ...required }],
  ['maintenance', unnamed, 'maintenance'],
  ['maintenance', { ...ownerless, facts: {} }, 'maintenance'],
  ['relaxed', ownerless, 'pre-deploy', { enforceCustomChecks: true }],
  ['relaxed', ownerless, 'pre-deploy', { checks: { [rule.id]: { required: false } } }],
  ['default', ownerless, 'pre-deploy'],
  ['default', { ...ownerless, required: false }, 'pre-deploy'],
  ['default', ownerless, 'pre-deploy --service Cart,Legacy'],
  ['default', ownerless, 'pre-deploy --service Cart --service new:Legacy'],
  ['default', unnamed, 'pre-deploy --service Cart'],
  ['default', guard, 'maintenance'],
  ['default', { ...unnamed, facts: {} }, 'maintenance'],
])('does what the row %s says (case %#)', async ([name, check, args, config]) => {
  await configure(check, config)
  if (name === 'waived') await run(waiveRule)
  const [number, , effect = ''] = documented.find((row) => row[1] === name) ?? []
  const { exitCode, stderr } = await run(`gate ${args} --explain`)
  expect(stderr).toContain(`acme/rule  row ${number} (${name})`)
  expect(exitCode).toBe(effect.startsWith('blocks') ? 1 : 0)
})

describe('--service', () => {
  it.for([
    ['cart', /Did you mean "Cart"\?.*\[2\]$/],
    ['Legcay', /Did you mean "Legacy"\?.*\[2\]$/],
    ['legacy-service', /Did you mean "Legacy"\?.*\[2\]$/],
    ['Legacy/run', /Did you mean "Legacy"\?.*\[2\]$/],
    ['"Cart Legacy"', /by commas.*\[2\]$/],
    ['*', /Invalid name.*\[2\]$/],
    ['$SERVICE', /Invalid name.*\[2\]$/],
    ['Cart;Legacy', /by commas.*\[2\]$/],
    ['new:', /Invalid name.*\[2\]$/],
    ['Carts', /--service new:Carts.*\[2\]$/],
    ['new:Carts', /Carts is not registered, so this is its first release.*\[0\]$/],
    ['CartV2', /first release.*\[0\]$/],
    ['Wishlist', /first release.*\[0\]$/],
  ] as const)('judges the name %s', async ([name, expected]) => {
    await configure(ownerless)
    expect(await readScreen(`gate pre-deploy --service ${name}`)).toMatch(expected)
  })

  it('does not weaken an audit as a variable', async () => {
    await configure(ownerless)
    vi.stubEnv('RESTATE_PREFLIGHT_SERVICE', 'Cart')
    expect(await exitCodes('check', 'pre-deploy', 'acme', 'audit acme')).toEqual([0, 1, 1])
  })

  it.for(['', '--service Cart', '--service Legacy'])(
    'decides again about a report that was saved with %j',
    async (flag) => {
      await configure(ownerless)
      const {
        run: { endedAt },
      } = await readReport(`check pre-deploy ${flag} -o json=report.json`)
      vi.spyOn(Date, 'now').mockReturnValue(Date.parse(endedAt))
      const endings = ['', '--service Cart', '--service Legacy', '--service cart']
      expect(await exitCodes('gate pre-deploy --report report.json', ...endings)).toEqual([1, 0, 1, 2])
    },
  )

  it('does not let the finding of another service hide one that counts', async () => {
    const follows = [{ check: rule.id, target: { kind: 'partition', id: '0' } }] as const
    await configure({
      ...ownerless,
      run: ({ report }) => {
        report('Legacy is broken', { service: 'Legacy', targets: [follows[0].target] })
        report('So is everything', { follows })
      },
    })
    expect(await exitCodes('gate pre-deploy', '--service Cart')).toEqual([1])
  })
})

describe('the way out', () => {
  it('is the flag, then a waiver for the finding, and --skip only for the fix', async () => {
    await configure(ownerless)
    expect(await readScreen('gate pre-deploy')).toMatch(
      /`--service <NAME>`.*waiver add .*#Legacy.*To deploy the fix, add `--skip/,
    )
    expect(await readScreen('gate pre-deploy --service Legacy')).not.toContain('<NAME>')
    await followWaiver('gate pre-deploy')
    expect(await exitCodes('gate', 'pre-deploy')).toEqual([0])
  })

  it('is only a waiver for a rule about nodes, also if the finding has its own severity', async () => {
    await configure({
      ...unnamed,
      facts: {},
      run: ({ report }) => report('It is broken', { severity: 'critical', magnitude: 3 }),
    })
    expect(await readScreen('gate maintenance')).not.toContain('--skip')
    await followWaiver('gate maintenance')
    expect(await exitCodes('gate', 'maintenance')).toEqual([0])
  })
})

describe('a rule whose catalog is down', () => {
  const configureCatalog = async (properties: Partial<Check> = {}, config: object = {}) => {
    const host = await listen(
      createServer((_, response) => response.writeHead(503, { 'retry-after': '50' }).end()),
    )
    const catalog = defineFact('acme.catalog', ({ http }) => http.json(`http://${host}/`))
    const check = defineCheck({ ...rule, facts: { catalog }, run: ({ facts }) => void facts.catalog })
    await configure({ ...check, ...properties }, config)
  }

  it.for<[Partial<Check>, object, number]>([
    [{}, {}, 3],
    [{ required: false }, {}, 0],
    [{}, { checks: { [rule.id]: { required: false } } }, 0],
    [{ required: false }, required, 3],
  ])('with %j and the configuration %j exits with %i', async ([properties, config, exitCode]) => {
    await configureCatalog(properties, config)
    expect(await exitCodes('gate', 'pre-deploy')).toEqual([exitCode])
  })

  it.for([{}, { profiles: { 'pre-deploy': { policy: { requiredChecks: [rule.id] } } } }])(
    'passes with the printed waiver, which is then active (%j)',
    async (config) => {
      await configureCatalog({}, config)
      await followWaiver('gate pre-deploy')
      expect(await readScreen('gate pre-deploy')).toMatch(/acme\/rule had no result\. The waiver .*\[0\]$/)
      expect((await readReport('check pre-deploy')).waivers?.entries).toMatchObject([{ state: 'expiring' }])
    },
  )

  it.for([
    ['high', 0],
    ['critical', 3],
  ] as const)('with the severity %s and a waiver for high exits with %i', async ([severity, exitCode]) => {
    await configureCatalog({}, { checks: { [rule.id]: severity } })
    await run(`${waiveRule} --severity high`)
    expect(await exitCodes('gate', 'pre-deploy')).toEqual([exitCode])
  })

  it.for<[string, Partial<Check>, string]>([
    ['can forbid restarts', { messages: guard.messages }, waiveRule],
    ['is only waived for milder findings', {}, `${waiveRule} --severity low`],
    [
      'is only waived for one finding',
      {},
      `waiver add ${rule.id}:reported:cluster=cluster#Cart --for 1d --reason known`,
    ],
  ])('is still needed if it %s', async ([, properties, line]) => {
    await configureCatalog(properties)
    expect(await exitCodes(line, '')).toEqual([0])
    expect(await exitCodes('gate', 'pre-deploy', 'pre-deploy --skip acme/rule')).toEqual([3, 0])
  })
})

it('keeps a waiver for a configured cluster that is created again, and says why another one has ended', async () => {
  const { addresses } = await configure(ownerless)
  const report = await readReport('check pre-deploy')
  writeJson('earlier.json', { ...report, cluster: { ...report.cluster, fingerprint: '7' } })
  await run('waiver add acme/rule --from earlier.json --for 30d --reason known')
  expect(await exitCodes('gate', 'pre-deploy')).toEqual([0])
  writeJson(configFile, { plugins: ['./acme.mjs'] })
  expect(await readScreen(`gate pre-deploy -s ${addresses.join()}`)).toMatch(
    /Waiver \S+ does not apply: it is for the cluster staging with the fingerprint 7, but this one has \d+\..*\[1\]$/,
  )
  expect(await readScreen('waiver list')).toContain('while the cluster has the fingerprint 7')
})
