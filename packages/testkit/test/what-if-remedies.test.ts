import { facts, type Loss } from '@restate-preflight/core'
import { remediesFor } from '@restate-preflight/core/helpers'
import type { Loglet, RegisteredNode } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder, withLocalLogs } from '../src/index.ts'
import {
  changeNodes,
  partsIn,
  replicateLogs,
  setChain,
  setDestinations,
  storedOn,
} from './what-if-clusters.ts'

/** The command of each step, or else the first words of its text. */
const listRemedies = (builder: ClusterBuilder, kind: Loss['kind'], ids = ['0']) =>
  remediesFor(partsIn(builder), { kind, ids }).map(
    ({ text, command }) => command ?? text.split(' ', 4).join(' '),
  )

const three = () => clusterBuilder()
const four = () => clusterBuilder({ nodes: 4 })
const withN3 = (change: Partial<RegisteredNode>) => changeNodes(three(), { 3: change })
const nothingToChange = ['Enough copies are configured.', 'If there are enough']

it('adds as many metadata servers as are missing for three members', () => {
  const standby = { metadataServerState: 'standby' } as const
  const builder = changeNodes(four(), { 2: standby, 3: standby, 4: standby })
  expect(listRemedies(builder, 'no-quorum')).toEqual(['restatectl metadata-server add-node N2 N3'])
})

const narrow = (builder: ClusterBuilder) => setChain(builder, 0, storedOn(1, 2))
const withCopies = (node: number) =>
  setChain(three(), 0, { ...storedOn(1, 2, 3), replication: { node } } as Loglet)
const admit = (node: string) => `restatectl nodes set-storage-state --node ${node} --storage-state read-write`

it.each<[string, ClusterBuilder, readonly string[]]>([
  ['its segment lacks a log server', narrow(three()), ['restatectl logs reconfigure --log-id 0']],
  [
    'its segment has fewer log servers than are configured',
    narrow(four()).change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication: { node: 2 }, targetNodesetSize: 4 },
    })),
    ['restatectl logs reconfigure --log-id 0 --nodeset N1,N2,N3,N4'],
  ],
  [
    'its segment has one copy instead of two',
    withCopies(1),
    ["restatectl logs reconfigure --log-id 0 --replication '{node: 2}'"],
  ],
  [
    'its segment has three copies instead of two',
    withCopies(3),
    ["restatectl logs reconfigure --log-id 0 --replication '{node: 2}'"],
  ],
  [
    'its next segment would need N1 too',
    changeNodes(narrow(three()), { 2: { storageState: 'read-only' } }),
    [admit('N2')],
  ],
  [
    'its next segment would have one copy',
    replicateLogs(narrow(three()), { node: 1 }),
    ['restatectl config set --log-replication 2'],
  ],
  ['it is sealed', setChain(three(), 0, { kind: 'sealed', permanent: false, params: null }), nothingToChange],
  ['it is local', withLocalLogs(three()), ['restate-preflight explain provisioning/log-provider-replicated']],
  ['a log server is gone', withN3({ storageState: 'gone' }), [`${admit('N3')} --force`]],
  ['a node has lost the role', withN3({ storageState: 'read-only', roles: ['worker'] }), nothingToChange],
  [
    'it needs all log servers, and another node is only a worker',
    changeNodes(replicateLogs(four(), { node: 3 }), {
      4: { storageState: 'provisioning', roles: ['worker'] },
    }),
    ['restatectl config set --log-replication 2'],
  ],
  [
    'it needs all log servers, and another one is read-only',
    changeNodes(replicateLogs(four(), { node: 3 }), { 4: { storageState: 'read-only' } }),
    [admit('N4')],
  ],
  ['it needs all zones', replicateLogs(three(), { zone: 3, node: 3 }), ['Run nodes in more']],
])('helps a log with too few log servers if %s', (_, builder, steps) => {
  expect(listRemedies(builder, 'too-few-log-servers')).toEqual(steps)
})

it('offers new segments only if they help all of the logs', () => {
  expect(listRemedies(narrow(three()), 'too-few-log-servers', ['0', '1'])).toEqual(nothingToChange)
})

const [own, other] = ['s3://own', 's3://other']
const activate = 'restatectl nodes set-worker-state --node N3 --worker-state active'
const draining = { workerState: 'draining' } as const

const byRegion = () => {
  const builder = changeNodes(three(), {
    1: { location: 'eu' },
    2: { location: 'eu' },
    3: { location: 'us' },
  })
  for (const [node, destination] of Object.entries({ N1: own, N2: own, N3: other }))
    builder.set(
      facts.settings,
      { 'worker.snapshots.destination': destination, 'worker.trim-delay-interval': '1h' },
      node,
    )
  return builder
}

const oneCopy = (builder: ClusterBuilder) =>
  builder.change(facts.partitionTable, (table) => ({ ...table, replication: { node: 1 } }))

const frozen = () =>
  three().change(
    facts.epoch,
    (epoch) => epoch && { ...epoch, placementPolicy: { freeze: { reason: 'restore' } } },
    '0',
  )

it.each<[string, ClusterBuilder, readonly string[]]>([
  [
    'a worker has another repository',
    setDestinations(three(), own, own, other),
    ['Give all workers the', ...nothingToChange],
  ],
  ['a worker does not report its repository', setDestinations(three(), own, own, undefined), nothingToChange],
  ['each region has a repository', byRegion(), nothingToChange],
  [
    'a worker with another repository is draining',
    setDestinations(withN3(draining), own, own, other),
    [activate],
  ],
  ['a worker is disabled', withN3({ workerState: 'disabled' }), [activate]],
  ['its placement is frozen', frozen(), ['restatectl partitions placement unfreeze 0']],
  ['it has one copy', oneCopy(three()), ['restatectl config set --partition-replication 2']],
  [
    'it has one copy and one worker',
    oneCopy(changeNodes(three(), { 2: draining, 3: draining })),
    ['Run at least three'],
  ],
])('helps a partition without a replica if %s', (_, builder, steps) => {
  expect(listRemedies(builder, 'no-replica')).toEqual(steps)
})
