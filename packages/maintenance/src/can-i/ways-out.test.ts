import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder, seeingDead } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'
import type { RuleAnswer } from '../question/question.ts'

const askToStop = (builder: ClusterBuilder, node: number): RuleAnswer =>
  answerFor(builder, { step: 'stop', nodes: new Set([node]) })

describe('the way out if a node cannot stop', () => {
  it('names a node that runs, but whose log server does not work', () => {
    const failed = clusterBuilder().change(
      facts.ident,
      (ident) => ({ ...ident, logServerStatus: 'failsafe' as const }),
      'N3',
    )
    expect(askToStop(failed, 1)).toMatchObject({
      answer: 'no',
      because: '4 logs would have too few log servers (1 left, 2 needed)',
      nextSteps: [
        {
          text: 'A role of n3 (N3) does not work. Find out which one:',
          command: 'restate-preflight check health/roles-ready',
        },
        { text: 'Then ask again:', command: 'restate-preflight can-i stop n1 --wait 5m' },
      ],
    })
  })

  it('names a node that runs, but that the other nodes cannot reach', () => {
    const zombie = clusterBuilder()
    for (const node of ['N1', 'N2']) zombie.change(facts.clusterState, seeingDead(3), node)
    expect(askToStop(zombie, 1)).toMatchObject({
      answer: 'no',
      nextSteps: [
        {
          text: 'n3 (N3) runs, but is cut off from the other nodes. Find out why:',
          command: 'restate-preflight status',
        },
        { text: 'Then ask again:', command: 'restate-preflight can-i stop n1 --wait 5m' },
      ],
    })
  })

  it('does not advise to configure two copies that are configured already', () => {
    const readOnly = clusterBuilder()
      .change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) =>
          node.id === 3 ? { ...node, storageState: 'read-only' as const } : node,
        ),
      }))
      .change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'replicated' as const, replication: { node: 2 }, targetNodesetSize: 0 },
      }))
    expect(askToStop(readOnly, 1)).toMatchObject({
      answer: 'no',
      nextSteps: [{ command: 'restatectl nodes set-storage-state --node N3 --storage-state read-write' }],
    })
  })

  // Seen on 1.8.1: an idle log kept the segment from the time when only two log servers had joined.
  it.for([
    [[1], 'restatectl logs reconfigure --log-id 1'],
    [[1, 3], 'restatectl logs reconfigure --log-id 1 --log-id 3'],
  ] as const)('renews the segments of the logs %j, which leave out a log server', ([ids, command]) => {
    const narrow = clusterBuilder().change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) =>
          ids.some((id) => id === log.id) && segment.loglet.kind === 'replicated'
            ? {
                ...segment,
                loglet: { ...segment.loglet, nodeset: [1, 2], sequencer: { id: 1, generation: 1 } },
              }
            : segment,
        ),
      })),
    }))
    expect(askToStop(narrow, 1)).toMatchObject({ answer: 'no', nextSteps: [{ command }] })
  })

  it('unfreezes all partitions whose election is frozen', () => {
    const frozen = clusterBuilder()
    for (const partition of ['0', '3'])
      frozen.change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, leadershipPolicy: { freeze: {} } },
        partition,
      )
    expect(askToStop(frozen, 1).nextSteps).toMatchObject([
      { command: 'restatectl partitions leadership unfreeze 0 3' },
    ])
  })

  it('is to reach the nodes that the cluster would need, because their roles may have failed', () => {
    const forwarded = clusterBuilder().down('N2', 'RP6006').down('N3', 'RP6006')
    expect(askToStop(forwarded, 2)).toMatchObject({
      answer: 'unknown',
      because: 'this machine cannot reach n3 (N3), which the cluster would need',
      nextSteps: [{ text: expect.stringContaining('`addressMap`') }],
    })
  })
})
