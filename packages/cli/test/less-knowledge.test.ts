import { parseManifest } from '@restate-preflight/cluster/deployments'
import { defineCheck, definePlugin, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { deploymentFacts, type Recording } from '@restate-preflight/core/host'
import { canIDeployment, type DeploymentQuestion, verify } from '@restate-preflight/deployments'
import { parseCondition, planChecks, recordedSource, type Report, waitFor } from '@restate-preflight/engine'
import { canI, type CanIReport, judgeSettingChange, judgeVersionChange } from '@restate-preflight/maintenance'
import { canIConfigure } from '@restate-preflight/node-settings'
import { headlineOf, pretty, statusPretty } from '@restate-preflight/reporters'
import { clusterBuilder, deployment, outcomes, service } from '@restate-preflight/testkit'
import { scenarios as simulated, simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { type Gap, gapsIn, readsWith, singleGaps } from './gaps.ts'
import { judge, statusOf } from './judge.ts'
import { outages, replayed } from './outage-clusters.ts'
import { recordingOf, scenarios } from './scenarios.ts'
import { checkSimulated } from './simulated.ts'

const custom = definePlugin('acme', [
  defineCheck({
    id: 'acme/recent-success',
    should: 'every handler has succeeded within 10 minutes',
    severity: 'high',
    facts: { outcomes: facts.outcomes },
    run({ facts, report }) {
      if (facts.outcomes.handlers.some(({ lastSuccessSeconds }) => (lastSuccessSeconds ?? 0) > 600))
        report('A handler does not succeed')
    },
  }),
])
const tool = { name: 'restate-preflight', version: '0.0.0' }
const plugins = [...(await Promise.all(Object.values(builtinPlugins).map((load) => load()))), custom]
const { planned: checks } = planChecks(plugins, { select: [], skip: [], settings: {} })

describe('less knowledge never gives a better answer', () => {
  it.each(Object.entries(outages))('if %s', async (_, snapshot) => {
    expect(await improvementsOn(snapshot)).toEqual([])
  })

  it.each(scenarios)('in the recording %s', async (name) => {
    expect(await improvementsOn(recordingOf(name))).toEqual([])
  })

  it.each(Object.entries(simulated))(
    'in the simulation %s',
    async (_, { cluster: options, steps, through }) => {
      await using cluster = await simulate({ ...options, from: 'waiting' })
      await cluster.run(steps)
      const { recording } = await checkSimulated(cluster, {
        through,
        confirm: 'off',
        ...(steps.some((step) => step.do === 'hang') && { patienceMs: 1_000 }),
      })
      expect(await improvementsOn(recording)).toEqual([])
    },
  )
})

it.each([
  ['1.5.3', 'Restate 1.5.3 and 1.6.2'],
  ['1.6.2', 'Restate 1.6.2 and a version before 1.6'],
])('shows nodes that register no version, if the Admin API has %s', async (version, header) => {
  const cluster = clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version })
    .change(facts.nodesConfiguration, (own) => ({
      ...own,
      nodes: own.nodes.map((node) => ({ ...node, binaryVersion: node.id === 1 ? '1.6.2' : null })),
    }))
  expect(pretty(await judge(cluster.build()), wide)).toContain(header)
})

it('counts the finding of a custom check if the saved re-check has no facts of services', async () => {
  const first = outages['a handler ends with errors'] as Snapshot
  const {
    [facts.outcomes.id]: _,
    [facts.adminApi.id]: _api,
    [facts.services.id]: _all,
    ...rest
  } = first.facts
  const { gate, findings } = await judge(
    { ...first, rereads: [{ ...first, facts: rest, dueAfterMs: 60_000 }] },
    { plugins: [custom] },
  )
  expect([gate.exitCode, findings[0]?.confirmation]).toEqual([1, 'unconfirmed'])
})

