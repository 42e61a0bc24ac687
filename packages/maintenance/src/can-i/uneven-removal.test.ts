/** Removals from clusters whose nodes, logs or segments differ from each other. */
import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor, applyRule } from '../../test/answers.ts'
import { changeNodes, freezeElection, replicate, setChains, storedOn } from '../../test/changes.ts'
import { fiveNodes } from '../../test/five-nodes.ts'
import type { RuleAnswer, Question } from '../question/question.ts'
import { finishAnswerSteps } from './rules.ts'

const remove = (...nodes: readonly number[]): Question => ({ step: 'remove', nodes: new Set(nodes) })
const listCommands = (judged: RuleAnswer | null) => judged?.nextSteps.map(({ command }) => command)

const drained = { storageState: 'read-only', workerState: 'draining' } as const
/** N4 has no replicas, because there are only two partitions. */
const four = () => clusterBuilder({ nodes: 4, partitions: 2 })

const setDestination = (builder: ClusterBuilder, destination: string | null): ClusterBuilder => {
  for (const { key } of builder.build().nodes)
    builder.set(facts.settings, { 'worker.snapshots.destination': destination }, key)
  return builder
}

it.each([
  ['can get new records', setChains(four(), () => [storedOn(1, 2, 3)])],
  [
    'is read-only, but still gets the records of one log',
    setChains(changeNodes(four(), { 4: drained }), (log) => [
      log === 0 ? storedOn(1, 2, 4) : storedOn(1, 2, 3),
    ]),
  ],
])('needs the log servers of new segments to remove a node that %s', (_, builder) => {
  expect(answerFor(replicate(builder, { node: 3 }).down('N3'), remove(4))).toMatchObject({
    answer: 'no',
    because: '2 logs would have too few log servers (2 left, 3 needed)',
  })
})

it.each([
  ['is sealed permanently', [{ kind: 'sealed', permanent: true, params: null }]],
  ['has no segment', []],
] as const)('needs no log servers for a log that %s', (_, chain) => {
  const builder = setChains(four(), (log) => (log === 0 ? chain : [storedOn(1, 2, 3)]))
  expect(answerFor(replicate(builder, { node: 3 }).down('N3'), remove(4))).toMatchObject({
    answer: 'no',
    because: 'log 1 would have too few log servers (2 left, 3 needed)',
  })
})

describe('the steps', () => {
  it('begin with snapshots for a node with records only, while the leaders have not looked into their repository', () => {
    expect(listCommands(answerFor(setDestination(four(), 's3://a/b'), remove(4)))).toEqual([
      'restatectl snapshots create',
      'restate-preflight can-i remove N4',
    ])
  })

  it('drop an older segment whose trim cannot be confirmed', () => {
    const builder = setChains(four(), (log) => [storedOn(1, log === 0 ? 4 : 2), storedOn(1, 2, 3)]).down('N4')
    expect(listCommands(answerFor(builder, remove(4)))).toContain('restatectl logs trim 0 --trim-point 0')
  })

  it('warn of an unknown tail if only one log has no write quorum', () => {
    const builder = setChains(four(), (log) => [log === 0 ? storedOn(1, 4) : storedOn(1, 2, 4)]).down('N4')
    expect(answerFor(builder, remove(4)).nextSteps).toContainEqual({
      text: expect.stringContaining('cannot find the tail of the loglet'),
      command: 'restatectl logs reconfigure --log-id 0-1',
    })
  })

  it('force the storage state if one of the nodes has lost the role', () => {
    const builder = changeNodes(clusterBuilder({ nodes: 5 }), { 5: { roles: ['worker'] } })
    expect(listCommands(applyRule('node-still-used', builder, remove(4, 5)))).toContain(
      'restatectl nodes set-storage-state --nodes N4,N5 --storage-state read-only --force',
    )
  })

  it('do not force the storage state while a node has just started', () => {
    const builder = changeNodes(clusterBuilder({ nodes: 5 }), { 5: { roles: ['worker'] } })
    builder.change(facts.ident, (ident) => ({ ...ident, ageSeconds: 2 }), 'N1')
    const { situation } = answerFor(builder, remove(4, 5))
    const judged = applyRule('node-still-used', builder, remove(4, 5)) ?? expect.unreachable()
    const commands = finishAnswerSteps(judged, situation).map(({ command }) => command)
    expect(commands.filter((command) => command?.includes('set-'))).toEqual([
      'restatectl nodes set-worker-state --nodes N4,N5 --worker-state draining',
    ])
  })

  it('name the last pod if two others leave', () => {
    const usual = {
      status: 'Running',
      message: null,
      restarts: 0,
      lastExit: null,
      kubeNode: null,
      zone: null,
    }
    const pods = [1, 2, 3, 4, 5].map((id) => ({ ...usual, node: `N${id}`, name: `restate-${id}` }))
    const builder = clusterBuilder({ nodes: 5 }).set(facts.pods, { pods, error: null })
    expect(answerFor(builder, remove(3, 4)).notes[0]).toContain(
      'can only replace restate-3 and restate-4: fewer replicas would stop restate-5',
    )
    expect(answerFor(builder, { ...remove(3), step: 'stop' }).notes.join()).not.toContain('StatefulSet')
  })
})

