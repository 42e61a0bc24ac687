import { clusterSubject, defineCheck, facts, preflight } from '@restate-preflight/core'
import { compareFeatures } from '@restate-preflight/core/helpers'
import { describeServers, nodesWithout, nodeTargets } from '../../older-servers.ts'
import { isOtherCluster } from '../../other-cluster.ts'
import { keepRunning } from '../../repairs.ts'
import { stepsForUnknownOrder } from '../../unknown-order.ts'

const id = 'consistency/features-kept'

const impact =
  'Features are set when a cluster is provisioned, and decide, for example, how calls are spread over partitions. Nodes read them when they start, so nodes that start now work differently from the ones that run.'

const afterAllRestarts = {
  text: 'No running node has the features any more, so a restart changes nothing. To decide whether to keep it that way:',
  command: preflight('explain', id),
} as const

/** Features are set when a cluster is provisioned. Servers older than 1.7 drop them when they write nodes_config. */
export const featuresKept = defineCheck({
  id,
  should: 'the cluster keeps its features, and no server can delete them',
  tags: ['metadata', 'versions', 'gate'],
  severity: 'critical',
  facts: { configuration: facts.nodesConfiguration, earlier: facts.earlierSnapshot },
  absence: { spared: ['earlier'] },
  messages: {
    'features-lost': {
      keepNodesRunning: true,
      summary: 'The cluster has lost the {lost|feature|features} {lost}',
      details:
        'nodes_config version {version} has these features: {after}. At {earlierAt}, it had {before}. Registered servers that drop features: {servers}.',
      impact,
      fix: [
        keepRunning,
        {
          text: 'Put the features back. For the command, and what to do about the nodes that have started since {earlierAt}:',
          command: preflight('explain', id),
        },
      ],
    },
    'features-added': {
      keepNodesRunning: true,
      summary: 'The {added|feature|features} {added} {added|was|were} added to a running cluster',
      details: 'nodes_config version {version} has these features: {after}. At {earlierAt}, it had {before}.',
      impact,
      fix: [
        keepRunning,
        {
          text: 'Remove what was added. For the command, and what to do about the nodes that have started since {earlierAt}:',
          command: preflight('explain', id),
        },
      ],
    },
    'features-at-risk': {
      summary: 'Servers older than 1.7 can delete the features of the cluster',
      details: 'nodes_config has these features: {after}. Registered servers that drop features: {servers}.',
      impact:
        'The features are permanently lost the next time that such a server changes nodes_config, for example when it restarts.',
      fix: [
        { text: 'Upgrade or stop the older servers now.', tasks: ['stop'] },
        'Never start an older server in this cluster.',
      ],
    },
    'features-unknown': {
      summary: 'nodes_config was last written by a server that drops features',
      details:
        'nodes_config version {version} has no list of features. Registered servers that drop features: {servers}.',
      impact:
        'If the cluster had features, they are lost. While versions are mixed, features can be lost again.',
      fix: [
        {
          text: 'If you are upgrading from 1.6, there were no features to lose. Finish the upgrade.',
          tasks: ['stop'],
        },
        {
          text: 'Otherwise, compare with an earlier snapshot. For <FILE>, use its path:',
          command: preflight('check', '--since', '<FILE>'),
        },
      ],
    },
  },
  run({ target, facts, available, nameOf, report }) {
    const { configuration } = facts
    // Not read with `look`, because without an earlier snapshot, nothing is missing from the evidence.
    const earlier = available('earlier').get(clusterSubject)
    const older = nodesWithout(configuration, 'cluster-features')
    const features = configuration.features ?? []
    const data = { version: configuration.version, after: features, servers: describeServers(older, nameOf) }
    const targets = [target, ...nodeTargets(older)]
    if (earlier !== undefined && !isOtherCluster(earlier, configuration.clusterFingerprint)) {
      const sighting = earlier.metadata?.featureSighting
      const before = earlier.metadata?.features ?? []
      const inMemory = sighting?.features ?? before
      const change = compareFeatures(inMemory, features)
      const { lost } = compareFeatures(before, features)
      const earlierAt = sighting?.witnesses.seenAt ?? earlier.takenAt
      const advice = sighting?.witnesses.started === 'all' ? { fix: stepsForUnknownOrder(id) } : {}
      // Without a sighting, no earlier run has read nodes_config.
      if (change.added.length > 0 && sighting !== undefined)
        return report('features-added', { ...data, added: change.added, before: inMemory, earlierAt }, advice)
      if (lost.length > 0) {
        const details = { targets, magnitude: lost.length }
        if (change.lost.length > 0)
          return report('features-lost', { ...data, lost, before, earlierAt }, { ...details, ...advice })
        const compared = { ...data, lost, before, earlierAt: earlier.takenAt }
        return report('features-lost', compared, { ...details, allowsRestarts: true, fix: afterAllRestarts })
      }
    }
    if (features.length > 0 && older.length > 0) {
      report('features-at-risk', data, { targets, severity: 'high' })
    }
    if (configuration.features === null && older.length < configuration.nodes.length) {
      report('features-unknown', data, { targets, severity: 'medium' })
    }
  },
})
