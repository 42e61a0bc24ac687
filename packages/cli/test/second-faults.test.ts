import {
  type Action,
  type ActionText,
  defineCheck,
  definePlugin,
  facts,
  type Message,
} from '@restate-preflight/core'
import { errorCatalogue, isWrite, renderMessage } from '@restate-preflight/core/host'
import { recordedSource, systemClock } from '@restate-preflight/engine'
import { canI } from '@restate-preflight/maintenance'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { onSameCluster } from '../src/advice/same-cluster.ts'
import { loadBuiltinPlugins } from '../src/plugins/builtin-plugins.ts'
import { judge } from './judge.ts'

const messages = (await loadBuiltinPlugins())
  .flatMap(({ checks }) => checks)
  .flatMap((check) =>
    Object.entries<Message>(check.messages).map(([id, message]) => ({ name: `${check.id} ${id}`, message })),
  )
const values = { node: 'N2', nodes: 'N2', kind: 'placement' }
const writing = messages
  .map(({ name, message }) => ({ name, steps: renderMessage(message, [values], String).actions }))
  .filter(({ steps }) => steps.some(isWrite))

const five = () => clusterBuilder({ nodes: 5 })
const withNode = (cluster: ClusterBuilder, id: number, fields: object) =>
  cluster.change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.map((node) => (node.id === id ? { ...node, ...fields } : node)),
  }))
const withCopies = (cluster: ClusterBuilder, node: number) =>
  cluster.change(facts.logs, (logs) => ({
    ...logs,
    defaultProvider: { kind: 'replicated' as const, replication: { node }, targetNodesetSize: 0 },
  }))
const withCopiesInSegments = (cluster: ClusterBuilder, node: number) =>
  cluster.change(facts.logs, (all) => ({
    ...all,
    logs: all.logs.map((log) => ({
      ...log,
      chain: log.chain.map((one) => ({ ...one, loglet: { ...one.loglet, replication: { node } } })),
    })),
  }))
const withN3CountedDead = () => {
  const cluster = five()
  const dead = { id: 3, state: 'dead', lastSeenAliveAt: null } as const
  for (const admin of ['N1', 'N2', 'N4', 'N5'])
    cluster.change(
      facts.clusterState,
      (view) => ({ ...view, nodes: view.nodes.map((node) => (node.id === 3 ? dead : node)) }),
      admin,
    )
  return cluster
}
const withSnapshotsAhead = (cluster: ClusterBuilder) =>
  cluster.change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) =>
        node.state === 'alive'
          ? { ...node, partitions: node.partitions.map((one) => ({ ...one, archivedLsn: '9000' })) }
          : node,
      ),
    }),
    'N1',
  )

/** The subcommands of the steps that write. */
const listWrites = (steps: readonly Action[]) =>
  steps
    .filter(isWrite)
    .map(
      ({ command = '' }) =>
        `${/^restatectl((?: [a-z][a-z-]+)+)/.exec(command)?.[1]?.trim()}${command.includes('--trim-log') ? ' --trim-log' : ''}`,
    )

const print = async (fix: readonly ActionText[], cluster: ClusterBuilder) => {
  const check = defineCheck({
    id: 'test/steps',
    should: 'no step is needed',
    facts: { configuration: facts.nodesConfiguration },
    settleMs: 0,
    run: ({ report }) => report('Steps are needed', { fix }),
  })
  const { findings } = await judge(cluster.build(), {
    plugins: [definePlugin('test', [check])],
  })
  return findings.flatMap(({ actions }) => actions)
}

const ask = async (cluster: ClusterBuilder, line: string, downtimeMs?: number) => {
  const [step, ...names] = line.split(' ')
  return canI({
    source: recordedSource(cluster.build()),
    checks: [],
    step: step as 'remove',
    downtimeMs,
    nodes: { names },
    tool: { name: 'test', version: '0' },
    clock: systemClock,
    signal: new AbortController().signal,
  })
}