it.each([
  ['succeeded', 0],
  ['failed', 1],
  ['retrying', 1],
  ['running', 1],
] as const)(
  'verify passes with less knowledge only if it does with all, for calls that are %s',
  async (state, exitCode) => {
    const { takenAt } = clusterBuilder().build()
    const ago = (seconds: number) => new Date(Date.parse(takenAt) - seconds * 1_000).toISOString()
    const calls = { service: 'Cart', handler: 'add', count: 200, seconds: 0.04 }
    const error = { status: 500, reason: 'no price', kind: 0 }
    const snapshot = clusterBuilder()
      .set(facts.deployments, [
        deployment({ id: 'dp_0', createdAt: ago(3_600) }),
        deployment({ createdAt: ago(60) }),
      ])
      .set(facts.services, [service()])
      .set(facts.outcomes, {
        ...outcomes(),
        now: takenAt,
        groups: [
          { ...calls, deployment: 'dp_0', state: 'succeeded', started: [400, 61], changed: [400, 61] },
          {
            ...calls,
            deployment: 'dp_1',
            state,
            started: [59, 30],
            changed: [59, 30],
            ...(state === 'running' ? { seconds: 30 } : state !== 'succeeded' && { error }),
          },
        ],
      })
      .build()
    const exitCodeOn = async (recording: Recording) => {
      const source = { ...recordedSource(recording), live: true }
      return (
        await verify({ ...replayed(recording), source, tool, deployment: null, forMs: 10_000, minCalls: 20 })
      ).exitCode
    }
    expect(await exitCodeOn(snapshot)).toBe(exitCode)
    const passing: (readonly Gap[])[] = []
    for (const gaps of [...(await gapsIn(snapshot)), ...singleGaps(snapshot)])
      for (const reads of readsWith(snapshot, gaps))
        if (
          (exitCode !== 0 || valueOf(reads, facts.outcomes) === undefined) &&
          (await exitCodeOn(reads)) === 0
        )
          passing.push(gaps)
    expect(passing).toEqual([])
  },
)

/** The cluster does not change between the reads, so whatever gets better is due to the gaps. */
const improvementsOn = async ({ rereads: _, ...first }: Recording): Promise<readonly string[]> => {
  const snapshot = withDryRun(first)
  const full = await judge(snapshot, { plugins })
  const refusing: (readonly [string, Command])[] = []
  for (const entry of Object.entries(commands)) if ((await entry[1](snapshot)) === null) refusing.push(entry)
  const found: string[] = []
  for (const gaps of await gapsIn(snapshot, full.findings))
    for (const reads of readsWith(snapshot, gaps)) {
      const isFirst = reads.rereads === undefined
      const note = (text: string) =>
        found.push(`${text}, with ${JSON.stringify(gaps)} in ${isFirst ? 'all' : 'later'} reads`)
      const report = await judge(reads, { plugins })
      for (const check of goneIn(report).difference(goneIn(full))) note(`${check} is gone`)
      if (isFirst) unfounded(report, gaps).forEach(note)
      if (!full.gate.passed && report.gate.passed && (!isFirst || isPlain(pretty(report, wide))))
        note('check passes')
      for (const [name, command] of refusing)
        if (isPlain(await command(reads))) note(`${name} gives a plain yes`)
    }
  return found
}

/** Adds what only questions about deployments read. The new version replaces the handler `add` of each service. */
const withDryRun = (snapshot: Snapshot): Snapshot => {
  const registered = valueOf(snapshot, facts.services) ?? []
  if (registered.length === 0) return snapshot
  const manifestWith = (handler: string) => {
    const services = registered.map(({ name }) => ({ name, ty: 'SERVICE', handlers: [{ name: handler }] }))
    return parseManifest(
      JSON.stringify({ minProtocolVersion: 5, maxProtocolVersion: 7, services }),
      'manifest',
    )
  }
  const { attempts, registration } = deploymentFacts
  const built = clusterBuilder()
    .set(attempts, {})
    .set(registration, {
      latest: manifestWith('add').services.map((one) => ({ ...one, deployment: latestIn(snapshot) })),
      outcome: { kind: 'new', manifest: manifestWith('put') },
    })
    .build()
  const added = Object.entries(built.facts).filter(([id]) => id === attempts.id || id === registration.id)
  return { ...snapshot, facts: { ...snapshot.facts, ...Object.fromEntries(added) } }
}

const latestIn = (snapshot: Snapshot): string =>
  valueOf(snapshot, facts.services)?.[0]?.deployment ??
  valueOf(snapshot, facts.deployments)?.at(-1)?.id ??
  'dp_1'

const goneIn = ({ findings }: Report): ReadonlySet<string> =>
  new Set(findings.flatMap(({ check, confirmation }) => (confirmation === 'transient' ? check : [])))

