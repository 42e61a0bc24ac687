import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import {
  type Check,
  defineCheck,
  defineFact,
  definePlugin,
  type FactDefinition,
  facts,
} from '@restate-preflight/core'
import { clusterBuilder, failingCalls } from '@restate-preflight/testkit'
import { vi } from 'vitest'
import { type Cases, type LevelCase, listCreated } from './level-cases.ts'
import { readReport, run, startCluster, writeJson } from './workspace.ts'

const failing = 'health/node-alive --from node-killed.json'

const exitCode =
  (line: string) =>
  async (args: string): Promise<number> =>
    (await run(`check ${args} ${line}`)).exitCode

const listRun = async (args: string): Promise<readonly string[]> =>
  (await readReport(`check --from healthy.json ${args}`)).checks
    .filter(({ outcome }) => outcome !== 'skipped')
    .map(({ id }) => id)

const withProfiles = (general: object, specific: object): Pick<LevelCase, 'config' | 'specific'> => ({
  config: { profiles: { default: general, child: { extends: 'default', ...specific } } },
  specific: 'child',
})

/** Writes a plugin with this check, and returns its path. */
const writePlugin = (name: string, check: Check): string => {
  vi.stubGlobal(name, definePlugin(name, [check]))
  writeFileSync(`${name}.mjs`, `export default ${name}`)
  return `./${name}.mjs`
}

const readSummary = async (line: string): Promise<unknown> =>
  JSON.parse((await readReport(line)).findings.find(({ check }) => check === 'acme/echo')?.summary ?? 'null')

const echo = { id: 'acme/echo', should: 'it shows its input' } as const
const [alive, quorum] = ['health/node-alive', 'health/metadata-quorum']

