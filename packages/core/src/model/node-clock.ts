/**
 * How far the clock of a node is ahead of the clock of this machine, in milliseconds; negative if it is behind. The true value is between
 * both bounds. Only differences between nodes matter, so the clock of this machine may be wrong.
 */
export interface NodeClock {
  readonly minAheadMs: number
  readonly maxAheadMs: number
}
