import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { judge } from './judge.ts'

const afterIdent = [facts.linearizableRead, facts.metadataServer, facts.clusterState, facts.metrics]
const subsets = Array.from({ length: 2 ** afterIdent.length - 1 }, (_, mask) =>
  afterIdent.filter((_fact, index) => ((mask + 1) >> index) % 2 === 1),
)

it.each([[['N1']], [['N1', 'N2']], [['N1', 'N2', 'N3']]])(
  'blames no node if the port-forwards to %j break in the middle of a read',
  async (nodes) => {
    const sound = (await judge(clusterBuilder().build())).findings.map(({ fingerprint }) => fingerprint)
    for (const lost of subsets) {
      const cluster = clusterBuilder()
      for (const node of nodes) for (const fact of lost) cluster.lose(fact, node, 'RP2505')
      const { findings, cluster: seen, gate } = await judge(cluster.build())
      const given = lost.map(({ id }) => id).join(', ')
      expect(
        findings.map(({ fingerprint }) => fingerprint).filter((one) => !sound.includes(one)),
        given,
      ).toEqual([])
      expect(
        seen.nodes.map(({ state }) => state),
        given,
      ).toEqual(['serving', 'serving', 'serving'])
      expect(seen.lifecycle.state, given).not.toBe('metadata-unavailable')
      if (!lost.includes(facts.linearizableRead)) continue
      expect(gate.exitCode, given).toBe(3)
      const alone = await judge(cluster.build(), { select: ['health/node-alive'] })
      expect(alone.gate.exitCode, given).toBe(3)
    }
  },
  60_000,
)
