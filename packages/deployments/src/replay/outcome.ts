import type { PinnedCall } from '@restate-preflight/core/host'
import type { ReplayGroup } from './replay-report.ts'

/** The result for one call. */
export type ReplayedCall = Pick<ReplayGroup, 'verdict' | 'cause' | 'step' | 'reason'>

/** A call with its result. */
export interface Replayed {
  readonly call: PinnedCall
  readonly outcome: ReplayedCall
}

export const fits: ReplayedCall = { verdict: 'fits', cause: null, step: null, reason: null }

export const doesNotFit = (
  cause: ReplayedCall['cause'],
  reason: string,
  step: number | null = null,
): ReplayedCall => ({
  verdict: 'does-not-fit',
  cause,
  step,
  reason,
})

export const unknown = (cause: ReplayedCall['cause'], reason: string): ReplayedCall => ({
  verdict: 'unknown',
  cause,
  step: null,
  reason,
})

/** It ends the replay, and is compared by identity. */
export const leftReplay = unknown(
  'no-answer',
  'the SDK went on after the journal, and may have executed a step',
)
