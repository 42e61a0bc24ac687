import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { type Config, facts, type Message, type Snapshot } from '@restate-preflight/core'
import { type ClusterBuilder, testTime } from '@restate-preflight/testkit'
import { describe, expect, it, onTestFinished } from 'vitest'
import { loadBuiltinPlugins } from '../src/plugins/builtin-plugins.ts'
import {
  acme,
  cluster,
  firstPartition,
  idents,
  reasons,
  register,
  swappedLogs,
  tableAt,
} from './ban-scenes.ts'
import { createCommands } from './every-command.ts'
import { temporaryFolder } from './folder.ts'
import { deadNodeWaiver } from './situations.ts'

/** A history with an audit of each of these clusters. */
const record = async (...audited: readonly (ClusterBuilder | Snapshot)[]) => {
  const folder = await temporaryFolder()
  onTestFinished(async () => folder[Symbol.asyncDispose]())
  const file = folder.file('history.db')
  for (const [index, one] of audited.entries()) {
    // Only a later run replaces the one that is compared with.
    const time = new Date(Date.parse(testTime) - audited.length + index).toISOString()
    const snapshot = JSON.stringify('build' in one ? one.build() : one).replaceAll(testTime, time)
    await createCommands(JSON.parse(snapshot) as Snapshot, { history: { file } }).check('audit', true)
  }
  return { file, folder: folder.path, config: { history: { file } } }
}

/** The exit codes of `gate maintenance`, `can-i restart` and `plan`, and the verdict of the guard. */
const askAll = async (commands: ReturnType<typeof createCommands>) => {
  const [gate, answer, plan, verdict] = [
    await commands.check('maintenance'),
    await commands.canI(),
    await commands.plan(),
    await commands.guard(),
  ]
  return {
    gate,
    answer,
    plan,
    verdict,
    codes: [gate.gate.exitCode, answer.exitCode, plan.exitCode, verdict.outcome],
  }
}

const refused = [1, 5, 5, 'denied']
const allowed = [0, 0, 0, 'safe']

it('has a cluster for each message that forbids restarts', async () => {
  const checks = [...(await loadBuiltinPlugins()), acme].flatMap((plugin) => plugin.checks)
  const names = checks.flatMap(({ id, messages }) =>
    Object.entries<Message>(messages).flatMap(([name, one]) => (one.keepNodesRunning ? `${id} ${name}` : [])),
  )
  expect(Object.keys(reasons).toSorted()).toEqual(names.toSorted())
})

it.each(Object.entries(reasons))(
  'every command obeys %s',
  async (name, { damaged, isHidden, audited = cluster }) => {
    const { config } = await record(audited())
    const commands = createCommands(damaged(), config)
    const { gate, codes } = await askAll(commands)
    expect(codes).toEqual(refused)
    const bans = gate.findings.filter(({ keepNodesRunning }) => keepNodesRunning)
    expect(bans.map(({ check, message }) => `${check} ${message}`)).toContain(name)

    // With a node that hangs, the usual advice is a restart.
    const hanging = createCommands(damaged().down('N3', 'RP3001'), config)
    for (const report of [await hanging.check('default'), await hanging.status()]) {
      const asksFirst =
        report.cluster.lifecycle.nextSteps[0]?.command === 'restate-preflight can-i restart N3'
      const warns = report.cluster.impact.warning !== undefined
      expect(asksFirst || warns).toBe(true)
      if (warns) expect(JSON.stringify(report)).not.toMatch(/restart restate-server|Restart it if/i)
    }
    expect(await hanging.canI('restart', 'N3')).toMatchObject({ rule: 'node-may-not-start-again' })

    const { warning } = (await commands.check('default')).cluster.impact
    expect(warning === undefined).toBe(isHidden === true)
    expect((await commands.check('audit', true)).cluster.impact.warning).toMatch(/^Do not restart any node/)
  },
)

const restarted = (builder: ClusterBuilder, nodes?: string[], ageSeconds = 600) =>
  idents(builder, () => ({ ageSeconds }), nodes)

const monthsAgo = (builder: ClusterBuilder): Snapshot =>
  JSON.parse(JSON.stringify(builder.build()).replaceAll('"2026-01-01T', '"2025-10-01T')) as Snapshot

const withVersions = (versions: readonly string[], features: readonly string[] | null) => {
  const builder = register({ features }).change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.map((node, index) => ({ ...node, binaryVersion: versions[index] ?? null })),
  }))
  return builder
}

