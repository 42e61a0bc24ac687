import { defineCheck, clusterSubject, facts, preflight, restatectl } from '@restate-preflight/core'
import { clusterCanBecome, nodeCanBecome } from '@restate-preflight/core/helpers'
import { metadataKeys } from '@restate-preflight/core/model'
import { nodesConfigIsBehind, storeIsBehind } from '../../causes.ts'
import { isOtherCluster } from '../../other-cluster.ts'

/** The fingerprint of that finding. */
const otherCluster = `consistency/lifecycle-goes-forward:other-cluster:cluster=${clusterSubject}`

export const lifecycleGoesForward = defineCheck({
  id: 'consistency/lifecycle-goes-forward',
  should: 'the cluster and its nodes did not go back to an earlier state',
  tags: ['lifecycle'],
  severity: 'critical',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot, configuration: facts.nodesConfiguration, stored: facts.stored },
  absence: { spared: ['configuration', 'stored'], handled: ['earlier'] },
  reportsLosses: { 'other-cluster': 'cluster' },
  messages: {
    'cluster-went-back': {
      summary: 'The cluster went from {before} back to {after}',
      details: 'Its state at {earlierAt} was {before}. Now it is {after}: {because}.',
      impact:
        'The data of the cluster is gone, or a different cluster answers at these addresses. Provisioning now would create a new, empty cluster.',
      fix: [
        'Do not provision anything. Check that the addresses belong to the same cluster as before.',
        'Check that the data directories of its nodes still exist, for example whether volumes are mounted, and start the nodes with them.',
      ],
    },
    'other-cluster': {
      summary: 'A different cluster answers than before',
      details: 'The cluster fingerprint is {after}. At {earlierAt}, it was {before}.',
      impact:
        'Either the addresses lead to a different cluster, or this cluster was provisioned again and has lost its data.',
      fix: [
        'Compare the addresses with those of the earlier snapshot.',
        {
          text: 'If this cluster is meant to answer here, accept it, with your reason as <TEXT>. The finding ends after a day:',
          command: preflight('waiver', 'add', otherCluster, '--for', '1d', '--reason', '<TEXT>'),
        },
        'Otherwise, stop writing, and find out who provisioned the cluster again.',
        {
          text: 'Then start the nodes with the data directories of the first cluster. A node keeps its data in a folder with its name, which is the host name by default. If that has changed, set `node-name` (RESTATE_NODE_NAME) to the name of the old folder.',
          tasks: ['stop'],
        },
      ],
    },
    'node-went-back': {
      summary: '{node} went from {before} back to {after}',
      details: 'State of {node}: {after}. State at {earlierAt}: {before}.',
      impact:
        'The data of {node} is missing from the cluster, because {node|it|they} started with an empty data directory or cannot find the metadata store. Provisioning {node|it|them} would create a second cluster.',
      fix: [
        'Do not provision {node}.',
        {
          text: 'Stop {node}, and restore the data {node|directory or its volume|directories or their volumes}.',
          tasks: ['stop', 'inspect'],
          on: '{node}',
        },
        {
          text: 'Check `metadata-client.addresses`, and start {node|it|them} again.',
          tasks: ['restart'],
          on: '{node}',
        },
      ],
    },
    'generation-fell': {
      summary: 'nodes_config has an older generation of {node} than before',
      details: 'The generation of {node} is {after}. At {earlierAt}, it was {before}.',
      impact:
        'nodes_config was overwritten or restored from a backup. Later registrations and other changes are lost.',
      fix: [
        {
          text: 'Find out who wrote nodes_config. To show its current value:',
          command: restatectl('metadata', 'get', '--key', 'nodes_config'),
        },
        'If nodes still have the newer version, consistency/cache-not-ahead shows it.',
      ],
    },
  },
  run({ target, lifecycle, nodes, look, available, report, notApplicable }) {
    const given = look('earlier')
    if (given.status === 'unavailable') return notApplicable('there is no earlier snapshot')
    const earlier = given.value
    const earlierAt = earlier.takenAt
    const { state: after, because } = lifecycle
    const stored = available('stored')
    if (!clusterCanBecome(earlier.state, after, earlier.reached)) {
      const lost = metadataKeys.filter((key) => stored.get(key) === null)
      report(
        'cluster-went-back',
        { before: earlier.state, after, because, earlierAt },
        { follows: lost.map(storeIsBehind) },
      )
    }
    const nodesFact = look('configuration')
    const configuration = nodesFact.status === 'collected' ? nodesFact.value : undefined
    const fingerprint = configuration?.clusterFingerprint ?? null
    // The cluster that was there first, which may be back.
    const former =
      earlier.replaced ??
      (earlier.fingerprint === null ? undefined : { fingerprint: earlier.fingerprint, seenAt: earlierAt })
    if (former !== undefined && fingerprint !== null && former.fingerprint !== fingerprint) {
      return report('other-cluster', {
        before: former.fingerprint,
        after: fingerprint,
        earlierAt: former.seenAt,
      })
    }
    // The first cluster is back. Its nodes cannot be compared with those of the other one.
    if (isOtherCluster(earlier, fingerprint)) return
    for (const { key, id, address } of nodes) {
      const before =
        earlier.nodes.find((node) => node.key === key) ??
        earlier.nodes.find((node) => node.address === address)
      const state = lifecycle.nodes.get(key)?.state
      if (before === undefined || state === undefined) continue
      const details = { severity: 'high', targets: [target, { kind: 'node', id: key }] } as const
      if (!nodeCanBecome(before.state, state, before.reached)) {
        report('node-went-back', { node: key, before: before.state, after: state, earlierAt }, details)
      }
      const generation = configuration?.nodes.find((node) => node.id === id)?.currentGeneration.generation
      // A node that replaced another one at its address starts with generation 1.
      const wasSame = before.key === key && before.generation !== null && generation !== undefined
      if (wasSame && generation < before.generation) {
        const data = { node: key, before: before.generation, after: generation, earlierAt }
        report('generation-fell', data, { ...details, follows: [nodesConfigIsBehind(key)] })
      }
    }
  },
})
