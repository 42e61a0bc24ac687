import { facts } from '@restate-preflight/core'
import type { Loglet } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'
import type { RuleAnswer } from '../question/question.ts'

const remove = (builder: ClusterBuilder, nodes: readonly number[]): RuleAnswer =>
  answerFor(builder, { step: 'remove', nodes: new Set(nodes) })

describe('can-i remove', () => {
  it('lists what is left on the node, and the commands that move it away', () => {
    const { answer, because, blockers, nextSteps } = remove(clusterBuilder({ nodes: 4 }), [4])
    expect({ answer, because }).toEqual({
      answer: 'no',
      because: 'n4 (N4) still has replicas of 2 partitions',
    })
    expect(blockers.map(({ subsystem, count }) => [subsystem, count])).toEqual([
      ['partitions', 2],
      ['logs', 4],
      ['metadata', 1],
    ])
    expect(nextSteps.map(({ command }) => command)).toEqual([
      'restatectl snapshots create',
      'restatectl nodes set-worker-state --nodes N4 --worker-state draining',
      'restatectl nodes set-storage-state --nodes N4 --storage-state read-only',
      'restatectl logs reconfigure --log-id 0-3',
      'restatectl metadata-server remove-node N4',
      'restate-preflight wait --for consistency/replicas-settled',
      'restatectl snapshots create --trim-log',
      'restate-preflight can-i remove N4 --wait 1m',
    ])
  })

  it('names the nodes that must be running', () => {
    expect(remove(clusterBuilder(), [3]).nextSteps[1]?.text).toMatch(
      /^n1 \(N1\) and n2 \(N2\) must be running/,
    )
  })

  it('only takes snapshots while the leaders have not looked into their repository', () => {
    const builder = clusterBuilder().set(facts.settings, { 'worker.snapshots.destination': 's3://a/b' }, 'N1')
    expect(remove(builder, [3]).nextSteps.map(({ command }) => command)).toEqual([
      'restatectl snapshots create',
      'restate-preflight can-i remove N3',
    ])
  })

  it('notes if logs would need all remaining log servers', () => {
    const builder = clusterBuilder({ nodes: 5 }).change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication: { node: 3 }, targetNodesetSize: 0 },
    }))
    expect(remove(builder, [4, 5]).notes).toContain(
      'Afterwards, logs need all remaining log servers, and none of them can stop.',
    )
    expect(remove(builder, [5]).notes).toEqual([])
  })

  it('unfreezes partitions that would stay, and names only nodes with the role in each command', () => {
    const builder = clusterBuilder({ nodes: 5 }).change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 5 ? { ...node, roles: ['log-server'], workerState: 'active' as const } : node,
      ),
    }))
    for (const partition of ['0', '1', '2', '3'])
      builder.change(
        facts.epoch,
        (epoch) =>
          epoch && {
            ...epoch,
            current: { ...epoch.current, replicaSet: [1, 4] },
            placementPolicy: partition === '2' ? { freeze: { reason: 'test' } } : null,
          },
        partition,
      )
    const commands = remove(builder, [4, 5]).nextSteps.map(({ command }) => command)
    expect(commands).toContain('restatectl nodes set-worker-state --nodes N4 --worker-state draining')
    expect(commands).toContain('restatectl partitions placement unfreeze 2')
  })

  it('first asks for a snapshot destination, because the steps cannot be completed without one', () => {
    const builder = clusterBuilder({ nodes: 4 })
    for (const node of ['N1', 'N2', 'N3'])
      builder.set(facts.settings, { 'worker.snapshots.destination': null }, node)
    expect(remove(builder, [4])).toMatchObject({
      answer: 'no',
      because:
        'the removal requires snapshots, but n1 (N1), n2 (N2) and n3 (N3) have no snapshot destination',
      nextSteps: [{ command: 'restate-preflight can-i remove n4' }],
    })
  })

  it('takes a dead node out of the quorums before its workers restart for snapshots', () => {
    const builder = clusterBuilder({ nodes: 4 }).down('N3')
    for (const node of ['N1', 'N2', 'N4'])
      builder.set(facts.settings, { 'worker.snapshots.destination': null }, node)
    expect(
      remove(builder, [3])
        .nextSteps.map(({ command }) => command)
        .slice(-3),
    ).toEqual([
      'restatectl logs reconfigure --log-id 0-3',
      'restatectl metadata-server remove-node N3',
      'restate-preflight can-i remove n3',
    ])
  })

  it('does not give up the quorum of the metadata store', () => {
    const { answer, because, nextSteps } = remove(clusterBuilder().down('N3'), [2])
    expect({ answer, because }).toEqual({
      answer: 'no',
      because:
        'the metadata store would lose its quorum (1 server left running, 2 needed during the removal)',
    })
    expect(nextSteps.map(({ command }) => command)).toEqual(['restate-preflight can-i remove n2 --wait 5m'])
  })

  const withLogCopies = (builder: ClusterBuilder, node: number) =>
    builder.change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication: { node }, targetNodesetSize: 0 },
    }))

  it.each([
    [withExternalMetadata(clusterBuilder()), '1 left, 2 needed'],
    [withLogCopies(clusterBuilder({ nodes: 4 }), 3), '2 left, 3 needed'],
  ])('does not move logs to a log server that is down', (builder, servers) => {
    expect(remove(builder, [1]).nextSteps.length).toBeGreaterThan(1)
    const { answer, because, nextSteps } = remove(builder.down('N3'), [1])
    expect({ answer, because }).toEqual({
      answer: 'no',
      because: `4 logs would have too few log servers (${servers})`,
    })
    expect(nextSteps).toEqual([
      { text: 'Bring n3 (N3) back, then ask again:', command: 'restate-preflight can-i remove n1 --wait 5m' },
    ])
  })

  it('gives new segments the configured replication if the logs still have another one', () => {
    const { nextSteps } = remove(withLogCopies(clusterBuilder(), 1), [3])
    expect(nextSteps.map(({ command }) => command)).toContain(
      "restatectl logs reconfigure --log-id 0-3 --replication '{node: 1}'",
    )
  })

  it('gives new segments the configured replication if only one log has another one', () => {
    const withCopies = (loglet: Loglet): Loglet =>
      loglet.kind === 'replicated' ? { ...loglet, replication: { node: 1 } } : loglet
    const builder = clusterBuilder({ nodes: 4 }).change(facts.logs, (value) => ({
      ...value,
      logs: value.logs.map((log, index) =>
        index > 0
          ? log
          : { ...log, chain: log.chain.map((one) => ({ ...one, loglet: withCopies(one.loglet) })) },
      ),
    }))
    expect(remove(builder, [4]).nextSteps.map(({ command }) => command)).toContain(
      "restatectl logs reconfigure --log-id 0-3 --replication '{node: 2}'",
    )
  })

  it('does not need a log server that is down if it leaves itself, or if the other node stores no logs', () => {
    const builder = withLogCopies(clusterBuilder({ nodes: 4 }), 3).down('N3')
    expect(remove(builder, [3]).because).toBe('n3 (N3) still has replicas of 2 partitions')
    const readOnly = drained().down('N3')
    expect(remove(withLogCopies(readOnly, 3), [4]).answer).toBe('yes')
  })

  it('reduces the metadata store to one member', () => {
    const oneCopy = clusterBuilder({ nodes: 2 })
      .change(facts.partitionTable, (table) => ({ ...table, replication: { node: 1 } }))
      .change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'replicated' as const, replication: { node: 1 }, targetNodesetSize: 0 },
      }))
    const { answer, nextSteps } = remove(oneCopy, [2])
    expect(answer).toBe('no')
    expect(nextSteps.map(({ command }) => command)).toContain('restatectl metadata-server remove-node N2')
  })

  it('does not remove running members before dead ones, after which there would be no quorum', () => {
    const { answer, because } = remove(clusterBuilder({ nodes: 5 }).down('N4').down('N5'), [3, 4, 5])
    expect({ answer, because }).toEqual({
      answer: 'no',
      because:
        'the metadata store would lose its quorum (2 servers left running, 3 needed during the removal)',
    })
  })

  it('does not remove members while they have no quorum', () => {
    const { because } = remove(clusterBuilder({ nodes: 4 }).down('N3').down('N4'), [3, 4])
    expect(because).toBe(
      'the metadata store would lose its quorum (2 servers left running, 3 needed during the removal)',
    )
  })

  it.each([
    [
      'logs',
      (builder: ClusterBuilder) =>
        builder.change(facts.logs, (logs) => ({
          ...logs,
          defaultProvider: { kind: 'replicated' as const, replication: { node: 4 }, targetNodesetSize: 0 },
        })),
    ],
    [
      'partitions',
      (builder: ClusterBuilder) =>
        builder.change(facts.partitionTable, (table) => ({ ...table, replication: { node: 4 } })),
    ],
  ])('does not drain a node without which the copies of %s do not fit', (subsystem, change) => {
    expect(remove(change(clusterBuilder({ nodes: 4 })), [4])).toMatchObject({
      answer: 'no',
      because: `the other nodes are too few for the replication of ${subsystem} ({node: 4})`,
      nextSteps: [
        { text: 'Add another node first.' },
        {
          command: `restatectl config set ${subsystem === 'logs' ? '--log-replication 2' : '--partition-replication 3'}`,
        },
      ],
    })
  })

  it('offers one copy for the last node, and names its cost', () => {
    expect(remove(clusterBuilder(), [2, 3]).nextSteps[1]).toMatchObject({
      text: expect.stringContaining('can lose data'),
      command: 'restatectl config set --log-replication 1 --partition-replication 1',
    })
  })

  it.each([
    ['two of three', 3, [2, 3]],
    ['three of five', 5, [3, 4, 5]],
  ])('only asks for the metadata store if %s nodes are gone', (_, nodes, gone) => {
    const builder = clusterBuilder({ nodes })
    for (let id = 1; id <= nodes; id++) builder.lose(facts.linearizableRead, `N${id}`, 'RP4099')
    for (const id of gone) builder.down(`N${id}`)
    expect(remove(builder, gone)).toMatchObject({
      answer: 'no',
      nextSteps: [{ command: 'restate-preflight status' }],
    })
  })

  it('moves the only copy of partitions away', () => {
    const builder = clusterBuilder({ nodes: 4 }).change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [4] } },
      '0',
    )
    expect(remove(builder, [4]).because).toBe('n4 (N4) still has replicas of 3 partitions')
  })

  it('refuses the last node', () => {
    expect(remove(clusterBuilder({ nodes: 1 }), [1]).answer).toBe('no')
  })

  /** N4 has nothing and gets nothing, like a node that was drained. */
  const drained = (): ClusterBuilder =>
    clusterBuilder({ nodes: 3 }).change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: [
        ...configuration.nodes,
        ...configuration.nodes.slice(0, 1).map((node) => ({
          ...node,
          id: 4,
          name: 'n4',
          metadataServerState: 'standby' as const,
          storageState: 'read-only' as const,
          workerState: 'draining' as const,
        })),
      ],
    }))

  const inPods = (builder: ClusterBuilder, ...nodes: readonly string[]) => {
    const usual = {
      status: 'Running',
      message: null,
      restarts: 0,
      lastExit: null,
      kubeNode: null,
      zone: null,
    }
    const pods = nodes.map((node, index) => ({ ...usual, node, name: `restate-${index + 7}` }))
    return builder.set(facts.pods, { pods, error: null })
  }

  it('lowers the replicas for the last pod, and then deletes only its volume claim', () => {
    expect(remove(inPods(drained(), 'N2', 'N1', 'N3', 'N4'), [4])).toMatchObject({
      notes: [],
      nextSteps: [
        {
          text: expect.stringContaining('Lower the replicas'),
          command: 'restatectl nodes remove --nodes N4',
        },
        { command: 'kubectl delete pvc storage-restate-10' },
      ],
    })
  })

  it('replaces any other pod, and says so from the first answer on', () => {
    const [first, last] = [clusterBuilder({ nodes: 4 }), drained()].map((builder) =>
      remove(inPods(builder, 'N2', 'N1', 'N4', 'N3'), [4]),
    )
    expect(first?.notes[0]).toContain('can only replace restate-9: fewer replicas would stop restate-10')
    expect(JSON.stringify(last)).not.toContain('Lower the replicas')
    expect(last?.nextSteps.map(({ command }) => command)).toEqual([
      'restatectl nodes remove --nodes N4',
      'kubectl delete pvc storage-restate-9 --wait=false',
      'kubectl delete pod restate-9',
    ])
  })

  it('says yes once nothing is left', () => {
    expect(remove(drained(), [4])).toMatchObject({
      answer: 'yes',
      nextSteps: [{ command: 'restatectl nodes remove --nodes N4' }],
    })
  })

  it('says no while a partition is moving to a drained node', () => {
    const builder = drained().change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, next: { ...epoch.current, replicaSet: [1, 4] } },
      '0',
    )
    expect(remove(builder, [4])).toMatchObject({
      answer: 'no',
      blockers: [{ subsystem: 'partitions', count: 1 }],
    })
  })

  it.each([
    [{ workerState: 'active' as const }, 'N4 can still get partitions', /--worker-state draining$/],
    [{ storageState: 'read-write' as const }, 'N4 can still get logs', /--storage-state read-only$/],
  ])('says no while an idle node could get work: %o', (state, because, command) => {
    const idle = drained().change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => (node.id === 4 ? { ...node, ...state } : node)),
    }))
    const judged = remove(idle, [4])
    expect(judged).toMatchObject({ answer: 'no', because })
    expect(judged.nextSteps[0]?.command).toMatch(command)
  })

  it('knows from the nodes configuration that the node votes, if no metadata server could be read', () => {
    const voting = drained().change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({ ...node, metadataServerState: 'member' as const })),
    }))
    for (const node of ['N1', 'N2', 'N3']) voting.lose(facts.metadataServer, node)
    expect(remove(voting, [4])).toMatchObject({
      answer: 'no',
      because: 'N4 still votes in the metadata store',
    })
  })

  it('says unknown if it could not read where a partition is', () => {
    expect(remove(drained().lose(facts.epoch, '2'), [4])).toMatchObject({
      answer: 'unknown',
      because: 'it could not be read which nodes have replicas of 1 partition',
      nextSteps: [{ command: 'restate-preflight status' }],
    })
  })

  it.each<Loglet>([
    { kind: 'local', params: '0' },
    { kind: 'unreadable', name: 'tape', reason: 'a new kind' },
  ])('does not say yes if the node could have the only copy of a log: $kind', (loglet) => {
    const builder = drained().change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) => ({ ...segment, loglet })),
      })),
    }))
    expect(remove(builder, [4])).toMatchObject({
      answer: 'no',
      because: 'N4 could have the only copy of 4 logs',
    })
  })
})