describe('the writes of built-in messages', () => {
  const listPrinted = async (cluster: ClusterBuilder) => {
    const rows: string[] = []
    for (const { name, steps } of writing)
      for (const write of listWrites(await print(steps, cluster))) rows.push(`${name}: ${write}`)
    return rows
  }
  const all = writing.flatMap(({ name, steps }) => listWrites(steps).map((write) => `${name}: ${write}`))
  const movingNothing = [
    'consistency/nothing-frozen election-frozen: partitions leadership unfreeze',
    'consistency/pins-can-hold pin-void: partitions leadership unpin',
    'consistency/policies-kept freeze-lost: partitions placement freeze',
    'consistency/policies-kept policy-lost: partitions leadership pin',
    'consistency/replicas-run replica-crashing: snapshots create',
    'health/metadata-store-small large: storage compact',
    'health/partition-led election-frozen: partitions leadership unfreeze',
    'health/snapshots-recent overdue: snapshots create',
    'health/snapshots-taken ahead-of-log: partitions placement freeze',
    'health/snapshots-taken ahead-of-log: snapshots create',
    'health/snapshots-taken not-scheduled: snapshots create',
    'health/snapshots-taken repository-unreadable: snapshots create',
    'health/survives-node-loss election-frozen: partitions leadership unfreeze',
    'health/trimmed-logs-have-snapshots no-snapshot: snapshots create',
    'health/trimmed-logs-have-snapshots snapshot-not-known: snapshots create',
    'provisioning/provisioning-complete keys-missing: provision',
  ]
  const withDeadNode = [
    ...movingNothing,
    'health/archived-records-trimmed untrimmed: snapshots create --trim-log',
    'health/old-segments-removed many: snapshots create --trim-log',
  ]

  it.each([
    ['no second fault', five(), all],
    ['a node that only this machine cannot reach', five().lose(facts.ident, 'N3', 'RP6006'), all],
    ['a dead node', five().down('N3'), withDeadNode],
    ['a node that hangs', five().down('N3', 'RP3001'), withDeadNode],
    ['a dead node that was not asked', withN3CountedDead().lose(facts.ident, 'N3', 'RP6005'), withDeadNode],
    ['a node that is cut off from the others', withN3CountedDead(), withDeadNode],
    [
      'a dead node, and one that cannot start without a write',
      withNode(five(), 2, { storageState: 'data-loss' }).down('N2').down('N3'),
      [...withDeadNode, 'health/log-storage-intact data-loss: nodes set-storage-state'],
    ],
    ['snapshots that are ahead', withSnapshotsAhead(five()), movingNothing],
  ])('with %s', async (_, cluster, expected) => {
    expect((await listPrinted(cluster)).toSorted()).toEqual(expected.toSorted())
  })

  it('are absent where no action is needed, and from errors', () => {
    const idle = messages.filter(({ message }) =>
      /No action is needed[.:]|Nothing is at risk/.test(JSON.stringify(message)),
    )
    const steps = [...idle.map(({ message }) => message), ...Object.values(errorCatalogue)].flatMap(
      ({ fix = [] }) => fix,
    )
    expect(steps.filter(isWrite)).toEqual([])
  })
})