export const judgementCases: Cases = {
  profile: () => {
    vi.stubEnv('RESTATE_PREFLIGHT_PROFILE', 'lax')
    return {
      config: { profiles: { lax: { failOn: 'never' } } },
      specific: 'default',
      printed: ['lax', 'default'],
      observe: exitCode(failing),
      observed: [0, 1],
    }
  },
  select: () => ({
    ...withProfiles({ select: [alive] }, { select: [quorum] }),
    printed: [[alive], [quorum]],
    observe: listRun,
    observed: [[alive], [quorum]],
  }),
  skip: () => ({
    ...withProfiles({ select: [alive, quorum], skip: [alive] }, { skip: [quorum] }),
    printed: [[alive], [quorum]],
    observe: listRun,
    observed: [[quorum], [alive]],
  }),
  services: () => {
    vi.stubEnv('RESTATE_PREFLIGHT_PROFILE', 'pre-deploy')
    vi.stubEnv('RESTATE_PREFLIGHT_SERVICE', 'Cart,Shop')
    const check = defineCheck({
      ...echo,
      severity: 'high',
      facts: {},
      run: ({ report }) => report('No owner', { service: 'Legacy' }),
    })
    return {
      config: { plugins: [writePlugin('acme', check)] },
      specific: '--service Legacy',
      printed: [['Cart', 'Shop'], ['Legacy']],
      observe: exitCode('acme --from healthy.json'),
      observed: [0, 1],
    }
  },
  advisory: () => ({
    ...withProfiles({ select: [alive], advisory: [alive] }, { advisory: [] }),
    printed: [[alive], []],
    observe: exitCode('--from node-killed.json'),
    observed: [0, 1],
  }),
  costly: () => ({
    ...withProfiles({ costly: true }, { costly: false }),
    printed: [true, false],
    observe: async (args) =>
      (await readReport(`check --from healthy.json ${args}`)).checks.some(
        ({ id }) => id === 'health/storage-not-stalled',
      ),
    observed: [true, false],
  }),
  policy: () => ({
    ...withProfiles(
      { failOn: 'never', policy: { maxFindings: { high: 0 }, requiredChecks: [alive] } },
      { policy: { maxFindings: { low: 9 }, minCoverage: 0.1 } },
    ),
    printed: [
      { maxFindings: { high: 0 }, requiredChecks: [alive] },
      { maxFindings: { high: 0, low: 9 }, requiredChecks: [alive], minCoverage: 0.1 },
    ],
    observe: async (args) => {
      const { gate } = await readReport(`check ${args} ${failing}`)
      const names = gate.rules.map(({ name }) => name).filter((name) => /^(?:max|min|required)-/.test(name))
      return [gate.exitCode, ...names.toSorted()]
    },
    observed: [
      [1, 'max-findings-high', 'required-checks'],
      [1, 'max-findings-high', 'max-findings-low', 'min-coverage', 'required-checks'],
    ],
  }),
  failOn: () => ({
    config: { failOn: 'critical', profiles: { child: { failOn: 'high' } } },
    specific: 'child',
    printed: ['critical', 'high'],
    observe: exitCode(failing),
    observed: [0, 1],
  }),
  failOnUnknown: () => {
    writeJson('gap.json', clusterBuilder().lose(facts.partitionTable).build())
    return {
      config: { failOnUnknown: 'never', profiles: { child: { failOnUnknown: 'any' } } },
      specific: 'child',
      printed: ['never', 'any'],
      observe: exitCode('consistency --from gap.json'),
      observed: [0, 3],
    }
  },
  confirm: () => {
    vi.stubEnv('RESTATE_PREFLIGHT_CONFIRM', undefined)
    return {
      config: { confirm: 'off', profiles: { child: { confirm: 'all' } } },
      specific: 'child',
      printed: ['off', 'all'],
      observe: async (args) => (await readReport(`check ${args} ${failing}`)).findings[0]?.confirmation,
      observed: ['unconfirmed', 'confirmed'],
    }
  },
  waivers: () => {
    const waiver = {
      id: 'disk',
      check: alive,
      reason: 'a new disk',
      expires: new Date(Date.now() + 3_600_000),
    }
    writeJson('disk.json', { version: 1, waivers: [waiver] })
    writeJson('none.json', { version: 1, waivers: [] })
    return {
      config: { waivers: 'disk.json' },
      specific: { waivers: 'none.json' },
      printed: [resolve('disk.json'), resolve('none.json')],
      observe: exitCode(failing),
      observed: [0, 1],
    }
  },
  output: () => ({
    config: { output: ['junit=a.out'] },
    specific: { output: ['sarif=b.out'] },
    printed: [['junit=a.out'], ['junit=a.out', 'sarif=b.out']],
    observe: (args) => listCreated(`check ${args} ${failing}`, '*.out'),
    observed: [['a.out'], ['a.out', 'b.out']],
  }),
  plugins: () => {
    const [a = '', b = ''] = ['one', 'two'].map((name) =>
      writePlugin(
        name,
        defineCheck({
          ...echo,
          id: `${name}/echo`,
          facts: { nodes: facts.nodesConfiguration },
          run: () => {},
        }),
      ),
    )
    return {
      config: { builtinPlugins: false, plugins: [a] },
      specific: { plugins: [b] },
      printed: [[a], [a, b]],
      observe: listRun,
      observed: [['one/echo'], ['one/echo', 'two/echo']],
    }
  },
  checks: () => {
    const check = defineCheck({
      ...echo,
      facts: { nodes: facts.nodesConfiguration },
      options: { '~standard': { version: 1, vendor: 'acme', validate: (value: unknown) => ({ value }) } },
      run: ({ options, report }) => report(JSON.stringify(options)),
    })
    const [general, both] = [
      { team: 'a', limits: { Cart: 1 } },
      { team: 'a', limits: { Cart: 1, Mail: 2 } },
    ]
    const own = { 'acme/echo': { options: { limits: { Mail: 2 } } } }
    return {
      config: {
        plugins: [writePlugin('acme', check)],
        checks: { 'acme/echo': { severity: 'low', options: general } },
        clusters: { shop: { addresses: ['n1'] }, staging: { addresses: ['n2'], checks: own } },
      },
      specific: '--cluster staging',
      printed: [
        { 'acme/echo': { enabled: true, severity: 'low', options: general } },
        { 'acme/echo': { enabled: true, severity: 'low', options: both } },
      ],
      observe: (args) => readSummary(`check acme --from healthy.json ${args}`),
      observed: [general, both],
    }
  },
  collectors: async () => {
    const fact = defineFact('acme.input', async ({ options }) => options, { options: { a: 0, b: 0 } })
    const check = defineCheck({
      ...echo,
      facts: { fact },
      run: ({ facts: read, report }) => report(JSON.stringify(read.fact)),
    })
    const { addresses } = await startCluster({ nodes: 1 })
    return {
      config: { plugins: [writePlugin('acme', check)], collectors: { 'acme.input': { options: { a: 1 } } } },
      specific: { collectors: { 'acme.input': { options: { b: 2 } } } },
      printed: [{ 'acme.input': { options: { a: 1 } } }, { 'acme.input': { options: { a: 1, b: 2 } } }],
      observe: (args) => readSummary(`check acme -s ${addresses[0]} ${args}`),
      observed: [
        { a: 1, b: 0 },
        { a: 1, b: 2 },
      ],
    }
  },
  outageLimits: () => {
    const general = { service: 'Cart', handler: null, calls: 5 }
    const limits = [[general], [{ ...general, seconds: 60 }]] as const
    return {
      config: { plugins: [echoFact(facts.outageLimits)], outages: { Cart: { calls: 5 } } },
      specific: { outages: { Cart: { after: '1m' } } },
      printed: limits,
      observe: (args) => readSummary(`check acme --from healthy.json ${args}`),
      observed: limits,
    }
  },
  callErrors: () => {
    const calls = [failingCalls({ reason: 'no card of Jo', count: 20, oldestSeconds: 600 })]
    writeJson('failing.json', clusterBuilder().set(facts.failingCalls, calls).build())
    return {
      config: { plugins: [echoFact(facts.failingCalls)], callErrors: 'text' },
      specific: { callErrors: 'code' },
      printed: ['text', 'code'],
      observe: async (args) => (await run(`check acme --from failing.json ${args}`)).stdout.includes('Jo'),
      observed: [true, false],
    }
  },
  etcdMaxRequestBytes: () => ({
    config: {
      plugins: [echoFact(facts.etcdLimit)],
      etcdMaxRequestBytes: 1_000,
      clusters: { shop: { addresses: ['n1'] }, staging: { addresses: ['n2'], etcdMaxRequestBytes: 2_000 } },
    },
    specific: '--cluster staging',
    printed: [1_000, 2_000],
    observe: (args) => readSummary(`check acme --from healthy.json ${args}`),
    observed: [1_000, 2_000],
  }),
}

const echoFact = (fact: FactDefinition<unknown, 'cluster'>): string =>
  writePlugin(
    'acme',
    defineCheck({
      ...echo,
      facts: { fact },
      run: ({ facts: read, report }) => report(JSON.stringify(read.fact)),
    }),
  )
