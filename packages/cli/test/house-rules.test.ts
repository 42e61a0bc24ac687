import { resolveSettings, type SettingFlags } from '@restate-preflight/config'
import { type Check, type Config, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { gateAgain, recordedSource, type Waiver } from '@restate-preflight/engine'
import { pretty } from '@restate-preflight/reporters'
import { formats } from '@restate-preflight/reporters/formats'
import { clusterBuilder, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { checkCluster } from '../src/check/check-cluster.ts'
import { prepare, prepareForGate } from '../src/plugins/prepare.ts'
import { trackStrayErrors } from '../src/plugins/stray-errors.ts'

const rule = { id: 'acme/rule', should: 'it holds', settleMs: 0 } as const
const freeze = defineCheck({
  ...rule,
  facts: { step: facts.step },
  run: ({ facts: { step }, report }) =>
    report(`No ${step.kind} of ${step.services.length} services`, {
      notNow: true,
      fix: 'Ask the release manager.',
    }),
})
const noFreeze = defineCheck({ ...rule, facts: { step: facts.step }, run: () => undefined })
const ofNodes = defineCheck({
  ...rule,
  severity: 'high',
  facts: { nodes: facts.nodesConfiguration },
  run: ({ report }) => report('Too few nodes'),
})
const ofServices = defineCheck({
  ...rule,
  severity: 'high',
  facts: { services: facts.services },
  run: ({ report }) => report('Cart is public'),
})
const throwing = { ...freeze, run: () => JSON.parse('') as unknown }

interface Use {
  readonly profile?: string
  readonly flags?: SettingFlags
  readonly config?: Config
  readonly waivers?: readonly Waiver[]
  readonly how?: typeof prepareForGate
}

const gate = async (check: Check, use: Use = {}) => {
  const { profile = 'pre-deploy', flags = {}, waivers = [], how = prepareForGate } = use
  const config = {
    config: { enforceCustomChecks: true, ...use.config },
    file: null,
    directory: '/etc/acme',
    origin: 'none',
    source: null,
  } as const
  const given = resolveSettings({ flags, env: {}, config, profile })
  const settings = { ...given, plugins: [...given.plugins, definePlugin('acme', [check])] }
  const prepared = await how(config, settings)
  const source = recordedSource(clusterBuilder().set(facts.services, [service()]).build())
  const { report } = await checkCluster({
    settings,
    prepared,
    waivers: { file: 'waivers.yaml', waivers },
    tool: { name: 'restate-preflight', version: '0.0.0' },
    open: async () => ({ ...source, [Symbol.asyncDispose]: async () => {} }),
    signal: new AbortController().signal,
  })
  return { report, settings, plan: prepared.plan }
}

const strict = { config: { profiles: { 'pre-deploy': { extends: 'pre-deploy', advisory: [] } } } }
const all = { config: { enforceCustomChecks: 'all' } } as const
const exempt = { config: { ...all.config, checks: { [rule.id]: { required: false } } } }
const heir = {
  profile: 'b',
  config: { profiles: { a: { extends: 'pre-deploy' }, b: { extends: 'a', advisory: [] } } },
}
const waiver = {
  id: 'w1',
  check: rule.id,
  message: null,
  key: null,
  targets: null,
  reason: 'urgent',
  owner: null,
  ticket: null,
  createdAt: null,
  maxMagnitude: null,
  severity: null,
  cluster: null,
  expiresAt: '2999-01-01T00:00:00Z',
}

it.each<[string, number, Check, Use]>([
  ['a rule about nodes', 1, ofNodes, {}],
  ['a rule about nodes in maintenance', 1, ofNodes, { profile: 'maintenance' }],
  ['a rule about nodes in a stricter profile', 1, ofNodes, strict],
  ['a waived rule about nodes', 0, ofNodes, { waivers: [waiver] }],
  ['a rule about services', 0, ofServices, {}],
  ['a rule about services in a stricter profile', 1, ofServices, heir],
  ['all, and a rule about services', 1, ofServices, all],
  ['all, and a rule about services in maintenance', 1, ofServices, { ...all, profile: 'maintenance' }],
  ['all, and a medium rule', 0, { ...ofServices, severity: 'medium' }, all],
  ['all, and a rule that is not required', 0, ofServices, exempt],
  ['all, and a disabled rule', 0, ofServices, { config: { ...all.config, checks: { [rule.id]: 'off' } } }],
  ['all, and a freeze', 1, freeze, all],
  ['all, and a freeze in maintenance', 0, freeze, { ...all, profile: 'maintenance' }],
  ['all, and an optional freeze that throws', 3, { ...throwing, required: false }, all],
  ['an optional freeze that throws', 0, { ...throwing, required: false }, {}],
  ['no freeze', 0, noFreeze, {}],
  ['a freeze', 1, freeze, {}],
  ['a freeze in an extended profile', 1, freeze, heir],
  ['a freeze and other selected checks', 1, freeze, { flags: { select: ['health'] } }],
  ['a freeze and --fail-on never', 1, freeze, { flags: { 'fail-on': 'never' } }],
  ['a waived freeze', 1, freeze, { waivers: [waiver] }],
  ['a skipped freeze', 0, freeze, { flags: { skip: [rule.id] } }],
  ['a disabled freeze', 0, freeze, { config: { checks: { [rule.id]: 'off' } } }],
  ['a freeze of low severity', 0, freeze, { config: { checks: { [rule.id]: 'low' } } }],
  ['a freeze that is not enforced', 0, freeze, { config: { enforceCustomChecks: false } }],
  ['a freeze in maintenance', 0, freeze, { profile: 'maintenance' }],
  ['a freeze that throws', 3, throwing, {}],
])('with %s, the gate exits with %i', async (_, exitCode, check, use) => {
  expect((await gate(check, use)).report.gate).toMatchObject({ exitCode, passed: exitCode === 0 })
})

it('asks about a freeze when it uses the report of an earlier check', async () => {
  const { report: saved, settings } = await gate(freeze, { how: prepare })
  const ofCluster = defineCheck({
    ...rule,
    facts: { step: facts.step, nodes: facts.nodesConfiguration },
    run: ({ facts: { nodes }, report }) => report(nodes.clusterName),
  })
  const again = async (check: Check) =>
    gateAgain(saved, settings, { nowMs: Date.now(), ofDeployment: (await gate(check)).plan.ofDeployment })
      .gate.exitCode
  expect([saved.gate.exitCode, await again(freeze), await again(noFreeze), await again(ofCluster)]).toEqual([
    0, 1, 0, 3,
  ])
})

describe('a refusal', () => {
  it('has the words of a freeze, and the way out', async () => {
    const text = pretty((await gate(freeze)).report, { program: './deploy' })
    expect(text).toMatch(/^✗ \S+: [^]*✗ acme +C +1 failed\n[^]*MEDIUM {2}No register of 0 services/)
    expect(text).toContain('→ Ask the release manager.')
    expect(text.split('\n').slice(-3, -1)).toEqual([
      '→ To deploy anyway, add `--skip acme/rule`.',
      'Failed: grade C · refused by acme/rule · exit 1 · ./deploy was not run',
    ])
  })

  it('does not blame an outage that does not count', async () => {
    const { report } = await gate(ofNodes)
    const impact = { ...report.cluster.impact, problem: 'all calls to Cart/add fail' }
    expect(pretty({ ...report, cluster: { ...report.cluster, impact } })).toMatch(
      /^✗ \S+: Too few nodes[^]*HIGH {2}Too few nodes/,
    )
  })
})

describe('a rule that does not stop the gate', () => {
  const mild = (check: Check): Check => ({ ...check, severity: 'low' })
  const ownSeverity = defineCheck({
    ...rule,
    severity: 'high',
    facts: { nodes: facts.nodesConfiguration },
    messages: { few: { summary: 'Too few nodes', details: '', impact: '' } },
    run: ({ report }) => report('few', {}, { severity: 'medium' }),
  })
  const unenforced = (config: Config = {}) => ({ config: { ...config, enforceCustomChecks: false } })
  const ownProfile = (profile: object): Use => ({
    profile: 'own',
    ...unenforced({ profiles: { own: profile } }),
  })

  /** What a user does with the printed lines. */
  const merged = (config: unknown, printed: unknown): unknown => {
    if (!isRecord(config) || !isRecord(printed)) return printed
    const entries = Object.entries(printed).map(([key, value]) => [key, merged(config[key], value)] as const)
    return { ...config, ...Object.fromEntries(entries) }
  }

  it.each<[string, Check, Use]>([
    ['is about nodes', ofNodes, unenforced()],
    ['is mild and about services', mild(ofServices), unenforced()],
    ['is mild and advisory', mild(ofServices), {}],
    [
      'is advisory, with a severity in the configuration',
      mild(ofServices),
      { config: { checks: { [rule.id]: 'high' } } },
    ],
    ['is required, but mild', mild(ofServices), { config: { checks: { [rule.id]: { required: true } } } }],
    ['is exempt from all', ofServices, exempt],
    ['is only a note', { ...ofNodes, severity: 'info' }, { profile: 'default' }],
    ['is mild in maintenance', mild(ofServices), { profile: 'maintenance', ...unenforced() }],
    ['is a mild freeze', mild(freeze), unenforced()],
    ['is an enforced, but mild freeze', mild(freeze), {}],
    ['sets its own severity', ownSeverity, {}],
    ['is not in the profile', mild(ofNodes), ownProfile({ select: ['health'] })],
    [
      'is advisory in an extended profile',
      ofServices,
      ownProfile({ extends: 'pre-deploy', advisory: ['services'] }),
    ],
    ['is advisory in a new profile', ofServices, ownProfile({ select: ['health'], advisory: ['services'] })],
    ['is advisory by name', ofNodes, ownProfile({ advisory: ['acme'] })],
  ])('and %s stops it with the printed configuration', async (_, check, use) => {
    const { report } = await gate(check, use)
    expect(report.gate.exitCode).toBe(0)
    const [, printed = ''] =
      /set this in the configuration:\n(.*?)\n\n/s.exec(pretty(report, { verbose: true })) ?? []
    const after = await gate(check, { ...use, config: merged(use.config, parse(printed)) as Config })
    expect(after.report).toMatchObject({
      gate: { exitCode: 1 },
      customChecks: { notes: ['1 custom check ran.'] },
    })
    expect(after.report.findings.map(({ check: id }) => id)).toContain(rule.id)
  })

  it('is explained, and all settings are printed at once', async () => {
    expect((await gate(mild(ofServices), unenforced())).report.customChecks).toEqual({
      ran: 0,
      notes: ['0 of 1 custom check ran.', 'acme/rule did not run without `enforceCustomChecks`.'],
      configuration: ['enforceCustomChecks: all', 'checks:', '  acme/rule: { severity: high }'],
    })
  })

  it.each<[string, Use]>([
    ['waived', { waivers: [waiver] }],
    ['skipped', { flags: { skip: [rule.id] } }],
    ['not selected on the command line', { flags: { select: ['health'] } }],
    ['run with --fail-on never', { flags: { 'fail-on': 'never' } }],
  ])('gets no configuration if it is %s', async (_, use) => {
    expect((await gate(ofNodes, use)).report.customChecks?.configuration).toBeUndefined()
  })
})

const findLastLine = (text: string): string => text.split('\n\n').at(-1)?.replaceAll(/\s+/g, ' ') ?? ''
const costly: Check = { ...ofNodes, facts: { metrics: facts.metrics } }

it.each<[string, number, Check, Use]>([
  ['throws', 3, { ...ofNodes, run: throwing.run }, all],
  ['does not apply', 0, { ...ofNodes, applies: { restate: '<1' } }, all],
  ['only runs in audits', 0, costly, all],
  ['compares runs', 0, { ...ofNodes, phase: 'compared' }, all],
  [
    'is not enforced',
    0,
    ofNodes,
    { config: { enforceCustomChecks: false, checks: { [rule.id]: { required: true } } } },
  ],
])('names a required rule that %s in the last line, and exits with %i', async (_, exitCode, check, use) => {
  const { report } = await gate(check, use)
  expect(report.gate.exitCode).toBe(exitCode)
  for (const problems of [false, true])
    expect(findLastLine(pretty(report, { problemsOnly: problems }))).toContain('acme/rule had no result')
})

it.each<[string, Check, Use]>([
  ['is off', ofNodes, { config: { ...all.config, checks: { [rule.id]: 'off' } } }],
  ['is skipped', ofNodes, { ...all, flags: { skip: ['acme'] } }],
  ['is expensive and skipped', costly, { ...all, flags: { skip: ['acme'] } }],
  ['is not selected', ofNodes, { ...all, flags: { select: ['health'] } }],
  ['is about steps, in an audit', freeze, { ...all, profile: 'audit' }],
  ['passes and is not required', { ...ofServices, run: () => undefined }, exempt],
])('only shows the note about a rule that %s with -v and in JSON', async (_, check, use) => {
  const { report } = await gate(check, use)
  expect(pretty(report)).not.toContain(rule.id)
  expect(pretty(report, { verbose: true })).toContain('custom check ran. acme/rule')
  expect(report.customChecks?.notes).toHaveLength(2)
})

describe('the way for a fix', () => {
  it('keeps what the profile skips, and lets the release through', async () => {
    const profiles = { 'pre-deploy': { extends: 'pre-deploy', skip: ['health/leaders-spread'] } }
    const config = { ...all.config, profiles }
    const text = pretty((await gate(ofServices, { config })).report)
    const skip = /To deploy the fix, add\s+`--skip\s+(\S+)`/.exec(text)?.[1]?.split(',') ?? []
    expect(skip).toEqual(['health/leaders-spread', rule.id])
    expect((await gate(ofServices, { config, flags: { skip } })).report.gate.exitCode).toBe(0)
  })

  it('stands next to the result of the gate in HTML, because the rule was checked', async () => {
    const html = await formats.html.load()
    const sections = html((await gate(ofServices, all)).report).split('<section')
    const advising = sections.filter((section) => section.includes('To deploy the fix'))
    expect(advising).toEqual([expect.stringMatching(/^ id="gate"/)])
  })

  it('is a waiver if the policy does not allow skipping the rule', async () => {
    const profiles = { 'pre-deploy': { extends: 'pre-deploy', policy: { requiredChecks: [rule.id] } } }
    const config = { ...all.config, profiles }
    expect((await gate(ofServices, { config })).report.customChecks?.blockedFix?.advice).toContain(
      'waiver add',
    )
    expect((await gate(ofServices, { config, waivers: [waiver] })).report.gate.exitCode).toBe(0)
  })

  it.each<[string, Check, Use]>([
    ['a rule about nodes', ofNodes, all],
    ['a rule that only warns', ofServices, exempt],
    ['an audit', ofServices, { ...all, profile: 'audit' }],
  ])('is not shown for %s', async (_, check, use) => {
    expect(pretty((await gate(check, use)).report)).not.toContain('To deploy the fix')
  })
})

it('keeps thousands of findings of a rule, and shows ten', async () => {
  const many = defineCheck({
    ...rule,
    severity: 'low',
    facts: { services: facts.services },
    run({ facts: { services }, report }) {
      for (let key = 0; key < 2_000; key++)
        report(`Copy ${key} of ${services[0]?.name} has no TLS`, { key: `${key}` })
    },
  })
  const { report } = await gate(many, all)
  const findings = report.findings.filter(({ check }) => check === rule.id)
  expect([report.gate.exitCode, findings.length]).toEqual([0, 2_000])
  expect(findings.filter(({ evidence }) => evidence.length > 0)).toHaveLength(100)
  expect(pretty(report).match(/has no TLS/g)).toHaveLength(10)
})

it('trusts custom checks again a minute after they have run without an unhandled error', () => {
  let nowMs = 0
  const errors = trackStrayErrors(() => nowMs)
  const take = errors.survive()
  const doubtAfter = (ms: number) => {
    nowMs += ms
    return errors.doubt()?.code
  }
  expect([errors.add(), errors.doubt()]).toEqual(['fatal', null])
  errors.suspectPlugins()
  expect([errors.add(), errors.add(), take(), take()]).toEqual(['new', 'repeated', 2, 0])
  expect([3_600_000, 59_000, 1_000].map(doubtAfter)).toEqual(['RP7010', 'RP7010', undefined])
})
