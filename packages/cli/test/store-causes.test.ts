import { fileURLToPath } from 'node:url'
import { facts } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import { headlineOf, pretty } from '@restate-preflight/reporters'
import { memberReads, type MembersShape } from '@restate-preflight/testkit'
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

it('shows a slow disk as in the README', async () => {
  const cluster = scene(group(1_204, 'succeeded', [800, 1]))
    .set(facts.memberReads, memberReads({ fsyncMs: { N1: 710 } }))
    .change(facts.nodesConfiguration, (own) => ({ ...own, clusterName: 'shop' }))
  const select = ['health/members-sound', 'health/calls-answered', 'services']
  const screen = pretty(await judge(cluster.build(), { select, failOn: 'medium' }), { width: 80 })
  await expect(`${'── check audit '.padEnd(80, '─')}\n${screen}`).toMatchFileSnapshot(
    './screens/slow-disk.txt',
  )
})
