import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor, bannedBy, withoutResult } from '../../test/answers.ts'
import { changeEpoch } from '../../test/changes.ts'
import { buildCanIReport } from './build-can-i-report.ts'

const reportOf = (builder: ClusterBuilder, asking = {}) => {
  const asked = answerFor(builder, { step: 'stop', nodes: new Set(), withLargest: true }, asking)
  const tool = { name: 'restate-preflight', version: '0.0.0' }
  return buildCanIReport(asked, { tool, abortedBy: null })
}
const setsIn = (builder: ClusterBuilder, asking = {}) => reportOf(builder, asking).largest?.sets

it('lists no nodes that can stop while the metadata store does not answer', () => {
  const builder = withExternalMetadata(clusterBuilder())
  expect(setsIn(builder)).toEqual([['N1'], ['N2'], ['N3']])
  for (const node of ['N1', 'N2', 'N3']) builder.lose(facts.linearizableRead, node, 'RP4099')
  expect(setsIn(builder)).toEqual([[]])
})

it('lists no nodes that can stop while a node that stops may not start again', () => {
  expect(setsIn(clusterBuilder())).toEqual([['N1'], ['N2'], ['N3']])
  expect(setsIn(clusterBuilder(), bannedBy('acme/a'))).toEqual([[]])
})

it('lists no nodes that can stop if it depends on nodes that this machine cannot reach', () => {
  const { answer, because, exitCode, largest } = reportOf(clusterBuilder().down('N2', 'RP6006'))
  expect({ answer, because, exitCode, largest }).toEqual({
    answer: 'unknown',
    because: 'this machine cannot reach n2 (N2), which the cluster would need',
    exitCode: 3,
    largest: null,
  })
})

it('lists no nodes that can stop while calls wait', () => {
  expect(setsIn(clusterBuilder().refusing('N1', 503))).toEqual([[]])
})

it('lists no nodes that can stop while a partition gets another leader', () => {
  const leader = { nodeId: { id: 2, generation: 1 }, partitionId: 0 }
  expect(setsIn(changeEpoch(clusterBuilder(), 0, { leader }))).toEqual([[]])
})

it('does not know which nodes can stop without the logs, or without the result of a check', () => {
  expect(reportOf(clusterBuilder().lose(facts.logs)).largest).toBeNull()
  const asked = answerFor(
    clusterBuilder(),
    { step: 'stop', nodes: new Set(), withLargest: true },
    withoutResult,
  )
  expect(buildCanIReport(asked, { tool: { name: '', version: '' }, abortedBy: null }).largest).toBeNull()
})
