import { agree, defineCheck, facts, type Target } from '@restate-preflight/core'
import type { Partition } from '@restate-preflight/core/model'
import { correctByHand, keepRunning } from '../../repairs.ts'

const lastKey = 2n ** 64n - 1n

export const keySpaceCoveredOnce = defineCheck({
  id: 'consistency/key-space-covered-once',
  should: 'the ranges of the partitions cover every 64-bit key exactly once',
  tags: ['partitions', 'gate'],
  severity: 'critical',
  facts: { table: facts.partitionTable, logs: facts.logs },
  absence: { spared: ['logs'] },
  settleMs: 0,
  messages: {
    gap: {
      keepNodesRunning: true,
      summary: 'Some keys belong to no partition',
      details: 'No partition covers {ranges}.',
      impact:
        'Requests for these keys fail with "Cannot find partition". Requests for other keys work, so the problem looks intermittent. A node that restarts can lose the state of the missing keys.',
      fix: [keepRunning, correctByHand('consistency/key-space-covered-once')],
    },
    overlap: {
      keepNodesRunning: true,
      summary: 'Some keys belong to more than one partition',
      details: 'Several partitions cover {ranges}.',
      impact:
        'Nodes reject this partition table and keep the previous one. A node that restarts cannot load the table and does not start.',
      fix: [keepRunning, correctByHand('consistency/key-space-covered-once')],
    },
    'inverted-range': {
      keepNodesRunning: true,
      summary: 'The range of a partition ends before it starts',
      details: 'Start and end of the range: {ranges}.',
      impact: 'The partition has no keys, and nodes may reject the partition table.',
      fix: [keepRunning, correctByHand('consistency/key-space-covered-once')],
    },
  },
  run({ facts, available, report, notApplicable }) {
    const { partitions } = facts.table
    // Only a running partition creates a log.
    const hadPartitions = available('logs')
      .values()
      .some(({ logs }) => logs.length > 0)
    if (partitions.length === 0 && !hadPartitions) return notApplicable('the cluster has no partitions')
    for (const fault of faultsOf(partitions)) {
      const targets = fault.ids.map((id): Target => ({ kind: 'partition', id: String(id) }))
      report(fault.kind, { ranges: describe(fault) }, targets.length === 0 ? {} : { targets })
    }
  },
})

interface RangeDefect {
  readonly kind: 'gap' | 'overlap' | 'inverted-range'
  readonly from: bigint
  readonly to: bigint
  /** The partitions next to a gap, or in an overlap. */
  readonly ids: readonly number[]
}

/** Goes through the ranges by their start. `reached` is the partition with the highest end so far. */
export const faultsOf = (partitions: readonly Partition[]): readonly RangeDefect[] => {
  const ranges = partitions.map(({ id, start, end }) => ({ id, start: BigInt(start), end: BigInt(end) }))
  const inverted = ranges.filter(({ start, end }) => start > end)
  const faults: RangeDefect[] = inverted.map(({ id, start, end }) => ({
    kind: 'inverted-range',
    from: start,
    to: end,
    ids: [id],
  }))
  let reached: { readonly ids: readonly number[]; readonly end: bigint } = { ids: [], end: -1n }
  const proper = ranges.filter((range) => !inverted.includes(range)).sort(byStart)
  for (const { id, start, end } of proper) {
    const ids = [...reached.ids, id]
    if (start > reached.end + 1n) faults.push({ kind: 'gap', from: reached.end + 1n, to: start - 1n, ids })
    if (start <= reached.end) {
      faults.push({ kind: 'overlap', from: start, to: end < reached.end ? end : reached.end, ids })
    }
    if (end > reached.end) reached = { ids: [id], end }
  }
  if (reached.end < lastKey)
    faults.push({ kind: 'gap', from: reached.end + 1n, to: lastKey, ids: reached.ids })
  return faults
}

const byStart = (a: { readonly start: bigint; readonly id: number }, b: typeof a): number =>
  a.start < b.start ? -1 : a.start > b.start ? 1 : a.id - b.id

const describe = ({ kind, from, to, ids }: RangeDefect): string => {
  const owners = `partition${agree(ids.length, '', 's')} ${ids.join(' and ')}`
  if (kind === 'inverted-range') return `${from} to ${to} (${owners})`
  const percent = (100 * Number(to - from + 1n)) / Number(lastKey + 1n)
  const share = `${percent < 0.01 ? 'less than 0.01' : Number(percent.toFixed(2))}% of all keys`
  return kind === 'gap' ? `${from} to ${to} (${share})` : `${from} to ${to} (${owners}; ${share})`
}
