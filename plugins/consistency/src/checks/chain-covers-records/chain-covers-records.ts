import {
  clusterSubject,
  defineCheck,
  facts,
  logWithId,
  preflight,
  restatectl,
  type Target,
  writeQuorum,
} from '@restate-preflight/core'
import { wasNotRequested, versionsWith } from '@restate-preflight/core/helpers'
import type { LogletCopy, NodesConfiguration, Segment } from '@restate-preflight/core/model'
import { storeIsBehind, wasEdited } from '../../causes.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

const key = 'bifrost_config'

const impact =
  'Partitions have applied records that are no longer part of their log. After a restart, they lose these records or stop permanently.'
const showSegments = {
  text: 'To show the segments:',
  command: restatectl('logs', 'describe', '{log}', '--all'),
} as const

export const chainCoversRecords = defineCheck({
  id: 'consistency/chain-covers-records',
  should: 'the segments of every log cover the records on the log servers',
  tags: ['logs', 'metadata', 'gate'],
  severity: 'critical',
  facts: {
    logs: facts.logs,
    tails: facts.logletTails,
    stored: facts.stored,
    earlier: facts.earlierSnapshot,
    views: facts.clusterState,
    table: facts.partitionTable,
    configuration: facts.nodesConfiguration,
  },
  applies: { restate: versionsWith('loglet-table') },
  absence: { spared: ['earlier', 'views', 'tails'] },
  required: false,
  messages: {
    'segment-missing': {
      keepNodesRunning: true,
      summary: 'bifrost_config has lost segments of {log|log|logs} {log}',
      details:
        'Log servers have records in segment {segment} of {log|log|logs} {log}. The last segment in bifrost_config is {last}.',
      impact,
      fix: [
        keepRunning,
        {
          text: 'bifrost_config was edited, or an older copy was written back. If you record your runs, the history may have the lost segments:',
          command: preflight('check', 'audit', '--record'),
        },
        correctByHand('consistency/chain-covers-records'),
      ],
    },
    'records-cut-off': {
      keepNodesRunning: true,
      summary: 'bifrost_config cuts off committed records of {log|log|logs} {log}',
      details:
        'In log {log}, segment {segment} ends before LSN {end}, but its partition has applied records up to LSN {applied}.',
      impact,
      fix: [
        keepRunning,
        showSegments,
        'The segment was probably closed with `restatectl logs forced-seal`. Ask the Restate team for help to get its records back.',
      ],
    },
  },
  // The tails are read after bifrost_config, so they can show a segment that was added in between.
  unchanged: ['log', 'segment'],
  run({ facts, look, read, available, report, notApplicable }) {
    const given = look('tails')
    if (given.status === 'unavailable' && wasNotRequested(given.error))
      return notApplicable('the snapshot does not contain the tails of the logs')
    const { logs, tails } = facts
    if (read('stored', key)?.bodyVersion !== logs.version)
      return notApplicable('the metadata store has no usable bifrost_config')
    const edits = available('earlier').get(clusterSubject)?.edits ?? []
    const isEdited = edits.some((edit) => edit.key === key && edit.good.value.version <= logs.version)
    const follows = [isEdited ? wasEdited(key) : storeIsBehind(key)]
    const copiesByLog = Map.groupBy(tails.copies, ({ logId }) => logId)
    const replicas = [...available('views').values()].flatMap(({ nodes }) =>
      nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : [])),
    )
    const byPartition = Map.groupBy(replicas, ({ partitionId }) => partitionId)
    for (const { id, logId } of facts.table.partitions) {
      const [log, copies] = [String(logId), copiesByLog.get(logId) ?? []]
      const chain = logWithId(logs, log)?.chain ?? []
      const targets: readonly Target[] = [
        { kind: 'log', id: log },
        { kind: 'metadata-key', id: key },
      ]
      const last = chain.at(-1)?.index
      const unlisted = [
        ...copies.filter(
          ({ segment, tail }) => tail > firstOffset && chain.every(({ index }) => index < segment),
        ),
        ...findDroppedCopies(chain, copies, facts.configuration),
      ]
      if (unlisted.length > 0) {
        const segment = Math.max(...unlisted.map((copy) => copy.segment))
        report('segment-missing', { log, segment, last: last ?? 'none' }, { targets, follows })
        continue
      }
      const lsns = (byPartition.get(id) ?? []).map(({ lastAppliedLsn }) => BigInt(lastAppliedLsn ?? 0))
      const applied = lsns.reduce((a, b) => (a > b ? a : b), 0n)
      const cut = cutIn(chain, copies, applied)
      if (cut !== undefined)
        report('records-cut-off', { log, ...cut, applied: String(applied) }, { targets, follows })
    }
  },
})

/** The offset of the first record in a loglet. */
const firstOffset = 1

/**
 * The copies of segments that have left the chain while they could still take records. Restate seals a segment before it replaces or trims it,
 * on so many log servers that the others are no write quorum.
 */
const findDroppedCopies = (
  chain: readonly Segment[],
  copies: readonly LogletCopy[],
  nodesConfiguration: NodesConfiguration,
): readonly LogletCopy[] => {
  const loglet = chain.at(-1)?.loglet
  if (loglet?.kind !== 'replicated') return []
  const open = copies.filter(
    ({ segment, isSealed }) => !isSealed && chain.every(({ index }) => index !== segment),
  )
  return [...Map.groupBy(open, ({ segment }) => segment).values()].flatMap((own) => {
    const nodeset = own.map(({ node }) => node)
    const quorum = writeQuorum({
      nodesConfiguration,
      nodeset,
      replication: loglet.replication,
      ready: new Set(nodeset),
    })
    return quorum.reached ? own.filter(({ globalTail }) => globalTail > firstOffset) : []
  })
}

/**
 * The segment that ends before its records do. After a crash, a sealed loglet can have records after its end that no writer was told about.
 * So they only count if a replica has applied more than the log contains.
 */
const cutIn = (
  chain: readonly Segment[],
  copies: readonly LogletCopy[],
  applied: bigint,
): { readonly segment: number; readonly end: string } | undefined => {
  const lsnAfter = ({ index, baseLsn }: Segment, offset: 'tail' | 'globalTail'): bigint => {
    const offsets = copies.filter(({ segment }) => segment === index).map((copy) => copy[offset])
    return BigInt(baseLsn) + BigInt(Math.max(firstOffset, ...offsets) - firstOffset)
  }
  const last = chain.at(-1)
  if (last === undefined) return undefined
  if (last.loglet.kind === 'sealed')
    return applied >= BigInt(last.baseLsn) ? { segment: last.index, end: last.baseLsn } : undefined
  if (last.loglet.kind !== 'replicated' || applied < lsnAfter(last, 'tail')) return undefined
  for (const [position, segment] of chain.entries()) {
    const end = chain[position + 1]?.baseLsn
    if (end !== undefined && lsnAfter(segment, 'globalTail') > applied) return { segment: segment.index, end }
  }
  return undefined
}
