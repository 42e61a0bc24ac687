import {
  defineCheck,
  describeVersions,
  facts,
  nodeKey,
  preflight,
  versionsInUse,
} from '@restate-preflight/core'
import { isBefore, minorOf } from '@restate-preflight/core/helpers'
import { nodeTargets } from '../../older-servers.ts'

export const versionsAgree = defineCheck({
  id: 'consistency/versions-agree',
  should: 'all nodes run the same version of Restate',
  tags: ['nodes', 'versions'],
  severity: 'info',
  facts: { configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { spared: ['idents'] },
  settleMs: 0,
  required: false,
  messages: {
    mixed: {
      summary: 'An upgrade to Restate {newest} is not finished',
      details: '{versions}.',
      impact:
        'The cluster works with both versions. Features that a leader with {newest} enables in its partitions stay enabled after a downgrade.',
      fix: [
        {
          text: 'Upgrade the remaining nodes one at a time. To show the order:',
          tasks: ['stop'],
          command: preflight('plan', 'upgrade', '--to', '{newest}'),
        },
      ],
    },
    'too-old': {
      summary: '{node} {node|runs|run} a version of Restate before 1.6',
      details: 'Such versions are not supported, and do not register their number. {versions}.',
      impact: 'Results about {node} can be wrong, and upgrades cannot be judged.',
      fix: [{ text: 'Upgrade {node} to 1.6, one minor version at a time.', tasks: ['stop'] }],
    },
    'minor-skipped': {
      summary: 'Restate {oldest} and {newest} are not supported in the same cluster',
      details: '{versions}.',
      impact:
        'Restate only supports two consecutive minor versions in a cluster. Nodes with {oldest} may not be able to run partitions that {newest} has led, and can delete metadata that they do not know.',
      fix: [
        {
          text: 'Upgrade the oldest nodes now, one minor version at a time. A node that skips one cannot read its data.',
          tasks: ['stop'],
        },
        {
          text: 'After each node, wait until the cluster serves:',
          command: preflight('wait', '--for', 'serving'),
        },
      ],
    },
  },
  run({ target, facts, available, nameOf, report }) {
    const [newest, ...older] = versionsInUse(facts.configuration)
    const oldest = older.at(-1)
    const unsupported = facts.configuration.nodes.filter(({ binaryVersion }) => binaryVersion === null)
    if (newest !== undefined && unsupported.length > 0)
      report(
        'too-old',
        {
          node: unsupported.map(({ id }) => nodeKey(id)),
          versions: describeVersions([newest, ...older], nameOf),
        },
        { targets: [target, ...nodeTargets(unsupported)], severity: 'medium' },
      )
    if (newest === undefined || oldest === undefined) return
    const remaining = older.flatMap(({ nodes }) => nodes)
    const versions = describeVersions([newest, ...older], nameOf)
    const details = { targets: [target, ...nodeTargets(remaining)], magnitude: remaining.length }
    if (isBefore(oldest.version, minorOf(newest.version, -1))) {
      const data = { newest: newest.version, oldest: oldest.version, versions }
      return report('minor-skipped', data, { ...details, severity: 'medium' })
    }
    const idents = available('idents')
    const ages = facts.configuration.nodes.map(({ id }) => idents.get(nodeKey(id))?.ageSeconds ?? 0)
    const severity = Math.min(...ages) > daySeconds ? 'low' : 'info'
    report('mixed', { newest: newest.version, versions }, { ...details, severity })
  },
})

/** If no node has been restarted for this time, the upgrade does not continue. */
const daySeconds = 86_400
