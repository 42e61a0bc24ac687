/** Each source of evidence is tried while it works, while it fails, and while it covers only some partitions. */
import { createServer } from 'node:http'
import { invocations, openCalls } from '@restate-preflight/testkit'
import type { SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { beforeEach, describe, expect, it } from 'vitest'
import { forwardTo } from './admin-proxy.ts'
import { configFile, enterWorkspace, listen, readReport, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

/** The source of the evidence, and the exit code. */
const ask = async (cluster: object, args = 'pre-deploy') => {
  writeJson(configFile, { clusters: { shop: cluster } })
  const { evidence, gate } = await readReport(`gate ${args}`)
  return [evidence?.source, gate.exitCode]
}

/** Each partition runs on one of the workers n2 and n3, which n1 does not need in order to answer. */
const startWithout = async (killed: readonly string[]): Promise<SimulatedCluster> => {
  const cluster = await startCluster({
    nodes: [
      { roles: ['admin', 'http-ingress', 'log-server', 'metadata-server'] },
      { roles: ['worker'] },
      { roles: ['worker'] },
    ],
    replication: 1,
    services: { invocations: invocations([openCalls()]) },
  })
  for (const node of killed) await cluster.kill(node)
  // With time, a remaining worker would take over all partitions.
  if (killed.length === 2) await cluster.settle()
  return cluster
}

const counts = /^(?!.*restate-preflight: partitions)./
const allQueries = /./

const startProxy = async (cluster: SimulatedCluster, failing?: RegExp): Promise<string> =>
  `http://${await listen(createServer(forwardTo(cluster, failing)))}`

describe('through the Admin API', () => {
  it.for([
    ['the counts answer', undefined, [], ['query', 0]],
    ['only the simple query answers', counts, [], ['query', 0]],
    ['all queries fail', allQueries, [], [null, 3]],
    ['the simple query reaches some partitions', counts, ['n3'], [null, 3]],
    ['the counts reach some partitions', undefined, ['n3'], [null, 3]],
  ] as const)('if %s', async ([, failing, killed, expected]) => {
    expect(await ask({ adminUrl: await startProxy(await startWithout(killed), failing) })).toEqual(expected)
  })

  it('can be waived with --fail-on-unknown never', async () => {
    const url = await startProxy(await startWithout([]), allQueries)
    expect(await ask({ adminUrl: url }, 'pre-deploy --fail-on-unknown never')).toEqual([null, 0])
  })
})

describe.for(['probes', 'leaders'])('%s, while queries fail', (source) => {
  const checks = 'health/calls-answered health/partition-led'
  const connect = async (killed: readonly string[]) => {
    const cluster = await startWithout(killed)
    return {
      addresses: [cluster.node('n1').address],
      adminUrl: await startProxy(cluster, allQueries),
      ingress: { probes: source === 'probes' },
    }
  }

  it('show that a cluster works, but not that its services do', async () => {
    const cluster = await connect([])
    expect(await ask(cluster, checks)).toEqual([source, 0])
    expect(await ask(cluster, 'services')).toEqual([null, 3])
  })

  it.for([[['n3']], [['n2', 'n3']]])('show nothing without the workers %j', async ([killed = []]) => {
    expect(await ask(await connect(killed), checks)).toEqual([null, 1])
  })
})

it.for([
  ['health/calls-answered', true],
  ['services/calls-start', true],
  ['health/node-alive', false],
] as const)('a run of only %s needs evidence: %s', async ([check, isNeeded]) => {
  expect((await readReport(`gate ${check} --from healthy.json`)).evidence).toMatchObject({ isNeeded })
})