describe('without a snapshot destination', () => {
  const judge = (builder: ClusterBuilder) =>
    applyRule('snapshots-missing', setDestination(builder, null), remove(4))
  const askAgain = 'restate-preflight can-i remove n4'

  it('a node without records can leave', () => {
    expect(judge(setChains(four(), () => [storedOn(1, 2, 3)]))).toBeNull()
  })

  it.each([
    ['at once if no node is down', freezeElection(fiveNodes(), 0), [askAgain]],
    ['at once if each of them can although a node is down', fiveNodes().down('N5'), [askAgain]],
    [
      'after that node is back if one of them cannot',
      freezeElection(fiveNodes(), 0).down('N5'),
      ['restate-preflight explain health/node-alive', askAgain],
    ],
  ])('the workers restart %s', (_, builder, commands) => {
    expect(listCommands(judge(builder))).toEqual(commands)
  })
})

describe('too few other nodes', () => {
  const withDrained = () => changeNodes(four(), { 4: drained })
  const judge = (builder: ClusterBuilder, ...nodes: readonly number[]) =>
    applyRule('too-few-nodes-left', builder, remove(...nodes))
  const lower = (flags: string) => [undefined, `restatectl config set ${flags}`]
  const onlyAdd = [undefined]

  it('do not keep a node that has no part in the replication', () => {
    expect(judge(replicate(withDrained(), { node: 4 }, { node: 4 }), 4)).toBeNull()
  })

  it.each<[string, ClusterBuilder, readonly number[], readonly (string | undefined)[]]>([
    [
      'a drained node leaves too',
      withDrained(),
      [2, 3, 4],
      lower('--log-replication 1 --partition-replication 1'),
    ],
    ['a drained node stays', withDrained(), [2, 3], lower('--log-replication 1 --partition-replication 1')],
    [
      'only log servers stay',
      changeNodes(clusterBuilder(), { 1: { roles: ['log-server'] }, 2: { roles: ['log-server'] } }),
      [3],
      onlyAdd,
    ],
    ['only a drained node stays', withDrained(), [1, 2, 3], onlyAdd],
    ['partitions need two zones', replicate(clusterBuilder(), { node: 2 }, { zone: 2 }), [2, 3], onlyAdd],
    [
      'the lost nodes could have all copies of a record',
      clusterBuilder().down('N2').down('N3'),
      [2, 3],
      onlyAdd,
    ],
  ])('get a replication that they can provide, if any, when %s', (_, builder, nodes, commands) => {
    expect(listCommands(judge(builder, ...nodes))).toEqual(commands)
  })

  it('get a warning if only the partitions would have one copy', () => {
    const builder = changeNodes(replicate(clusterBuilder(), { node: 3 }), { 2: { workerState: 'draining' } })
    expect(judge(builder, 3)?.nextSteps[1]).toEqual({
      text: expect.stringContaining('can lose data'),
      command: 'restatectl config set --log-replication 2 --partition-replication 1',
    })
  })
})
