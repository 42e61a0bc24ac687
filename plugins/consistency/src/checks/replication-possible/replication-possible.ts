import {
  clusterTarget,
  counted,
  defineCheck,
  facts,
  list,
  type NameOf,
  restatectl,
} from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'
import { formatReplication, locationScopes } from '@restate-preflight/core/model'
import { hasNotJoined, isNotLocated } from '../../causes.ts'
import { locationInScope, unlocatedServers } from '../../locations.ts'
import {
  copiesOf,
  logsCannotBeReplicated,
  logShortfall,
  partitionsCannotBeReplicated,
  partitionShortfall,
  placesCovered,
  type Shortfall,
} from '../../shortfall.ts'

/** `restatectl provision` and `restatectl config set` accept any replication (seen on 1.8.1). */
export const replicationPossible = defineCheck({
  id: 'consistency/replication-possible',
  should: 'the cluster has as many nodes, zones and regions as its replication needs',
  tags: ['logs', 'partitions', 'gate'],
  severity: 'critical',
  facts: {
    logs: facts.logs,
    table: facts.partitionTable,
    configuration: facts.nodesConfiguration,
    epochs: facts.epoch,
  },
  absence: { spared: ['epochs'] },
  // The nodes of a new cluster join one by one.
  settleMs: 6_000,
  transitional: true,
  messages: {
    'logs-lack-nodes': {
      summary: 'The log replication {replication} needs {needs}, but the log servers cover {has}',
      details: 'Log servers: {nodes}.',
      impact:
        'Restate cannot choose log servers for new segments, so logs do not accept writes and calls wait.',
      fix: [
        'Start nodes with the role `log-server`{where}.',
        {
          text: 'Or set a replication that the current log servers can provide:',
          command: restatectl('config', 'set', '--log-replication', '{possible}'),
        },
      ],
    },
    'partitions-lack-nodes': {
      summary: 'The partition replication {replication} needs {needs}, but the workers cover {has}',
      details: 'Workers: {nodes}.',
      impact:
        'Restate cannot choose workers for partitions. Partitions without replicas do not start, and replicas that fail are not replaced.',
      fix: [
        'Start nodes with the role `worker`{where}.',
        {
          text: 'Or set a replication that the current workers can provide:',
          command: restatectl('config', 'set', '--partition-replication', '{possible}'),
        },
      ],
    },
  },
  run({ target, facts, available, lifecycle, nameOf, report }) {
    // The missing nodes run, but have formed clusters of their own.
    const split =
      lifecycle.state === 'split' ? [{ check: 'provisioning/one-cluster', target: clusterTarget }] : []
    const orphans = [...lifecycle.nodes].flatMap(([node, { state }]) => (state === 'orphan' ? [node] : []))
    const causesOf = ({ needs, has }: Shortfall) =>
      has + orphans.length >= needs ? [...split, ...orphans.map(hasNotJoined)] : split
    const { logs, table, configuration } = facts
    const ofLogs = logShortfall(logs, configuration)
    if (ofLogs !== null) {
      const unlocated = unlocatedServers(logs, configuration)
      report('logs-lack-nodes', dataOf(ofLogs, nameOf), {
        ...sizeOf(ofLogs),
        targets: [target, logsCannotBeReplicated.target],
        follows:
          ofLogs.has + unlocated.length >= ofLogs.needs && ofLogs.scope !== 'node'
            ? unlocated.map(isNotLocated)
            : causesOf(ofLogs),
      })
    }
    const ofPartitions = partitionShortfall(table, configuration)
    if (ofPartitions === null) return
    const isUnplaced = [...available('epochs').values()].some((epoch) => epoch === null)
    report('partitions-lack-nodes', dataOf(ofPartitions, nameOf), {
      ...sizeOf(ofPartitions),
      targets: [target, partitionsCannotBeReplicated.target],
      follows: causesOf(ofPartitions),
      // Partitions keep the replicas that they have.
      severity: isUnplaced ? 'critical' : 'medium',
    })
  },
})

const sizeOf = ({ needs, has }: Shortfall) => ({ magnitude: needs - has })

const maxNamed = 10

const dataOf = (shortfall: Shortfall, nameOf: NameOf) => {
  const { replication, nodes, scope, needs, has } = shortfall
  const named = nodes.map(({ id, location }) =>
    scope === 'node'
      ? nameOf(id)
      : `${nameOf(id)} ${location === '' ? 'without a location' : `in ${location}`}`,
  )
  return {
    replication: formatReplication(replication),
    needs: counted(needs, scope),
    has: has === 0 ? 'none' : `only ${has}`,
    nodes: nodes.length === 0 ? 'no node has this role' : list(firstOf(named, maxNamed)),
    where:
      scope === 'node'
        ? `, until there are at least ${needs}`
        : ` in ${counted(needs - has, `more ${scope}`)}, or correct \`location\` in the configuration of the nodes`,
    possible: possibleFor(shortfall),
  }
}

/** The nearest replication that these nodes can provide. With three places or more, one of them may fail. */
const possibleFor = ({ replication, nodes }: Shortfall): string => {
  const widest = locationScopes.findLastIndex((scope) => replication[scope] !== undefined)
  const scope = locationScopes
    .slice(0, widest + 1)
    .findLast(
      (own) =>
        own !== 'node' &&
        placesCovered(nodes, own) > 2 &&
        nodes.every((node) => locationInScope(node, own) !== null),
    )
  const places = placesCovered(nodes, scope ?? 'node')
  const copies = Math.max(1, Math.min(copiesOf(replication), places > 2 ? places - 1 : places))
  return scope === undefined ? String(copies) : formatReplication({ [scope]: copies })
}
