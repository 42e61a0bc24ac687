import { type ActionDraft, facts, preflight, restatectl } from '@restate-preflight/core'
import { findDownNodes, keepSafeSteps, toAction } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder, seeingDead } from '../src/index.ts'
import { changeNodes, seeReplicas, setChain } from './what-if-clusters.ts'

const write = (...args: readonly string[]): ActionDraft => ({ text: 'Run:', command: restatectl(...args) })
const setState = (nodes: string, state: string) =>
  write('nodes', 'set-storage-state', '--nodes', nodes, '--storage-state', state)
const replicate = write('config', 'set', '--replication', '2')

const listCommands = (
  builder: ClusterBuilder,
  steps: readonly ActionDraft[],
  leaving: readonly number[] = [],
) =>
  keepSafeSteps(steps, builder.build(), { leaving: new Set(leaving) }).map((step) => toAction(step).command)

const askToRemove = (nodes: string) => `restate-preflight can-i remove ${nodes}`

it('counts a node as down that only sees itself alive', () => {
  const builder = clusterBuilder()
  for (const admin of ['N1', 'N2']) builder.change(facts.clusterState, seeingDead(3), admin)
  expect([...findDownNodes(builder.build())]).toEqual([3])
})

it('keeps a question after a write that has to wait for a node', () => {
  const ask = { text: 'Then ask:', command: preflight('can-i', 'stop', 'N1') }
  const check = { text: 'Then check:', command: preflight('check') }
  expect(listCommands(clusterBuilder().down('N3'), [replicate, check, ask])).toEqual([
    askToRemove('N3'),
    'restate-preflight can-i stop N1',
  ])
})

it('waits for a node that is down if it cannot be read what the node has', () => {
  expect(listCommands(clusterBuilder().down('N3').lose(facts.logs), [replicate])).toEqual([askToRemove('N3')])
})

it('moves copies only if all nodes that are down leave', () => {
  const builder = clusterBuilder({ nodes: 5 }).down('N4').down('N5')
  expect(listCommands(builder, [replicate], [5])).toEqual([askToRemove('N4 N5')])
  expect(listCommands(builder, [replicate], [4, 5])).toEqual(['restatectl config set --replication 2'])
})

it.each([
  ['changes the replication', replicate],
  ['seals a log', write('logs', 'seal', '--log-id', '0')],
])('holds back a step that %s while a snapshot is ahead of its log', (_, step) => {
  const ahead = seeReplicas(clusterBuilder({ partitions: 1 }), 3, (id) =>
    id === 1 ? { archivedLsn: '9000' } : null,
  )
  expect(listCommands(ahead, [step])).toEqual(['restate-preflight explain recover'])
})

it.each([
  ['N3', 'read-write', 'restatectl nodes set-storage-state --nodes N3 --storage-state read-write'],
  ['N3', 'read-only', askToRemove('N3')],
  ['N2,N3', 'read-write', askToRemove('N3')],
])('only changes a storage state that keeps a node from starting: %s to %s', (nodes, state, command) => {
  const builder = changeNodes(clusterBuilder(), {
    2: { storageState: 'read-only' },
    3: { storageState: 'disabled' },
  })
  expect(listCommands(builder.down('N3'), [setState(nodes, state)])).toEqual([command])
})

it('does not let another write pass with the one that lets a node start', () => {
  const builder = changeNodes(clusterBuilder(), { 3: { storageState: 'disabled' } }).down('N3')
  const both = {
    text: 'Run:',
    command: `${toAction(setState('N3', 'read-write')).command} && restatectl config set --replication 2`,
  }
  expect(listCommands(builder, [both])).toEqual([askToRemove('N3')])
})

it.each([facts.nodesConfiguration, facts.partitionTable])(
  'keeps the steps for a cluster with a local log if $id cannot be read',
  (fact) => {
    const builder = setChain(clusterBuilder(), 0, { kind: 'local', params: '0' }).lose(fact)
    expect(listCommands(builder, [write('snapshots', 'create')])).toEqual(['restatectl snapshots create'])
  },
)
