import { counted, defineCheck, facts, logWithId, restatectl } from '@restate-preflight/core'
import { formatReplication } from '@restate-preflight/core/model'
import { demandedPlaces, placesOf } from '../../locations.ts'
import { logsCannotBeReplicated, logShortfall } from '../../shortfall.ts'

export const nodesetsSpanLocations = defineCheck({
  id: 'consistency/nodesets-span-locations',
  should: 'the log servers of every log are in as many zones and regions as its replication needs',
  tags: ['logs'],
  severity: 'high',
  per: 'log',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration },
  settleMs: 6_000,
  messages: {
    'too-few-places': {
      summary: 'The log servers of {log|log|logs} {log} are in too few locations',
      details:
        'The log servers of {log|log|logs} {log} are in {has}, but the replication {replication} needs {needs}. Log servers: {nodeset}.',
      impact:
        '{log|The log does|The logs do} not accept writes, even if all these nodes are alive, until {log|it gets|they get} other log servers.',
      fix: [
        {
          text: 'Compare the locations of the nodes with their configuration. A node may have restarted with a different location:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'Then choose new log servers. The command exits with 0 even if it fails, so check again afterwards:',
          command: restatectl('logs', 'reconfigure', '--log-id', '{log}'),
        },
      ],
    },
    'no-place-to-lose': {
      summary:
        '{log|Log|Logs} {log} {log|stops|stop} accepting writes if one location with log servers fails',
      details:
        'The log servers of {log|log|logs} {log} are in {has}, and the replication {replication} needs all of them. Log servers: {nodeset}.',
      impact:
        'If one of these locations fails, {log|the log is stalled until it gets|the logs are stalled until they get} other log servers.',
      fix: [
        'Add log servers in another location.',
        {
          text: 'If there are some already, increase the nodeset size so that they are used. For <N>, use the number of log servers:',
          command: restatectl('config', 'set', '--log-default-nodeset-size', '<N>'),
        },
        {
          text: 'If this lasts longer than a minute, choose the log servers again, and check again. For <NODES>, use the IDs of all log servers, with commas between them:',
          command: restatectl('logs', 'reconfigure', '--log-id', '{log}', '--nodeset', '<NODES>'),
        },
      ],
    },
  },
  run({ target, facts, nameOf, report, notApplicable }) {
    const tail = logWithId(facts.logs, target.id)?.chain.at(-1)?.loglet
    if (tail?.kind !== 'replicated') return notApplicable('its last segment has no nodeset')
    const demands = demandedPlaces(tail.replication)
    if (demands.length === 0) return
    const members = facts.configuration.nodes.filter(({ id }) => tail.nodeset.includes(id))
    const follows = logShortfall(facts.logs, facts.configuration) === null ? [] : [logsCannotBeReplicated]
    for (const [scope, needs] of demands) {
      const places = placesOf(members, scope)
      const data = {
        log: target.id,
        needs: counted(needs, scope),
        has: counted(places.size, scope),
        replication: formatReplication(tail.replication),
        nodeset: members.map(
          ({ id, location }) => `${nameOf(id)} ${location === '' ? 'without a location' : `in ${location}`}`,
        ),
      }
      if (places.size < needs) report('too-few-places', data, { magnitude: needs - places.size, follows })
      // If the replication needs only one place, one is enough.
      else if (places.size === needs && needs > 1) report('no-place-to-lose', data, { severity: 'info' })
    }
  },
})