describe('the writes that are computed', () => {
  const handOver = [
    'nodes set-worker-state',
    'nodes set-storage-state',
    'logs reconfigure',
    'metadata-server remove-node',
  ]
  const removal = [...handOver, 'snapshots create', 'snapshots create --trim-log']
  const answer = (line: string) => async (cluster: ClusterBuilder) =>
    (await ask(cluster, line)).report.nextSteps
  const report = async (cluster: ClusterBuilder) => {
    const { findings, cluster: seen } = await judge(cluster.build())
    return [...findings.flatMap(({ actions }) => actions), ...seen.lifecycle.nextSteps]
  }
  const inZones = () =>
    ['a', 'a', 'a', 'b', 'c']
      .reduce((cluster, zone, index) => withNode(cluster, index + 1, { location: `eu.${zone}` }), five())
      .change(facts.partitionTable, (table) => ({ ...table, replication: { zone: 2 } }))
  const withOneReplica = () =>
    withCopies(five(), 1).change(
      facts.epoch,
      (epoch) =>
        epoch && {
          ...epoch,
          current: { ...epoch.current, replicaSet: [1] },
          placementPolicy: { freeze: { reason: 'test' } },
        },
      '0',
    )

  it.each([
    ['a removal', five, answer('remove n2')],
    ['the removal of two nodes', five, answer('remove n2 n3')],
    ['a smaller cluster', () => clusterBuilder(), answer('remove n2 n3')],
    ['a stop with one copy', withOneReplica, answer('stop n1')],
    ['a report with one copy', withOneReplica, report],
    ['a worker that is being drained', () => withNode(five(), 2, { workerState: 'draining' }), report],
    ['members in one zone', inZones, report],
  ])('for %s wait for a dead node, and for snapshots that are ahead', async (_, build, listSteps) => {
    expect(listWrites(await listSteps(build()))).not.toEqual([])
    const whileDown = await listSteps(build().down('N3'))
    expect(listWrites(whileDown)).toEqual([])
    expect(JSON.stringify(whileDown)).toMatch(/Bring n3 \(N3\) back|Start restate-server on n3/)
    const whileAhead = await listSteps(withSnapshotsAhead(build()))
    expect(listWrites(whileAhead).filter((write) => !/^snapshots create$| freeze$/.test(write))).toEqual([])
    expect(JSON.stringify(whileAhead)).toContain('explain recover')
  })

  it.each([
    ['a dead node', clusterBuilder().down('N3'), 'n3', removal],
    ['two dead nodes', five().down('N3').down('N4'), 'n3 n4', removal],
    ['only one of two dead nodes', five().down('N3').down('N4'), 'n3', []],
    [
      'one of three nodes with three copies',
      withCopies(clusterBuilder(), 3).down('N3'),
      'n3',
      ['config set'],
    ],
    [
      'a dead node that the old segments need',
      withCopiesInSegments(clusterBuilder(), 3).down('N3'),
      'n3',
      [...removal, 'logs trim'],
    ],
    ['dead nodes that could get all copies', withCopies(five(), 4).down('N3').down('N4'), 'n3 n4', []],
    [
      'a dead node next to a read-only one',
      withNode(clusterBuilder(), 2, { storageState: 'read-only' }).down('N3'),
      'n3',
      ['nodes set-storage-state'],
    ],
    ['a dead node while snapshots are ahead', withSnapshotsAhead(five().down('N3')), 'n3', []],
  ])('to remove %s', async (_, cluster, names, writes) => {
    expect(listWrites(await answer(`remove ${names}`)(cluster))).toEqual(writes)
  })
})

it('does not wait for a dead node that has been drained completely', async () => {
  const build = (storageState: string) => {
    const cluster = clusterBuilder().change(facts.nodesConfiguration, (value) => ({
      ...value,
      nodes: [...value.nodes, ...value.nodes.slice(0, 1).map((node) => ({ ...node, id: 4, name: 'n4' }))],
    }))
    return withNode(cluster, 4, {
      storageState,
      workerState: 'draining',
      metadataServerState: 'standby',
    }).lose(facts.ident, 'N4', 'RP2101')
  }
  const step = { text: 'Run:', command: 'restatectl -s n1:5122 config set --replication 2' }
  expect(await print([step], build('read-only'))).toEqual([step])
  expect(await print([step], build('read-write'))).toMatchObject([
    { command: 'restate-preflight can-i remove N4' },
  ])
})

it('sends the commands of a removal to a node that stays', async () => {
  const { report, snapshot } = await ask(five(), 'remove n1')
  const [leaving = '', staying] = snapshot.nodes.map(({ address }) => address)
  const { nextSteps } = onSameCluster(report, {}, { addresses: [leaving], addressMap: {}, tls: {} }, snapshot)
  expect(new Set(nextSteps.filter(isWrite).map(({ command }) => command?.split(' ').at(-1)))).toEqual(
    new Set([staying]),
  )
})

