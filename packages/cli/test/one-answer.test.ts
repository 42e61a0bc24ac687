/** Asks every command about the same clusters, with each flag that can weaken it. The expectations are those of docs/reference/can-i.md. */
import { writeFileSync } from 'node:fs'
import { type Config, defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { type ClusterBuilder, memberReads } from '@restate-preflight/testkit'
import { describe, expect, it, onTestFinished } from 'vitest'
import { acme, cluster, idents, register, swappedLogs } from './ban-scenes.ts'
import { createCommands, type Use } from './every-command.ts'
import { temporaryFolder } from './folder.ts'
import { deadNodeWaiver } from './situations.ts'

const broken = definePlugin('acme', [
  defineCheck({
    id: 'acme/broken',
    should: 'it does not throw',
    facts: { logs: facts.logs },
    messages: { damaged: { summary: 'A value is damaged', keepNodesRunning: true } },
    run: () => JSON.parse('') as undefined,
  }),
])

const mounting = definePlugin('acme', [
  defineCheck({
    id: 'acme/disks-mounted',
    should: 'the disks are mounted',
    transitional: true,
    facts: { logs: facts.logs },
    messages: { unmounted: { summary: 'A disk is being mounted', keepNodesRunning: true } },
    run({ report }) {
      report('unmounted', {})
    },
  }),
])

const cacheAhead = () =>
  idents(cluster(), ({ cachedVersions }) => ({ cachedVersions: { ...cachedVersions, partitionTable: 9 } }))

/** N1 has led the metadata store, and the others have not elected a new leader yet. */
const leaderHangs = (builder: ClusterBuilder) =>
  builder
    .down('N1', 'RP3001')
    .lose(facts.linearizableRead, 'N2', 'RP4012')
    .lose(facts.linearizableRead, 'N3', 'RP4012')
    .lose(facts.stored, 'partition_table', 'RP4012')

const recordAudit = async (more: Config = {}) => {
  const folder = await temporaryFolder()
  onTestFinished(async () => folder[Symbol.asyncDispose]())
  const history = { file: folder.file('history.db') }
  await createCommands(cluster(), { history, ...more }).check('audit', true)
  return { history }
}

const asShop = { clusters: { shop: { addresses: ['http://127.0.0.1:9'] } } }

interface Weakening extends Use {
  readonly config?: Config
  readonly isWaived?: true
}

const listWeakenings = (check: string) =>
  ({
    nothing: {},
    '--fail-on never': { flags: { 'fail-on': 'never' } },
    '--fail-on never --confirm off': { flags: { 'fail-on': 'never', confirm: 'off' } },
    '--fail-on-unknown never': { flags: { 'fail-on-unknown': 'never' } },
    '--select of another check': { flags: { select: ['health/node-alive'] } },
    '--skip': { flags: { skip: [check] } },
    'a waiver': { isWaived: true },
    '--accept check:ID': { accept: [`check:${check}`] },
    '--accept no-history': { accept: ['no-history'] },
    '--accept weak-members': { accept: ['weak-members'] },
    'requireHistory: false': { config: { profiles: { maintenance: { policy: { requireHistory: false } } } } },
  }) satisfies Record<string, Weakening>

type Flag = keyof ReturnType<typeof listWeakenings>

interface Scene extends Use {
  readonly build: () => ClusterBuilder
  readonly configure?: () => Promise<Config>
  readonly check: string
  /** The exit codes of the gate and of `can-i`, unless a flag lifts the refusal. */
  readonly refusal: readonly [number, number]
  readonly liftsGate: readonly Flag[]
  /** For `can-i`, `plan` and the guard. */
  readonly liftsQuestions: readonly Flag[]
}

const ban = {
  refusal: [1, 5],
  liftsGate: ['--skip', 'a waiver'],
  liftsQuestions: ['--accept check:ID'],
} as const
const edited = { ...ban, build: swappedLogs, check: 'consistency/metadata-not-edited' }

const scenes: Readonly<Record<string, Scene>> = {
  'a healthy cluster': {
    ...edited,
    build: cluster,
    configure: recordAudit,
    refusal: [0, 0],
  },
  'a medium ban': {
    ...ban,
    build: () => register({ clusterName: 'x'.repeat(41) }),
    check: 'acme/names-are-short',
  },
  'a critical ban': { ...ban, build: cacheAhead, check: 'consistency/cache-not-ahead' },
  'a transitional ban': { ...ban, build: cluster, plugin: mounting, check: 'acme/disks-mounted' },
  'a ban from the history': { ...edited, configure: recordAudit },
  'a ban from audits under another name': { ...edited, configure: () => recordAudit(asShop) },
  'a check without a result': {
    build: cluster,
    plugin: broken,
    check: 'acme/broken',
    refusal: [3, 3],
    liftsGate: ['--skip', '--fail-on-unknown never'],
    liftsQuestions: [],
  },
  'a history that cannot be read': {
    ...edited,
    build: cluster,
    configure: async () => {
      const config = await recordAudit()
      writeFileSync(config.history.file, 'x'.repeat(4_096))
      return config
    },
    refusal: [3, 3],
    liftsGate: ['requireHistory: false'],
    liftsQuestions: ['--accept no-history', 'requireHistory: false'],
  },
}

const prepare = async (scene: Scene, flag: Flag) => {
  const { config, isWaived, ...use }: Weakening = listWeakenings(scene.check)[flag]
  const waivers = isWaived ? [{ ...deadNodeWaiver, check: scene.check }] : []
  const own = { ...(await scene.configure?.()), ...config }
  return createCommands(scene.build(), own, waivers, { plugin: acme, ...scene, ...use })
}

const flags = Object.keys(listWeakenings('')) as Flag[]

describe.each(Object.entries(scenes))('%s', (_, scene) => {
  it.each(flags)('with %s', async (flag) => {
    const commands = await prepare(scene, flag)
    const gate = scene.liftsGate.includes(flag) ? 0 : scene.refusal[0]
    const question = scene.liftsQuestions.includes(flag) ? 0 : scene.refusal[1]
    expect({
      gate: (await commands.check('maintenance')).gate.exitCode,
      saved: (await commands.gateSaved()).gate.exitCode,
      canI: (await commands.canI()).exitCode,
      plan: (await commands.plan()).exitCode,
      guard: (await commands.guard()).outcome,
    }).toEqual({
      gate,
      saved: gate,
      canI: question,
      plan: question,
      guard: question === 0 ? 'safe' : 'denied',
    })
  })
})

describe('a slow disk', () => {
  const slowDisk: Scene = {
    build: () => cluster().set(facts.memberReads, memberReads({ fsyncMs: { N3: 600 } })),
    isSaved: true,
    check: 'health/weak-nodes-spared',
    refusal: [1, 4],
    // It is an ordinary finding, and no ban.
    liftsGate: [
      '--skip',
      'a waiver',
      '--select of another check',
      '--fail-on never',
      '--fail-on never --confirm off',
    ],
    liftsQuestions: ['--accept weak-members'],
  }

  it.each(flags)('with %s', async (flag) => {
    const commands = await prepare(slowDisk, flag)
    expect([(await commands.check('maintenance')).gate.exitCode, (await commands.canI()).exitCode]).toEqual([
      slowDisk.liftsGate.includes(flag) ? 0 : 1,
      slowDisk.liftsQuestions.includes(flag) ? 0 : 4,
    ])
  })

  it('leaves the restart of its own node, as the gate says', async () => {
    const commands = await prepare(slowDisk, 'nothing')
    const { findings } = await commands.check('maintenance')
    expect(findings[0]?.actions.at(-1)?.command).toBe('restate-preflight can-i restart N3')
    expect((await commands.canI('restart', 'N3')).answer).toBe('yes')
  })
})

const restart = /restart restate-server|Restart it if|Restart the metadata server/i

describe('the advice for a node that hangs', () => {
  describe.each([false, true])('in a run that is recorded: %s', (isRecorded) => {
    it.each(flags)('has no restart under a ban, with %s', async (flag) => {
      const commands = await prepare(
        { ...edited, build: () => swappedLogs().down('N3', 'RP3001'), configure: recordAudit },
        flag,
      )
      const report = await commands.check('default', isRecorded)
      expect(JSON.stringify(report)).not.toMatch(restart)
      expect(report.cluster.impact.warning).toBe(`Do not restart any node (${edited.check}).`)
    })

    it('begins with can-i while the metadata store elects a leader, and can-i does not say yes', async () => {
      const scene = { ...edited, build: () => leaderHangs(swappedLogs()), configure: recordAudit }
      const commands = await prepare(scene, '--select of another check')
      const {
        cluster: { lifecycle },
        findings,
      } = await commands.check('default', isRecorded)
      expect(lifecycle.state).toBe('metadata-unavailable')
      for (const steps of [lifecycle.nextSteps, findings[0]?.actions ?? []])
        expect(JSON.stringify(steps).split(restart)).toEqual([
          expect.stringContaining('restate-preflight can-i restart N1'),
          expect.any(String),
        ])
      expect((await commands.canI()).answer).toBe('unknown')
    })
  })
})

it('compares the first recorded run under a new name with the audits of the same cluster', async () => {
  const commands = createCommands(swappedLogs(), await recordAudit(asShop))
  expect((await commands.check('maintenance', true)).gate.exitCode).toBe(1)
  expect((await commands.canI()).answer).toBe('no')
})

it('does not take a copy of the cluster on other machines for the cluster', async () => {
  const config = await recordAudit(asShop)
  const copy = JSON.stringify(swappedLogs().build()).replaceAll('127.0.0.1:5', '127.0.0.2:5')
  const { comparedWith } = await createCommands(JSON.parse(copy) as never, config).canI()
  expect(comparedWith?.error?.code).toBe('RP1224')
})
