import { type ActionText, type Lifecycle, preflight } from '@restate-preflight/core'
import type { HandlerOutage } from '@restate-preflight/core/helpers'
import type { FailingCalls } from '@restate-preflight/core/model'
import { handlerKey, handlerOf } from '../../calls.ts'
import { causeOf, type FailureFacts } from '../../failures.ts'

/** The failing calls that hold the keys for which most of these calls wait, the longest queue first. Empty if they wait for something else. */
export const findFailingHolders = (
  waiting: Pick<HandlerOutage, 'service' | 'position' | 'calls'>,
  { facts, lifecycle }: { readonly facts: FailureFacts; readonly lifecycle: Lifecycle },
): readonly FailingCalls[] => {
  if (waiting.position?.kind !== 'key') return []
  const holders: FailingCalls[] = []
  let heldUp = 0
  for (const calls of facts.failing) {
    if (calls.service !== waiting.service || calls.queued === 0) continue
    if (handlerOf(facts.services, calls)?.kind === 'shared') continue
    if (calls.reason === null || causeOf(calls, facts) === 'over') continue
    if (lifecycle.polling?.includes(calls) === true) continue
    holders.push(calls)
    heldUp += calls.count + calls.queued
  }
  return 2 * heldUp >= waiting.calls ? holders.sort((a, b) => b.queued - a.queued) : []
}

/** The step that leads to the error of the first of these calls. */
export const stepsForHolders = (holders: readonly FailingCalls[]): readonly ActionText[] =>
  holders.slice(0, 1).map((calls) => ({
    text: 'Find and fix the cause of the error that keeps the keys locked:',
    command: preflight('calls', handlerKey(calls)),
  }))
