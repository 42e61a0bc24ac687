import {
  type ActionText,
  agree,
  defineCheck,
  facts,
  preflight,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import type { Partition } from '@restate-preflight/core/model'
import { patchForRanges } from './original-ranges.ts'

const lastKey = 2n ** 64n - 1n

const patchFormat = {
  text: 'To learn what to use for <PATCH>:',
  command: preflight('explain', 'consistency/key-space-covered-once'),
} as const

export const keySpaceCoveredOnce = defineCheck({
  id: 'consistency/key-space-covered-once',
  should: 'the ranges of the partitions cover every 64-bit key exactly once',
  tags: ['partitions', 'gate'],
  severity: 'critical',
  facts: { table: facts.partitionTable },
  settleMs: 0,
  messages: {
    gap: {
      summary: 'Some keys belong to no partition',
      details: 'No partition covers {ranges}.',
      impact:
        'Requests for these keys fail with "Cannot find partition". Requests for other keys work, so the problem looks intermittent.',
      fix: [
        patchFormat,
        {
          text: 'Then extend the partition below or above the gap. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', 'partition_table', '--patch', '<PATCH>'),
          dangerous: true,
        },
      ],
    },
    overlap: {
      keepNodesRunning: true,
      summary: 'Some keys belong to more than one partition',
      details: 'Several partitions cover {ranges}.',
      impact:
        'Nodes reject this partition table and keep the previous one. A node that restarts cannot load the table and does not start.',
      fix: [
        { text: 'Do not restart any node.', dangerous: true },
        patchFormat,
        {
          text: 'Then restore the old ranges. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', 'partition_table', '--patch', '<PATCH>'),
          dangerous: true,
        },
      ],
    },
    'inverted-range': {
      keepNodesRunning: true,
      summary: 'The range of a partition ends before it starts',
      details: 'Start and end of the range: {ranges}.',
      impact: 'The partition has no keys, and nodes may reject the partition table.',
      fix: [
        { text: 'Do not restart any node.', dangerous: true },
        patchFormat,
        {
          text: 'Then correct the range. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', 'partition_table', '--patch', '<PATCH>'),
          dangerous: true,
        },
      ],
    },
  },
  run({ facts, report, notApplicable }) {
    const { partitions } = facts.table
    if (partitions.length === 0) return notApplicable('the cluster has no partitions')
    const patch = patchForRanges(facts.table)
    for (const fault of faultsOf(partitions)) {
      const targets = fault.ids.map((id): Target => ({ kind: 'partition', id: String(id) }))
      report(
        fault.kind,
        { ranges: describe(fault) },
        patch === null ? { targets } : { targets, fix: restoring(patch, fault) },
      )
    }
  },
})

const restoring = (patch: string, { kind }: RangeDefect): readonly ActionText[] => [
  ...(kind === 'gap' ? [] : [{ text: 'Do not restart any node.', dangerous: true }]),
  {
    text: 'Restore the original ranges. The command applies the change immediately, even with --dry-run:',
    command: restatectl('metadata', 'patch', '--key', 'partition_table', '--patch', patch),
    dangerous: true,
  },
]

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
