import { facts } from '@restate-preflight/core'
import { testClock } from '@restate-preflight/engine/test/runs'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { fiveNodes } from '../../test/five-nodes.ts'
import { canI, type CanIInput } from './can-i.ts'

const answerOf = async (builder: ClusterBuilder, node: string, input: Partial<CanIInput> = {}) => {
  const { report } = await canI({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { live: true, collect: async () => builder.build() },
    checks: [],
    step: 'stop',
    nodes: { names: [node] },
    signal: new AbortController().signal,
    clock: testClock().clock,
    ...input,
  })
  return report
}

it.each(['stop', 'upgrade'] as const)(
  'allows %s for a Kubernetes node without pods of the cluster',
  async (step) => {
    const builder = clusterBuilder().set(facts.pods, { pods: [], error: null })
    expect(await answerOf(builder, '', { step, nodes: { names: [], kubeNode: 'w9' } })).toMatchObject({
      answer: 'yes',
      rule: 'others-take-over',
      because: 'no node of this cluster runs on w9',
    })
  },
)

it('names the node that a word was taken for, and the other one that it could mean', async () => {
  const { nodes, notes } = await answerOf(clusterBuilder({ names: ['n1', 'n3', 'n2'] }), 'N2')
  expect(nodes).toMatchObject([{ id: 'N2', name: 'n3' }])
  expect(notes[0]).toBe('"N2" is the ID of n3 (N2). If you mean n2 (N3), write n2.')
})

it('rejects a node that is not in the cluster', async () => {
  await expect(answerOf(clusterBuilder(), 'n9')).rejects.toMatchObject({ code: 'RP1007' })
})

describe('nodes that count as already down', () => {
  it('give the same answer as nodes that are down', async () => {
    const { answer, because, notes, nextSteps } = await answerOf(clusterBuilder().down('N3'), 'n2')
    expect(answer).toBe('no')
    await expect(answerOf(clusterBuilder(), 'n2', { alreadyDown: ['n3'] })).resolves.toMatchObject({
      answer,
      because,
      notes,
      nextSteps,
    })
  })

  it.each<[string, ClusterBuilder, Partial<CanIInput>, string]>([
    ['can be spared in a larger cluster', fiveNodes(), { alreadyDown: ['n5'] }, 'yes'],
    ['are ignored if they are not in the cluster', clusterBuilder(), { alreadyDown: ['n9'] }, 'yes'],
    ['do not include the node in question', clusterBuilder(), { alreadyDown: ['n2', 'n3'] }, 'no'],
  ])('%s', async (_, builder, input, answer) => {
    await expect(answerOf(builder, 'n2', input)).resolves.toMatchObject({ answer })
  })

  it('also prevent a removal', async () => {
    const { because } = await answerOf(clusterBuilder(), 'n2', { step: 'remove', alreadyDown: ['n3'] })
    expect(because).toContain('the metadata store would lose its quorum')
  })
})
