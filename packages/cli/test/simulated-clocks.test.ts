import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import { isCounted } from '@restate-preflight/core/host'
import { type Report, systemClock } from '@restate-preflight/engine'
import { canI } from '@restate-preflight/maintenance'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { checkSimulated } from './simulated.ts'

const startsAt = new Date('2026-01-01T12:00:00Z')

const counted = ({ findings }: Report) => findings.filter(isCounted).map(({ summary }) => summary)

const named = (cluster: SimulatedCluster, name: string) => `${name} (N${cluster.node(name).id})`

const canStop = async (cluster: SimulatedCluster, name: string) => {
  const [now, sleep] = [() => cluster.now(), (ms: number) => cluster.advance(ms)]
  await using live = openCluster({ addresses: parseAddresses(cluster.addresses.join(',')), now, sleep })
  const { report } = await canI({
    source: {
      live: true,
      collect: ({ needs, silent, signal }) => live.collect({ needs, skip: silent, signal }),
    },
    checks: [],
    step: 'stop',
    nodes: { names: [name] },
    tool: { name: 'restate-preflight', version: '0.0.0' },
    signal: new AbortController().signal,
    clock: { ...systemClock, now: () => now().getTime(), sleep },
  })
  return report
}

it('a clock that is behind fails the default check, and explains the findings about gossip', async () => {
  await using cluster = await simulate({ startsAt })
  await cluster.setClock('n3', -30_000)
  const finding = expect.stringMatching(/^The clock of n3 \(N\d\) is \d\d s behind the other nodes$/)
  const { report } = await checkSimulated(cluster)
  expect([report.gate.exitCode, report.cluster.tolerance?.survives, counted(report)]).toEqual([
    1,
    0,
    [finding],
  ])

  const { report: audit } = await checkSimulated(cluster, { costly: true })
  expect(counted(audit)).toEqual([finding])
  expect(audit.findings.flatMap(({ check, causedBy }) => (causedBy === null ? [] : [check])).sort()).toEqual([
    'consistency/gossip-matches-polling',
    'health/failure-detector-sees-peers',
  ])

  await cluster.setClock('n3', 0)
  expect(counted((await checkSimulated(cluster, { costly: true })).report)).toEqual([])
})

it('can-i allows stopping only the node with the wrong clock', async () => {
  await using cluster = await simulate({ startsAt })
  await cluster.setClock('n3', -30_000)
  expect(await canStop(cluster, 'n2')).toMatchObject({
    answer: 'not-now',
    rule: 'node-disputed',
    because: expect.stringContaining(`the cluster would need ${named(cluster, 'n3')}, but its clock is `),
  })
  expect(await canStop(cluster, 'n3')).toMatchObject({ answer: 'yes' })
})

it('the clock of a node without the admin role is read from its headers', async () => {
  await using cluster = await simulate({ startsAt, nodes: [{}, {}, {}, { roles: ['worker', 'log-server'] }] })
  await cluster.setClock('n4', 60_000)
  expect(counted((await checkSimulated(cluster)).report)).toEqual([
    expect.stringMatching(/^The clock of n4 \(N\d\) is \d\d s ahead of the other nodes$/),
  ])
})

it('nodes that agree are healthy, even if this machine has another time', async () => {
  await using cluster = await simulate({ startsAt })
  for (const { name } of cluster.nodes) await cluster.setClock(name, 3_600_000)
  const { report } = await checkSimulated(cluster)
  expect(counted(report)).toEqual([])
  expect(report.checks).toContainEqual(
    expect.objectContaining({ id: 'health/clocks-agree', outcome: 'pass' }),
  )
})
