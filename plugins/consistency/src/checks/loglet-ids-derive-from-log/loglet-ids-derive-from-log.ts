import { defineCheck, derived, facts, logWithId, restatectl, type Target } from '@restate-preflight/core'
import type { Log, Logs } from '@restate-preflight/core/model'
import { undecoded } from '../../undecoded.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const logletIdsDeriveFromLog = defineCheck({
  id: 'consistency/loglet-ids-derive-from-log',
  should: 'every replicated loglet has its own ID, which is derived from its log and segment',
  tags: ['logs'],
  severity: 'critical',
  per: 'log',
  facts: { logs: facts.logs },
  settleMs: 0,
  messages: {
    'id-shared': {
      keepNodesRunning: true,
      summary: '{log|Log|Logs} {log} {log|has|have} segments that share a loglet',
      details: '{loglet|Loglet|Loglets} {loglet} {loglet|is|are} used by {places}.',
      impact:
        'Log servers store records by loglet, so the records of these segments overwrite each other or mix. A node that restarts can lose state.',
      fix: [
        keepRunning,
        'Stop writing to these partitions.',
        {
          text: 'To show the segments:',
          command: restatectl('logs', 'describe', '{log}', '--all', '--extra'),
        },
        correctByHand('consistency/loglet-ids-derive-from-log'),
      ],
    },
    'id-deviates': {
      summary: '{log|Log|Logs} {log} {log|has|have} loglet IDs that do not match their segments',
      details: 'Segment {index} of {log|log|logs} {log} has loglet {loglet} instead of {expected}.',
      impact:
        'This has no effect yet. A later segment may get the same loglet ID, and then both use one loglet.',
      fix: [
        'If the cluster was created by a very old version of Restate, skip this check.',
        {
          text: 'Otherwise, find out who wrote bifrost_config. To show the segments:',
          command: restatectl('logs', 'describe', '{log}', '--all', '--extra'),
        },
      ],
    },
  },
  run({ target, facts, report, unknown, notApplicable }) {
    const { logs } = facts
    const places = placesByLoglet(logs)
    const log = logWithId(logs, target.id)
    const own = log === undefined ? [] : logletsOf(log)
    const shared = [...new Set(own.map(({ loglet }) => loglet))].filter(
      (loglet) => (places.get(loglet)?.length ?? 0) > 1,
    )
    for (const loglet of shared) {
      const holders = places.get(loglet) ?? []
      const ids = [...new Set([target.id, ...holders.map((place) => String(place.log))])]
      const data = {
        log: target.id,
        loglet,
        places: holders.map((place) => `segment ${place.index} of log ${place.log}`),
      }
      report('id-shared', data, { targets: ids.map((id): Target => ({ kind: 'log', id })) })
    }
    const deviating = own.filter(({ loglet, expected }) => loglet !== expected)
    for (const { index, loglet, expected } of deviating) {
      report('id-deviates', { log: target.id, index, loglet, expected }, { severity: 'medium' })
    }
    if (shared.length + deviating.length > 0) return
    const unreadable = log?.chain.map(({ loglet }) => loglet).find(({ kind }) => kind === 'unreadable')
    if (unreadable?.kind === 'unreadable') {
      return unknown(
        undecoded(target.id, `a segment of kind ${unreadable.name} cannot be read: ${unreadable.reason}`),
      )
    }
    if (own.length === 0) return notApplicable('the log has no replicated segment')
  },
})

const placesByLoglet = derived(({ logs }: Logs) =>
  Map.groupBy(logs.flatMap(logletsOf), ({ loglet }) => loglet),
)

const logletsOf = ({ id, chain }: Log) =>
  chain.flatMap(({ index, loglet }) =>
    loglet.kind === 'replicated'
      ? [{ log: id, index, loglet: loglet.logletId, expected: String((BigInt(id) << 32n) | BigInt(index)) }]
      : [],
  )