it.each([
  [{}, true],
  [{ select: ['health'] }, true],
  [{ gate: 'maintenance', skip: ['consistency/names-lead-to-nodes'] }, true],
  [{ gate: 'maintenance', skip: ['health/clocks-agree'] }, false],
  [{ gate: 'maintenance', select: ['health'] }, false],
] as const)('with %j, the advice to restart a node begins with can-i: %s', async (selection, isExpected) => {
  const { findings, cluster, errors } = await judge(clusterBuilder().down('N3', 'RP3001').build(), selection)
  const hung = findings.find(({ message }) => message === 'hung')?.actions ?? []
  const restart = hung.findIndex(({ text }) => text.includes('restart restate-server'))
  for (const step of [hung[restart - 1], cluster.lifecycle.nextSteps[0], errors[0]?.actions?.[0]])
    expect(step?.command === 'restate-preflight can-i restart N3').toBe(isExpected)
})

it('asks nothing before the start of a node that is gone, or of one that the metadata store needs', async () => {
  const unreadable = clusterBuilder()
    .down('N2', 'RP3001')
    .down('N3', 'RP3001')
    .lose(facts.linearizableRead, 'N1', 'RP4003')
  for (const cluster of [clusterBuilder().down('N3'), unreadable]) {
    const { findings, ...report } = await judge(cluster.build(), { select: ['health/node-alive'] })
    expect(findings).not.toEqual([])
    expect(JSON.stringify([findings, report])).not.toContain('can-i restart')
  }
})

it('says what it means if a log cannot be sealed without the node that is gone', async () => {
  const explain = async (copies: number) => {
    const cluster = withCopiesInSegments(withCopies(clusterBuilder(), 2), copies).down('N3')
    const { nextSteps } = (await ask(cluster, 'remove n3')).report
    return nextSteps.find(({ command }) => command?.includes('logs reconfigure'))?.text
  }
  expect(await explain(3)).toMatch(
    /"cannot find the tail of the loglet", .* without n3 \(N3\)\. .* bring that node back/,
  )
  expect(await explain(2)).toMatch(/keep their log servers:$/)
})

describe('while snapshots are ahead of their logs', () => {
  const freeze = (cluster: ClusterBuilder) =>
    [0, 1, 2, 3].reduce(
      (own, id) =>
        own.change(
          facts.epoch,
          (epoch) => epoch && { ...epoch, placementPolicy: { freeze: { reason: 'restore' } } },
          String(id),
        ),
      cluster,
    )

  it('no node may stop until the placement is frozen', async () => {
    const { report } = await ask(withSnapshotsAhead(clusterBuilder()), 'restart n2')
    expect(report).toMatchObject({ rule: 'snapshots-ahead', exitCode: 4 })
    expect(report.nextSteps[0]?.command).toBe('restatectl partitions placement freeze --reason restore 0-3')
    expect((await ask(freeze(withSnapshotsAhead(clusterBuilder())), 'restart n2')).report.answer).toBe('yes')
  })

  it.each([
    ['the only node', clusterBuilder({ nodes: 1 }), 'restart n1'],
    ['all workers together', clusterBuilder(), 'restart n1 n2 n3'],
    ['a node that is down already', clusterBuilder().down('N3'), 'restart n3'],
  ])('%s can restart, because that moves no replica', async (_, cluster, line) => {
    const { report } = await ask(withSnapshotsAhead(cluster), line, 120_000)
    expect(report.answer, report.because).toBe('yes')
  })
})

it('does not take a node without the worker role for one that is being removed', async () => {
  const stateOf = async (roles: readonly string[]) =>
    (await judge(withNode(five(), 5, { workerState: 'draining', roles }).build())).cluster.lifecycle.state
  expect(await stateOf(['worker', 'log-server', 'metadata-server'])).toBe('reconfiguring')
  expect(await stateOf(['log-server', 'metadata-server'])).toBe('serving')
})