const frozen = () =>
  cluster().change(
    facts.epoch,
    (epoch) => epoch && { ...epoch, placementPolicy: { freeze: { reason: 'x' } } },
    '0',
  )

describe('every command keeps its yes', () => {
  it.each<[string, readonly (ClusterBuilder | Snapshot)[], ClusterBuilder]>([
    ['a current history', [cluster()], cluster()],
    ['a stale history', [monthsAgo(tableAt(2))], cluster()],
    ['a freeze that has ended since the last audit', [frozen()], cluster()],
    ['a restore of all volumes', [tableAt(9)], restarted(cluster())],
    ['an edit after which all nodes have started', [cluster(), swappedLogs()], restarted(swappedLogs())],
    [
      'lost features that no running node has had',
      [cluster(), register({ features: [] }), restarted(register({ features: [] }))],
      restarted(register({ features: [] })),
    ],
    [
      'an audit in the middle of an upgrade from 1.6',
      [withVersions(['1.6.2', '1.6.2', '1.6.2'], null), withVersions(['1.6.2', '1.7.12', '1.6.2'], [])],
      withVersions(['1.6.2', '1.7.12', '1.7.12'], []),
    ],
  ])('with %s', async (_, audited, now) => {
    const { config, file, folder } = await record(...audited)
    const before = readFileSync(file)
    const { codes, gate, answer, plan } = await askAll(createCommands(now, config))
    expect(codes).toEqual(allowed)
    for (const { comparedWith } of [gate, answer, plan])
      expect(comparedWith).toEqual({ history: file, runAt: expect.any(String), error: null })
    expect(gate.checks).toEqual(
      (await createCommands(now, {}).check('maintenance')).checks.map(withAnyDuration),
    )
    expect([readFileSync(file).equals(before), readdirSync(folder)]).toEqual([true, ['history.db']])
  })

  it('without a history, and says nothing about one', async () => {
    const { codes, gate, answer, plan } = await askAll(createCommands(cluster(), {}))
    expect(codes).toEqual(allowed)
    for (const report of [gate, answer, plan]) expect(report).not.toHaveProperty('comparedWith')
  })
})

const withAnyDuration = (check: object) => ({ ...check, durationMs: expect.any(Number) as number })

const runSql = (file: string, sql: string): void => {
  using database = new DatabaseSync(file)
  database.exec(sql)
}

describe.each<[string, string, readonly ClusterBuilder[], ((file: string) => void)?]>([
  ['is of another cluster with the same name', 'RP1224', [register({ clusterFingerprint: '7' }, tableAt(9))]],
  ['does not exist', 'RP1224', []],
  ['is not a database', 'RP1222', [], (file) => writeFileSync(file, 'x'.repeat(4_096))],
  [
    'has a damaged snapshot',
    'RP1240',
    [tableAt(9)],
    (file) => runSql(file, "update latest set recording = x'07'"),
  ],
  ['is of a later release', 'RP1223', [tableAt(9)], (file) => runSql(file, 'pragma user_version = 99')],
])('a history that %s', (_, code, audited, damage) => {
  const prepare = async (more: Config = {}) => {
    const { config, file } = await record(...audited)
    damage?.(file)
    return { file, commands: createCommands(cluster(), { ...config, ...more }) }
  }

  it('only keeps the yes if it could be read', async () => {
    const { commands, file } = await prepare({
      profiles: { maintenance: { extends: 'maintenance', policy: { minCoverage: 0 } } },
    })
    const existed = existsSync(file)
    const { codes, gate, answer, plan, verdict } = await askAll(commands)
    expect(codes).toEqual(existed && code === 'RP1224' ? allowed : [3, 3, 3, 'denied'])
    for (const { comparedWith } of [gate, answer, plan]) expect(comparedWith?.error?.code).toBe(code)
    expect(verdict.message).toContain('Not compared with the history')
    expect([(await commands.check('pre-deploy')).gate.exitCode, existsSync(file)]).toEqual([0, existed])
  })

  it('refuses nothing with `requireHistory: false`', async () => {
    const maintenance = { extends: 'maintenance', policy: { requireHistory: false } }
    expect((await askAll((await prepare({ profiles: { maintenance } })).commands)).codes).toEqual(allowed)
  })

  it('is refused if `maintenance` requires a history', async () => {
    const maintenance = { extends: 'maintenance', policy: { requireHistory: true } }
    const { commands } = await prepare({ profiles: { maintenance } })
    expect((await askAll(commands)).codes).toEqual([3, 3, 3, 'denied'])
    expect((await commands.canI('restart', 'N1', ['no-history'])).answer).toBe('yes')
  })
})

