import { fileURLToPath } from 'node:url'
import { errorRecord, facts } from '@restate-preflight/core'
import { isCounted, memberReadOf } from '@restate-preflight/core/host'
import { hasReadCalls } from '@restate-preflight/engine'
import { headlineOf } from '@restate-preflight/reporters'
import { clusterBuilder, memberReads, type MembersShape } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { readRecording } from '../src/connect/source.ts'
import { group, scene } from './call-scenes.ts'
import { judge } from './judge.ts'

/** The headline and the findings that count, for a capture of Restate 1.8.1. */
const captured = async (name: string) => {
  const report = await judge(
    await readRecording(fileURLToPath(new URL(`captured/${name}.json.gz`, import.meta.url))),
  )
  return { ...headlineOf(report), findings: report.findings.filter(isCounted) }
}

it('only advises to provision again after an interrupted provisioning', async () => {
  const { answer, findings } = await captured('provisioning-interrupted')
  expect(answer).not.toContain('still starting')
  expect(findings).toMatchObject([{ actions: [{ text: expect.stringContaining('Provision again') }] }])
})

it('has one finding for a node with only the roles of the migration mode', async () => {
  const { findings } = await captured('migration-roles')
  expect(findings).toMatchObject([
    { severity: 'critical', summary: expect.stringMatching(/without the .*worker/) },
  ])
  expect(JSON.stringify(findings[0]?.actions)).toContain('--metadata-migration-mode')
})

it('blames slow calls on a release only while no node is weak', async () => {
  const textWith = async (shape: MembersShape) => {
    const calls = scene(group(400, 'succeeded', [800, 70]), group(60, 'succeeded', [58, 1], { seconds: 12 }))
    const report = await judge(calls.set(facts.memberReads, memberReads(shape)).build())
    expect(report.gate.exitCode).toBe(1)
    return JSON.stringify([
      headlineOf(report),
      report.findings.map(({ details, actions }) => [details, actions]),
    ])
  }
  expect(await textWith({})).toMatch(/Since revision 8.*nodes are healthy.*[rR]oll back/)
  const weak = await textWith({ fsyncMs: { N1: 700 } })
  expect(weak).toContain('the disk of n1 (N1) is slow')
  expect(weak).not.toMatch(/Since revision 8|nodes are healthy|[rR]oll back/)
})

it('names the credentials if an external store cannot be read', async () => {
  const cluster = clusterBuilder({ nodes: 1 })
    .change(facts.nodesConfiguration, (own) => ({
      ...own,
      nodes: own.nodes.map((node) => ({ ...node, roles: ['worker'] })),
    }))
    .lose(facts.linearizableRead, 'N1', 'RP3001')
  const { findings } = await judge(cluster.build(), { select: ['health/metadata-path'] })
  expect(JSON.stringify(findings[0]?.actions)).toContain('credentials')
})

it('shows how to replace a node that has lost its volume, and has provisioned itself', async () => {
  const cluster = clusterBuilder().lose(facts.ident, 'N3', errorRecord('RP4009'))
  const { findings } = await judge(cluster.build(), { select: ['health/node-alive'] })
  expect(JSON.stringify(findings[0]?.actions)).toContain('can-i remove N3')
})

it('does not take an old Raft snapshot for the size of a member', () => {
  const cluster = clusterBuilder().change(
    facts.metadataServer,
    (own) => ({ ...own, snapshot: { index: '1', bytes: '1800' } }),
    'N1',
  )
  expect(memberReadOf(cluster.build()).nodes[0]?.storeBytes).toBeNull()
})

it('has fields for an outage of all calls, and for calls that were not read', async () => {
  const failing = () => scene(group(400, 'succeeded', [800, 70]), group(60, 'failed', [58, 1]))
  const [read, unread] = [
    await judge(failing().build()),
    await judge(failing().lose(facts.outcomes, 'cluster', 'RP2423').build()),
  ]
  expect(read.cluster.outages).toMatchObject([{ affectsAll: true }])
  expect([hasReadCalls(read), hasReadCalls(unread)]).toEqual([true, false])
})
