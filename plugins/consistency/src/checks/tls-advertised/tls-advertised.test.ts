import { facts, nodeKey } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { tlsAdvertised } from './tls-advertised.ts'

/** A cluster with this TLS mode, whose nodes advertise these addresses. */
const withTls = (mode: string | null, addresses: readonly string[]) => {
  const builder = clusterBuilder({ nodes: addresses.length }).change(
    facts.nodesConfiguration,
    (register) => ({
      ...register,
      nodes: register.nodes.map((node, index) => ({ ...node, address: addresses[index] ?? '' })),
    }),
  )
  for (const index of addresses.keys())
    builder.change(facts.settings, (settings) => ({ ...settings, 'tls.mode': mode }), nodeKey(index + 1))
  return builder
}

checkTester(tlsAdvertised, {
  passes: [
    { name: 'a cluster without TLS', snapshot: clusterBuilder() },
    { name: 'TLS that is prepared, but off', snapshot: withTls('off', ['http://n1:5122', 'http://n2:5122']) },
    { name: 'TLS on all nodes', snapshot: withTls('require', ['https://n1:5122', 'https://n2:5122']) },
    { name: 'a single node with a Unix socket', snapshot: withTls('prefer', ['unix:/data/fabric.sock']) },
  ],
  finds: [
    {
      name: 'a node that advertises a plaintext address although it prefers TLS',
      snapshot: withTls('prefer', ['https://n1:5122', 'http://n2:5122']),
      findings: [
        {
          message: 'plaintext',
          severity: 'medium',
          targets: ['N2'],
          data: {
            node: 'N2',
            difference: 'tls.mode of n2 (N2) is prefer, but its address is http://n2:5122',
          },
        },
      ],
    },
    {
      name: 'the first step of the introduction of TLS',
      snapshot: withTls('allow', ['http://n1:5122', 'http://n2:5122']),
      findings: [
        { message: 'plaintext', severity: 'info', targets: ['N1'] },
        { message: 'plaintext', severity: 'info', targets: ['N2'] },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node that does not report its settings',
      snapshot: withTls('prefer', ['https://n1:5122', 'https://n2:5122']).lose(
        facts.settings,
        'N2',
        'RP3002',
      ),
      targets: ['N2'],
    },
  ],
  skipped: [
    { name: 'a version that does not report its settings', snapshot: clusterBuilder({ version: '1.6.2' }) },
    { name: 'a node that does not answer', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
})
