import {
  counted,
  defineCheck,
  externalMetadataStore,
  facts,
  hasExternalMetadataStore,
  majority,
  nodeKey,
  preflight,
  restatectl,
  whyNotAsked,
  type FindingDetails,
  type Target,
  type NameOf,
} from '@restate-preflight/core'
import { newestRaftConfiguration } from '@restate-preflight/core/helpers'
import { formatReplication, type RegisteredNode } from '@restate-preflight/core/model'
import { demandedPlaces, locationInScope, placesOf, type WideScope } from '../../locations.ts'
import { logShortfall, partitionShortfall } from '../../shortfall.ts'

export const membersSpanLocations = defineCheck({
  id: 'consistency/members-span-locations',
  should: 'the metadata store survives the loss of any zone or region if data is spread over several',
  tags: ['metadata'],
  facts: {
    servers: facts.metadataServer,
    configuration: facts.nodesConfiguration,
    logs: facts.logs,
    table: facts.partitionTable,
  },
  absence: { handled: ['servers'] },
  settleMs: 6_000,
  messages: {
    'majority-in-one-place': {
      summary: 'The metadata store stops if {place|the|one of the} {scope}{place||s} {place} fails',
      details:
        'Members in {place}: {nodes}. All members: {members}. Data is spread over {needs} (replication {replication}).',
      impact:
        'If the {scope} fails, the copies of the data in other locations do not help: without the metadata store, partitions get no new leader.',
      fix: [
        {
          text: 'Add members in other locations, and then remove members in {place}. For the steps, see:',
          command: preflight('explain', 'consistency/members-span-locations'),
        },
      ],
    },
  },
  run({ target, lifecycle, facts, available, missing, nameOf, report, unknown, notApplicable }) {
    const { configuration } = facts
    if (hasExternalMetadataStore(configuration)) return notApplicable(externalMetadataStore)
    const { logs, table } = facts
    const { defaultProvider } = logs
    // A replication that the cluster cannot provide spreads no data. consistency/replication-possible reports it.
    const demands = [
      ...(defaultProvider.kind === 'replicated' && logShortfall(logs, configuration) === null
        ? [defaultProvider.replication]
        : []),
      ...(table.replication === null || partitionShortfall(table, configuration) !== null
        ? []
        : [table.replication]),
    ].flatMap((replication) =>
      demandedPlaces(replication).map(([scope, needs]) => ({ scope, needs, replication })),
    )
    const spread = demands.filter(({ needs }) => needs > 1)
    if (spread.length === 0) return
    const newest = newestRaftConfiguration(available('servers'))
    if (newest === undefined)
      return unknown(whyNotAsked(missing('servers'), 'no member of the metadata store could be read'))
    const ids = Object.keys(newest.members).map(Number)
    const members = configuration.nodes.filter(({ id }) => ids.includes(id))
    const isUp = (id: number) => lifecycle.nodes.get(nodeKey(id))?.state === 'serving'
    const reported = new Set<string>()
    for (const { scope, needs, replication } of spread) {
      for (const [place, own] of Map.groupBy(members, (member) => locationInScope(member, scope))) {
        const others = ids.length - own.length
        // A single node that is needed everywhere is reported by health/survives-node-loss.
        if (place === null || own.length < 2 || others >= majority(ids.length) || reported.has(place))
          continue
        reported.add(place)
        const nodes = own.map(({ id }) => nodeKey(id))
        const data = {
          scope,
          place,
          nodes,
          members: ids.length,
          needs: counted(needs, scope),
          replication: formatReplication(replication),
        }
        const targets = nodes.map((id): Target => ({ kind: 'node', id }))
        const spares = configuration.nodes.filter(
          (node) =>
            node.roles.includes('metadata-server') &&
            !ids.includes(node.id) &&
            isUp(node.id) &&
            locationInScope(node, scope) !== null,
        )
        const fix = stepsFor({ members, own, spares, scope }, nameOf)
        report('majority-in-one-place', data, { targets: [target, ...targets], ...fix })
      }
    }
  },
})

interface Distribution {
  readonly members: readonly RegisteredNode[]
  /** The members in the place that must not fail. */
  readonly own: readonly RegisteredNode[]
  /** Running nodes that could become members. */
  readonly spares: readonly RegisteredNode[]
  readonly scope: WideScope
}

/** Names the members to add and remove. If more than one has to be added, the general steps apply. */
const stepsFor = (
  { members, own, spares, scope }: Distribution,
  nameOf: NameOf,
): Pick<FindingDetails, 'fix'> => {
  if (placesOf([...members, ...spares], scope).size < 3) {
    return {
      fix: `Start a node with the role \`metadata-server\` in a third ${scope}. With only two, the store always depends on one of them. Then check again.`,
    }
  }
  const [plan] = [...spares.map((spare) => [spare]), []]
    .flatMap((added) => own.map((_, count) => ({ added, removed: own.slice(own.length - count) })))
    .filter(({ added, removed }) =>
      survivesAnyPlace([...members.filter((member) => !removed.includes(member)), ...added], scope),
    )
    .toSorted((a, b) => a.added.length + a.removed.length - b.added.length - b.removed.length)
  if (plan === undefined) return {}
  return {
    fix: [
      ...plan.added.map(({ id }) => ({
        text: `Make ${nameOf(id)}, which is in another ${scope}, a member of the metadata store:`,
        command: restatectl('metadata-server', 'add-node', nodeKey(id)),
      })),
      ...plan.removed.map(({ id }) => ({
        text: `${plan.added.length === 0 ? 'End' : 'Once the new member has joined, end'} the vote of ${nameOf(id)} in the metadata store. The node keeps running, with all its other roles:`,
        command: restatectl('metadata-server', 'remove-node', nodeKey(id)),
      })),
    ],
  }
}

const survivesAnyPlace = (members: readonly RegisteredNode[], scope: WideScope): boolean =>
  [...placesOf(members, scope)].every(
    (place) =>
      members.filter((member) => locationInScope(member, scope) !== place).length >= majority(members.length),
  )
