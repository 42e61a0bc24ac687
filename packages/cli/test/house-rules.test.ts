import { resolveSettings, type SettingFlags } from '@restate-preflight/config'
import { type Check, type Config, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { gateAgain, recordedSource, type Waiver } from '@restate-preflight/engine'
import { pretty } from '@restate-preflight/reporters'
import { formats } from '@restate-preflight/reporters/formats'
import { clusterBuilder, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { checkCluster } from '../src/check/check-cluster.ts'
import { prepare, prepareForCheck, prepareForGate } from '../src/plugins/prepare.ts'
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
    config: use.config ?? {},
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
const lenient = { config: { enforceCustomChecks: true } }
const exempt = { config: { checks: { [rule.id]: { required: false } } } }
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
  ['a rule about services', 1, ofServices, {}],
  ['a rule about services in maintenance', 0, ofServices, { profile: 'maintenance' }],
  ['a rule about services, and `true`', 0, ofServices, lenient],
  [
    'the same in a stricter profile',
    1,
    ofServices,
    { ...heir, config: { ...heir.config, ...lenient.config } },
  ],
  ['a rule about nodes, and `false`', 0, ofNodes, { config: { enforceCustomChecks: false } }],
  ['a medium rule', 0, { ...ofServices, severity: 'medium' }, {}],
  ['a rule that is not required', 0, ofServices, exempt],
  ['a disabled rule', 0, ofServices, { config: { checks: { [rule.id]: 'off' } } }],
  ['a rule that reads an expensive fact', 1, { ...ofNodes, facts: { metrics: facts.metrics } }, {}],
  ['an optional freeze that throws', 0, { ...throwing, required: false }, {}],
  ['the same, and `true`', 0, { ...throwing, required: false }, lenient],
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
  ['a freeze in maintenance', 1, freeze, { profile: 'maintenance' }],
  ['no freeze in maintenance', 0, noFreeze, { profile: 'maintenance' }],
  ['a skipped freeze in maintenance', 0, freeze, { profile: 'maintenance', flags: { skip: [rule.id] } }],
  ['a freeze in an audit', 0, freeze, { profile: 'audit', how: prepareForCheck }],
  ['a freeze in a plain check', 0, freeze, { profile: 'default', how: prepareForCheck }],
  ['a freeze in check pre-deploy', 1, freeze, { how: prepareForCheck }],
  ['a freeze without a profile', 1, freeze, { profile: 'default' }],
  ['a freeze in gate audit', 1, freeze, { profile: 'audit' }],
  ['no freeze without a profile', 0, noFreeze, { profile: 'default' }],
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
    gateAgain(saved, settings, { nowMs: Date.now(), plan: (await gate(check)).plan }).gate.exitCode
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
      '→ To go ahead anyway, add `--skip acme/rule`.',
      'Failed: grade C · refused by acme/rule · exit 1 · ./deploy was not run',
    ])
  })

  it('is about a restart in maintenance', async () => {
    const text = pretty((await gate(freeze, { profile: 'maintenance' })).report)
    expect(text).toContain('No restart of 0 services')
    expect(text).toContain('→ To go ahead anyway, add `--skip acme/rule`.')
  })

  it('does not blame an outage that does not count', async () => {
    const { report } = await gate(ofNodes)
    const impact = { ...report.cluster.impact, problem: 'all calls to Cart/add fail' }
    expect(pretty({ ...report, cluster: { ...report.cluster, impact } })).toMatch(
      /^✗ \S+: Too few nodes[^]*HIGH {2}Too few nodes/,
    )
  })
})

const findLastLine = (text: string): string => text.split('\n\n').at(-1)?.replaceAll(/\s+/g, ' ') ?? ''

it('names a rule that throws in the last line', async () => {
  const { report } = await gate({ ...ofNodes, run: throwing.run })
  expect(report.gate.exitCode).toBe(3)
  for (const problems of [false, true])
    expect(findLastLine(pretty(report, { problemsOnly: problems }))).toContain('acme/rule had no result')
})

it.each<[string, Check, Use]>([
  ['does not apply', { ...ofNodes, applies: { restate: '<1' } }, {}],
  ['has no earlier run to compare with', { ...ofNodes, phase: 'compared' }, {}],
  ['reads the history in a run without one', { ...ofNodes, facts: { history: facts.history } }, {}],
  ['is off', ofNodes, { config: { checks: { [rule.id]: 'off' } } }],
  ['is skipped', ofNodes, { flags: { skip: ['acme'] } }],
  ['is not selected', ofNodes, { flags: { select: ['health'] } }],
])('passes without a rule that %s', async (_, check, use) => {
  const { report } = await gate(check, use)
  expect(report).toMatchObject({ gate: { exitCode: 0 }, customChecks: { ran: 0 } })
  expect(pretty(report)).not.toContain(rule.id)
})

describe('the way for a fix', () => {
  it('keeps what the profile skips, and lets the release through', async () => {
    const profiles = { 'pre-deploy': { extends: 'pre-deploy', skip: ['health/leaders-spread'] } }
    const config = { profiles }
    const text = pretty((await gate(ofServices, { config })).report)
    const skip = /To deploy the fix, add\s+`--skip\s+(\S+)`/.exec(text)?.[1]?.split(',') ?? []
    expect(skip).toEqual(['health/leaders-spread', rule.id])
    expect((await gate(ofServices, { config, flags: { skip } })).report.gate.exitCode).toBe(0)
  })

  it('stands next to the result of the gate in HTML, because the rule was checked', async () => {
    const html = await formats.html.load()
    const sections = html((await gate(ofServices)).report).split('<section')
    const advising = sections.filter((section) => section.includes('To deploy the fix'))
    expect(advising).toEqual([expect.stringMatching(/^ id="gate"/)])
  })

  it('is a waiver if the policy does not allow skipping the rule', async () => {
    const profiles = { 'pre-deploy': { extends: 'pre-deploy', policy: { requiredChecks: [rule.id] } } }
    const config = { profiles }
    expect((await gate(ofServices, { config })).report.customChecks?.blockedFix?.advice).toContain(
      'waiver add',
    )
    expect((await gate(ofServices, { config, waivers: [waiver] })).report.gate.exitCode).toBe(0)
  })

  it.each<[string, Check, Use]>([
    ['a rule about nodes', ofNodes, {}],
    ['a rule that only warns', ofServices, exempt],
    ['an audit', ofServices, { profile: 'audit' }],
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
  const { report } = await gate(many)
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
    return errors.findRecent()?.code
  }
  expect([errors.add(), errors.findRecent()]).toEqual(['fatal', null])
  errors.suspectPlugins()
  expect([errors.add(), errors.add(), take(), take()]).toEqual(['new', 'repeated', 2, 0])
  expect([3_600_000, 59_000, 1_000].map(doubtAfter)).toEqual(['RP7010', 'RP7010', undefined])
})
