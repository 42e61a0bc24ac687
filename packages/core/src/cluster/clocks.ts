import { restateDurationMs } from '../words/quantities.ts'
import type { NodeClock, NodeSettings } from '../model/index.ts'

/** A node whose clock certainly differs so much from those of the others that gossip between them is ignored. */
export interface WrongClock {
  readonly node: string
  /** Compared with the other nodes; negative if it is behind. */
  readonly aheadMs: number
  /** How far `aheadMs` can be off. */
  readonly errorMs: number
  /** The difference that Restate tolerates. */
  readonly limitMs: number
}

/**
 * The nodes outside of the largest group whose clocks may agree. Of equally large groups, the one closer to the clock of this machine is
 * taken as right. A node ignores gossip that was sent more than its `gossip-time-skew-threshold` in its future, so the limit of the node
 * that is behind applies. Source: `FdState::can_admit_message`.
 */
export const wrongClocks = (
  clocks: ReadonlyMap<string, NodeClock>,
  settings: ReadonlyMap<string, NodeSettings>,
): readonly WrongClock[] => {
  const all = [...clocks].map(([node, clock]): Measured => ({
    ...clock,
    node,
    limitMs: readSkewLimitMs(settings.get(node)),
  }))
  const [reference] = all
    .map(({ minAheadMs }) => all.filter((other) => tolerates(other, minAheadMs)))
    .map((group) => ({ group, median: medianOf(group) }))
    .toSorted(
      (a, b) =>
        b.group.length - a.group.length ||
        Math.abs(middleOf(a.median)) - Math.abs(middleOf(b.median)) ||
        middleOf(a.median) - middleOf(b.median),
    )
  if (reference === undefined) return []
  const { group, median } = reference
  return all
    .filter((clock) => !group.includes(clock))
    .map((clock) => {
      const aheadMs = Math.round(middleOf(clock) - middleOf(median))
      return {
        node: clock.node,
        aheadMs,
        errorMs: Math.ceil((widthOf(clock) + widthOf(median)) / 2),
        limitMs: aheadMs < 0 ? clock.limitMs : Math.min(...group.map(({ limitMs }) => limitMs)),
      }
    })
}

/** `30 s behind` or `1.5 s ahead of`. */
export const offsetText = ({ aheadMs }: Pick<WrongClock, 'aheadMs'>): string => {
  const seconds = Math.abs(aheadMs) / 1_000
  return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} s ${aheadMs < 0 ? 'behind' : 'ahead of'}`
}

interface Measured extends NodeClock {
  readonly node: string
  readonly limitMs: number
}

/** Whether a node may accept gossip from a clock that is this far ahead, and is not ahead of that clock itself. */
const tolerates = ({ minAheadMs, maxAheadMs, limitMs }: Measured, aheadMs: number): boolean =>
  minAheadMs <= aheadMs && aheadMs <= maxAheadMs + limitMs

const middleOf = ({ minAheadMs, maxAheadMs }: NodeClock): number => (minAheadMs + maxAheadMs) / 2

const widthOf = ({ minAheadMs, maxAheadMs }: NodeClock): number => maxAheadMs - minAheadMs

const medianOf = (group: readonly NodeClock[]): NodeClock =>
  group.toSorted((a, b) => middleOf(a) - middleOf(b))[Math.floor(group.length / 2)] ?? {
    minAheadMs: 0,
    maxAheadMs: 0,
  }

const defaultLimitMs = 1_000

/** Before 1.7, Restate does not report its settings. */
const readSkewLimitMs = (settings: NodeSettings | undefined): number =>
  restateDurationMs(settings?.['gossip-time-skew-threshold'] ?? '') || defaultLimitMs
