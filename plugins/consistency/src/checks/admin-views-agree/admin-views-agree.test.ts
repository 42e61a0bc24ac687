import { facts } from '@restate-preflight/core'
import { clusterBuilder, seeingDead, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { cutOff } from '../../../test/cut-off.ts'
import { stale } from '../../../test/processors.ts'
import { adminViewsAgree } from './admin-views-agree.ts'

checkTester(adminViewsAgree, {
  passes: [
    { name: 'the same view on all admins', snapshot: clusterBuilder() },
    {
      name: 'a node that all admins see as dead',
      snapshot: clusterBuilder()
        .down('N3')
        .change(facts.clusterState, seeingDead(3), 'N1')
        .change(facts.clusterState, seeingDead(3), 'N2'),
    },
  ],
  finds: [
    {
      name: 'a node without partitions that one admin does not see',
      snapshot: clusterBuilder({ partitions: 1 }).change(facts.clusterState, seeingDead(2), 'N3'),
      findings: [
        {
          message: 'views-differ',
          severity: 'medium',
          targets: ['cluster', 'N2'],
          follows: [],
          data: {
            nodes: ['N2'],
            views: [
              'n1 (N1) sees n1 (N1), n2 (N2) and n3 (N3) alive',
              'n2 (N2) sees n1 (N1), n2 (N2) and n3 (N3) alive',
              'n3 (N3) sees n1 (N1) and n3 (N3) alive',
            ],
          },
        },
      ],
    },
    {
      name: 'a node with an ingress that cannot reach the leader of partitions',
      snapshot: clusterBuilder()
        .change(facts.clusterState, seeingDead(1), 'N3')
        .change(facts.clusterState, seeingDead(3), 'N1'),
      findings: [
        {
          message: 'leaders-not-reached',
          severity: 'high',
          targets: ['cluster', 'N1', 'N3'],
          data: {
            nodes: ['N1', 'N3'],
            partition: ['0', '2', '3'],
            connections: ['n1 (N1) cannot reach n3 (N3)', 'n3 (N3) cannot reach n1 (N1)'],
          },
        },
      ],
    },
    {
      name: 'an admin node without an ingress that cannot reach a leader',
      snapshot: clusterBuilder()
        .change(facts.clusterState, seeingDead(1), 'N3')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, roles: ['admin'] } : node)),
        })),
      findings: [{ message: 'views-differ', severity: 'medium', targets: ['cluster', 'N1'] }],
    },
    {
      name: 'the view of a node that is cut off, with the cut-off node as its cause',
      snapshot: cutOff(),
      findings: [
        {
          message: 'views-differ',
          targets: ['cluster', 'N1', 'N2', 'N3'],
          follows: ['health/node-alive N3'],
        },
      ],
    },
  ],
  unknown: [{ name: 'a cluster without a fresh view', snapshot: stale(), targets: ['cluster'] }],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a cluster with one admin', snapshot: clusterBuilder({ nodes: 1 }) },
  ],
})