/** Whether a yes admits no gap, apart from the probes and services that older recordings never had. */
const isPlain = (yes: string | null): boolean =>
  yes !== null &&
  !/could not (?:run|be read)|not tried:|(?:(?:calls|services|tried), because |services(?:, \w+)*: not checked \()(?!no ingress was tried|the Admin API was not read)/.test(
    yes.replaceAll(/\s+/g, ' '),
  )

/** Gives the text of a yes, or null for any other answer. */
type Command = (reads: Recording) => Promise<string | null>

const wide = { width: 500 }

const live = (reads: Recording, forMs?: number) => ({
  ...replayed(reads, forMs),
  source: { ...recordedSource(reads), live: true },
  tool,
})

const notesOfYes = ({ answer, notes }: Pick<CanIReport, 'answer' | 'notes'>) =>
  answer === 'yes' ? notes.join(' ') : null

const aboutFirstNode =
  (question: Pick<Parameters<typeof canI>[0], 'step' | 'to' | 'downtimeMs'>): Command =>
  async (reads) => {
    const names = reads.nodes.flatMap(({ key, registered }) => (registered ? key : [])).slice(0, 1)
    return notesOfYes((await canI({ ...live(reads), ...question, checks, nodes: { names } })).report)
  }

/** Asking about a deployment is then a usage error. */
const hasNoDeployment = (reads: Recording): boolean => valueOf(reads, facts.deployments)?.length === 0

const aboutDeployment =
  (questionOn: (reads: Recording) => DeploymentQuestion): Command =>
  async (reads) =>
    hasNoDeployment(reads)
      ? null
      : notesOfYes(await canIDeployment({ ...live(reads), question: questionOn(reads) }))

const commands: Readonly<Record<string, Command>> = {
  verify: async (reads) =>
    !hasNoDeployment(reads) &&
    (await verify({ ...live(reads), deployment: null, forMs: 5_000, minCalls: 1 })).exitCode === 0
      ? ''
      : null,
  'can-i register': aboutDeployment(() => ({ step: 'register', address: 'http://next:9080', accept: [] })),
  'can-i remove deployment': aboutDeployment((reads) => ({
    step: 'remove-deployment',
    deployment: latestIn(reads),
  })),
  status: async (reads) => {
    const screen = statusPretty(await statusOf(reads, { plugins }), wide)
    return screen.startsWith('✓') ? screen : null
  },
  wait: async (reads) => {
    const conditions = [parseCondition('serving', []) ?? []].flat()
    const { met, notes = [] } = await waitFor({ ...live(reads, 2_000), conditions, holdMs: 0 })
    return met ? notes.join(' ') : null
  },
  'can-i stop': aboutFirstNode({ step: 'stop' }),
  'can-i restart': aboutFirstNode({ step: 'restart', downtimeMs: 60_000 }),
  'can-i remove': aboutFirstNode({ step: 'remove' }),
  'can-i upgrade': aboutFirstNode({ step: 'upgrade', to: '1.8.1' }),
  'can-i configure': async (reads) => {
    const given = { 'node-name': reads.nodes[0]?.name ?? '', 'metadata-client.type': 'object-store' }
    const applied = new Map(Object.entries(given).map(([key, value]) => [key, { value, origin: null }]))
    const examinations = [{ version: '1.8.1', problems: [], notes: [], applied }]
    return notesOfYes(
      await canIConfigure({
        ...live(reads),
        files: [],
        settings: 2,
        examinations,
        accept: [],
        hostName: '',
        judgeVersion: judgeVersionChange,
        judgeSettings: judgeSettingChange,
      }),
    )
  },
}

/** What a headline can claim, and the facts that show it. */
const claims = [
  [/nothing is stuck|no stuck calls|the services work/, [facts.failingCalls, facts.outcomes]],
  [/calls? succeeded/, [facts.outcomes]],
  [/ works\b|answers? through/, [facts.probes]],
  [/(?<!whether all) partitions have a leader\./, [facts.clusterState]],
  [/Survives/, [facts.logs, facts.nodesConfiguration]],
] as const

const unfounded = (report: Report, gaps: readonly Gap[]): readonly string[] => {
  const { answer, effect } = headlineOf(report)
  const isMissing = ({ id }: { readonly id: string }) =>
    gaps.some(({ fact, subject }) => fact === id && subject === undefined)
  return claims
    .filter(([claim, needed]) => claim.test(`${answer} ${effect}`) && needed.some(isMissing))
    .map(() => `"${answer}. ${effect}" is unfounded`)
}