describe('a ban from the history', () => {
  it('lasts while one process has the features, whatever the audits in between have seen', async () => {
    const lost = (...nodes: string[]) => restarted(register({ features: [] }), nodes)
    const { config } = await record(cluster(), lost('N1'), lost('N1', 'N2'))
    expect((await askAll(createCommands(lost('N1', 'N2'), config))).codes).toEqual(refused)
    const commands = createCommands(restarted(lost(), ['N1', 'N2', 'N3'], 300), config)
    expect((await askAll(commands)).codes).toEqual(allowed)
    const { findings } = await commands.check('audit', true)
    expect(findings[0]).toMatchObject({ message: 'features-lost', severity: 'critical' })
    expect(JSON.stringify(findings)).not.toMatch(/Do not restart|keepNodesRunning/)
  })

  it.each([
    ['consistency/features-kept', () => register({ features: [] })],
    ['consistency/metadata-not-edited', swappedLogs],
  ])('of %s ends with one accepted restart if all nodes had started before', async (check, damaged) => {
    const { config } = await record(cluster())
    const commands = createCommands(restarted(damaged()), config)
    const { codes, answer } = await askAll(commands)
    expect(codes).toEqual(refused)
    expect(answer.nextSteps.flatMap(({ command }) => command ?? [])).toEqual([
      `restate-preflight explain ${check}`,
      'restate-preflight check audit --record',
      `restate-preflight plan rolling-restart --accept check:${check}`,
    ])
    await commands.check('audit', true)
    expect((await askAll(commands)).codes).toEqual(refused)
    expect((await askAll(createCommands(restarted(damaged(), undefined, 300), config))).codes).toEqual(
      allowed,
    )
  })

  it.each([
    ['is dead', 'RP2101', 'node-still-used'],
    ['hangs', 'RP3001', 'node-may-not-start-again'],
  ] as const)('after a restore, if the last old process %s', async (_, code, rule) => {
    const { config } = await record(tableAt(9))
    const now = restarted(cluster(), ['N1', 'N2']).down('N3', code)
    for (const admin of ['N1', 'N2']) {
      const dead = { id: 3, state: 'dead', lastSeenAliveAt: null } as const
      now.change(facts.clusterState, (view) => ({ ...view, nodes: view.nodes.with(2, dead) }), admin)
    }
    expect((await createCommands(now, config).canI('remove', 'N3')).rule).toBe(rule)
  })

  it('is overridden by the name that the refusal gives', async () => {
    const commands = createCommands(swappedLogs(), (await record(cluster())).config)
    const { consequences = [], nextSteps } = await commands.canI()
    expect(nextSteps.at(-1)?.text).toContain('--accept check:consistency/metadata-not-edited')
    expect((await commands.canI('restart', 'N1', consequences)).answer).toBe('yes')
  })
})

describe('a medium finding that forbids restarts', () => {
  const { damaged = cluster } = reasons['acme/names-are-short long'] ?? {}

  it('fails only `maintenance`', async () => {
    const commands = createCommands(damaged(), { failOn: 'critical' })
    expect((await commands.check('pre-deploy')).gate.exitCode).toBe(0)
    const { gate } = await commands.check('maintenance')
    expect(gate.reasons).toMatchObject([{ rule: 'restarts-allowed', checks: ['acme/names-are-short'] }])
  })

  it('can be waived, which changes no answer of can-i', async () => {
    const commands = createCommands(damaged(), {}, [{ ...deadNodeWaiver, check: 'acme/names-are-short' }])
    expect((await askAll(commands)).codes).toEqual(refused.with(0, 0))
  })
})

describe('under a ban, a stopped node', () => {
  const listStarts = async (builder: ClusterBuilder) =>
    JSON.stringify(await createCommands(builder, {}).check('default')).match(
      /Start restate-server on n?\S+|start the node/g,
    )

  it('stays stopped', async () => {
    expect(await listStarts(cluster().down('N3'))).toContain('Start restate-server on restate-2')
    expect(await listStarts(firstPartition({ logId: 7 }).down('N3'))).toBeNull()
  })

  it('is started if the metadata store needs it', async () => {
    const builder = firstPartition({ logId: 7 })
      .down('N2')
      .down('N3')
      .lose(facts.linearizableRead, 'N1', 'RP4003')
    const report = await createCommands(builder, {}).check('default')
    expect(report.cluster).toMatchObject({
      lifecycle: { state: 'metadata-unavailable' },
      impact: { warning: expect.any(String) },
    })
    expect(await listStarts(builder)).not.toBeNull()
  })
})
