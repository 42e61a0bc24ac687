import { defineCheck, facts, list, preflight } from '@restate-preflight/core'
import { versionsWith } from '@restate-preflight/core/helpers'
import {
  formatReplication,
  locationScopes,
  type LocationScope,
  type ReplicationProperty,
} from '@restate-preflight/core/model'

export const replicationApplied = defineCheck({
  id: 'provisioning/replication-applied',
  should: 'the cluster keeps as many copies as the settings of its nodes require',
  tags: ['durability', 'settings'],
  severity: 'low',
  facts: {
    logs: facts.logs,
    table: facts.partitionTable,
    settings: facts.settings,
  },
  absence: { handled: ['settings'] },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  messages: {
    ignored: {
      summary: 'The cluster ignores `default-replication` of {nodes}',
      details: '`default-replication` is {wanted}, but {used}.',
      impact:
        'The setting only applies to new clusters. This cluster tolerates fewer failures than its settings suggest.',
      fix: [
        {
          text: 'To see whether the cluster needs more copies, and how to add them:',
          command: preflight('check', 'health/survives-node-loss'),
        },
        {
          text: 'If it has enough copies, lower `default-replication`. For more than two copies, or for zones, see:',
          command: preflight('explain', 'provisioning/replication-applied'),
        },
      ],
    },
  },
  run({ target, facts, available, missing, report, unknown }) {
    const { defaultProvider } = facts.logs
    const inUse: readonly Copies[] = [
      {
        of: 'logs',
        copies: defaultProvider.kind === 'replicated' ? defaultProvider.replication : { node: 1 },
      },
      // Null is the deprecated replication to all nodes.
      ...(facts.table.replication === null
        ? []
        : [{ of: 'partitions' as const, copies: facts.table.replication }]),
    ]
    const ignored = [...available('settings')]
      .map(([node, settings]) => ({ node, wanted: settings['default-replication'] ?? '' }))
      .filter(({ wanted }) => inUse.some(({ copies }) => isWeaker(copies, replicationIn(wanted))))
    const [first] = ignored
    if (first !== undefined) {
      const nodes = ignored.map(({ node }) => node)
      const wanted = replicationIn(first.wanted)
      const weaker = inUse.filter(({ copies }) => isWeaker(copies, wanted))
      const used = list(weaker.map(({ of, copies }) => `the replication of ${of} is ${textOf(copies)}`))
      const targets = [target, ...nodes.map((id) => ({ kind: 'node' as const, id }))]
      return report('ignored', { nodes, wanted: first.wanted, used }, { targets, magnitude: nodes.length })
    }
    const [unread] = missing('settings').values()
    if (unread !== undefined) return unknown(unread)
    if (available('settings').size === 0) return unknown('no node has reported its settings')
  },
})

/** The number of nodes, zones or regions that have a copy. Copies in two zones are also on two nodes. */
const copiesOver = (replication: ReplicationProperty, scope: LocationScope): number =>
  Math.max(...locationScopes.slice(locationScopes.indexOf(scope)).map((each) => replication[each] ?? 1))

const isWeaker = (replication: ReplicationProperty, than: ReplicationProperty): boolean =>
  locationScopes.some((scope) => copiesOver(replication, scope) < copiesOver(than, scope))

interface Copies {
  readonly of: 'logs' | 'partitions'
  readonly copies: ReplicationProperty
}

/** As in the setting: `2` or `{zone: 2, node: 3}`. */
const textOf = (replication: ReplicationProperty): string =>
  Object.keys(replication).join() === 'node' ? String(replication.node) : formatReplication(replication)

/** The replication in a setting such as `2` or `{zone: 2, node: 3}`. */
const replicationIn = (setting: string): ReplicationProperty =>
  Object.fromEntries(
    [...setting.matchAll(/(?:(\w+): *)?(\d+)/g)].map(([, scope = 'node', copies]) => [scope, Number(copies)]),
  )
