import { facts, restatectl } from '@restate-preflight/core'
import { isWrite, keepSafeSteps } from '@restate-preflight/core/host'
import type { Ident, Loglet, RegisteredNode } from '@restate-preflight/core/model'
import { formats } from '@restate-preflight/reporters/formats'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { judge } from './judge.ts'

const withNodes = (changes: Partial<RegisteredNode> = {}): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({ ...node, binaryVersion: '9.0.0', ...changes })),
  }))
const withIdent = (changes: Partial<Ident>, binaryVersion = '9.0.0'): ClusterBuilder =>
  withNodes({ binaryVersion }).change(facts.ident, (ident) => ({ ...ident, ...changes }), 'N2')
const withProvider = (name: string): ClusterBuilder =>
  withNodes().change(facts.logs, (logs) => ({ ...logs, defaultProvider: { kind: 'unknown' as const, name } }))
const withUnreadableLoglets = (name: string): ClusterBuilder => {
  const loglet: Loglet = { kind: 'unreadable', name, reason: 'any' }
  return withNodes().change(facts.logs, (all) => ({
    ...all,
    logs: all.logs.map((log) => ({ ...log, chain: log.chain.map((segment) => ({ ...segment, loglet })) })),
  }))
}

describe('a version that is newer than the table', () => {
  const line = /The cluster runs Restate/g
  const reportOn = (binaryVersion: string) =>
    judge(withNodes({ binaryVersion }).build(), { select: ['health/node-alive'] })

  it.for(['pretty', 'markdown', 'html'] as const)(
    'gets one line in %s, also if it is a patch release',
    async (format) => {
      const print = await formats[format].load()
      for (const version of ['9.0.0', '1.8.99']) {
        const report = await reportOn(version)
        expect([print(report).match(line)?.length, report.grade.letter, report.gate.exitCode]).toEqual([
          1,
          'A',
          0,
        ])
      }
      expect(print(await reportOn('1.8.2'))).not.toMatch(line)
    },
  )

  it('leaves a quiet pass quiet', async () => {
    const print = await formats.pretty.load()
    expect(print(await reportOn('9.0.0'), { problemsOnly: true })).toMatch(/^✓.*\n$/)
  })
})

describe('writes', () => {
  const write = { text: 'Seal the log:', command: restatectl('logs', 'seal', '--log-id', '0') }
  const read = { text: 'List the logs:', command: restatectl('logs', 'list') }

  it.for([
    ['storage state', withNodes({ storageState: 'unknown' })],
    ['storage state of a patch release', withNodes({ storageState: 'unknown', binaryVersion: '1.8.99' })],
    ['worker state', withNodes({ workerState: 'unknown' })],
    ['metadata server state', withNodes({ metadataServerState: 'unknown' })],
    ['default provider', withProvider('tiered')],
    ['provider of a segment', withUnreadableLoglets('tiered')],
    ['status of a node', withIdent({ status: 'unknown' })],
    ['status of a log server', withIdent({ logServerStatus: 'unknown' })],
    ['status of a metadata server', withIdent({ metadataServerStatus: 'unknown' })],
    ['gossip state', withNodes().set(facts.gossip, { nodes: [{ id: 2, state: 'unknown' }] }, 'N1')],
    [
      'replay status',
      withNodes().change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'alive'
              ? {
                  ...node,
                  partitions: node.partitions.map((one) => ({ ...one, replayStatus: 'unknown' as const })),
                }
              : node,
          ),
        }),
        'N1',
      ),
    ],
  ] as const)('are withheld for an unknown %s', async ([, builder]) => {
    const snapshot = builder.build()
    const { findings, cluster } = await judge(snapshot)
    expect(
      [...findings.flatMap(({ actions }) => actions), ...cluster.lifecycle.nextSteps].filter(isWrite),
    ).toEqual([])
    expect(keepSafeSteps([read, write], snapshot)).toEqual([
      { text: expect.stringContaining('Upgrade restate-preflight') },
      read,
    ])
    expect(keepSafeSteps([read], snapshot)).toEqual([read])
  })

  it.for([
    ['a newer version with known states', withNodes()],
    ['a role that the node does not run', withIdent({ roles: ['worker'], logServerStatus: 'unknown' })],
    ['a node that starts', withIdent({ status: 'starting-up', workerStatus: 'unknown' })],
    ['a status that a known version has not set', withIdent({ workerStatus: 'unknown' }, '1.8.1')],
    ['logs without a recorded provider', withProvider('not recorded')],
    ['damaged parameters of a known provider', withUnreadableLoglets('replicated')],
  ] as const)('are kept for %s', ([, builder]) => {
    expect(keepSafeSteps([write], builder.build())).toEqual([write])
  })
})
