import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import {
  seenDead,
  withIdent,
  withRegistration,
  withStranger,
  withViewAge,
} from '../../../test/broken-clusters.ts'
import { advertisedAddressReachable } from './advertised-address-reachable.ts'

/** N3 answers at a given address. Nothing answers at the one that it advertises. */
const wrongAddress = () =>
  // Nodes register their address with a slash at the end.
  withRegistration(seenDead(clusterBuilder().lose(facts.advertised, 'N3'), 3, ['N1', 'N2']), 3, {
    address: 'http://127.0.0.1:5003/',
  })

checkTester(advertisedAddressReachable, {
  passes: [
    { name: 'a cluster whose addresses lead to their nodes', snapshot: clusterBuilder() },
    {
      name: 'the other nodes if one is down, whatever its address',
      snapshot: clusterBuilder().down('N3'),
    },
    {
      name: 'a node whose name the DNS of this machine fails to resolve',
      snapshot: clusterBuilder().lose(facts.advertised, 'N3', 'RP2002'),
    },
    {
      name: 'a node whose address only this machine cannot reach',
      snapshot: clusterBuilder().lose(facts.advertised, 'N3'),
    },
    {
      name: 'a node whose address one of the admins can reach',
      snapshot: seenDead(clusterBuilder().lose(facts.advertised, 'N3'), 3, ['N1']),
    },
    {
      name: 'the newer process of the same node',
      snapshot: clusterBuilder().change(
        facts.advertised,
        (contact) => ({ ...contact, nodeId: { id: 3, generation: 9 } }),
        'N3',
      ),
    },
    {
      name: 'the other nodes if a waiting process or a stranger answers at an address',
      snapshot: withStranger(
        clusterBuilder().change(facts.advertised, (contact) => ({ ...contact, nodeId: null }), 'N3'),
      ),
    },
    {
      name: 'the other nodes if one has not joined again',
      snapshot: withIdent(wrongAddress(), 'N3', { nodeId: null }),
    },
  ],
  finds: [
    {
      name: 'a node that is alive, but that no node can reach at its advertised address',
      snapshot: wrongAddress(),
      findings: [
        {
          message: 'no-answer',
          targets: ['N3'],
          data: {
            address: 'http://127.0.0.1:5003',
            error: 'connection refused (RP2101)',
            others: ['N1', 'N2'],
          },
        },
      ],
    },
    {
      name: 'an address on which another node answers',
      snapshot: clusterBuilder().set(
        facts.advertised,
        { address: 'http://127.0.0.1:5001', nodeId: { id: 1, generation: 1 } },
        'N3',
      ),
      findings: [
        {
          message: 'other-node',
          targets: ['N3'],
          data: { address: 'http://127.0.0.1:5001', answering: 'N1:1' },
        },
      ],
    },
    {
      name: "two nodes with each other's address, even if they cannot be asked otherwise",
      snapshot: clusterBuilder({ nodes: 2 })
        .down('N1')
        .down('N2')
        .set(facts.advertised, { address: 'http://127.0.0.1:5001', nodeId: { id: 2, generation: 1 } }, 'N1')
        .set(facts.advertised, { address: 'http://127.0.0.1:5002', nodeId: { id: 1, generation: 1 } }, 'N2'),
      findings: [
        { message: 'other-node', targets: ['N1'] },
        { message: 'other-node', targets: ['N2'] },
      ],
    },
  ],
  unknown: [
    {
      name: 'an address that was not tried',
      snapshot: clusterBuilder().lose(facts.advertised, 'N3', 'RP6003'),
      targets: ['N3'],
    },
    {
      name: 'an address whose certificate this run does not trust',
      snapshot: clusterBuilder().lose(facts.advertised, 'N3', 'RP2202'),
      targets: ['N3'],
    },
    {
      name: 'a dead address if no other admin has a fresh view',
      snapshot: withViewAge(wrongAddress(), ['N1', 'N2'], 10_000),
      targets: ['N3'],
    },
    {
      name: 'a dead address of a node that was not asked',
      snapshot: wrongAddress().lose(facts.ident, 'N3', 'RP6001'),
      targets: ['N3'],
    },
  ],
  skipped: [
    {
      name: 'the only node of a cluster, which no other node has to reach',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.advertised, 'N1'),
    },
  ],
})
