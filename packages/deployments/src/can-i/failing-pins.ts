/** Calls that already fail at an address must not keep the fix or the rollback from being registered there. */
import { invokedStatuses, noteOnChangedSteps } from '@restate-preflight/core/helpers'
import { changedAgo, countOf, handlerKey, verdictsIn } from '@restate-preflight/core/host'
import type { CallGroup, OpenCalls } from '@restate-preflight/core/model'
import { callsThat, handlerNames } from '../calls-text.ts'
import type { RegisterSituation } from './register-situation.ts'

/** The pinned calls that keep failing in their code. Calls that poll, or that only wait for their endpoint, can still be harmed. */
export const failingPins = ({ known, snapshot, question }: RegisterSituation): readonly CallGroup[] => {
  if (known === undefined) return []
  // If the code in question already runs at the address, a journal that does not fit is its own fault.
  const isRunning = known.signsOfOtherCode.length > 0 && question.isManifestGiven !== true
  const codes = ['RT0007', ...(isRunning ? [] : ['RT0016'])]
  return verdictsIn(snapshot).flatMap(({ groups, results, limits }) => {
    const failing = groups.filter(
      (group) =>
        group.deployment === known.id &&
        results.get(group) === 'retried' &&
        codes.includes(group.error?.code ?? ''),
    )
    return changedAgo(...failing).oldest >= limits.seconds ? failing : []
  })
}

/** The pinned calls without these failing ones. */
export const workingPins = (
  pinned: readonly OpenCalls[],
  failing: readonly CallGroup[],
): readonly OpenCalls[] => {
  const left = new Map(
    [...Map.groupBy(failing, (group) => `${handlerKey(group)} ${group.state}`)].map(([key, own]) => [
      key,
      countOf(own),
    ]),
  )
  // A failing call is only running for the moment of an attempt.
  return pinned
    .toSorted((a, b) => Number(a.status === 'running') - Number(b.status === 'running'))
    .flatMap((calls) => {
      const key = `${handlerKey(calls)} ${invokedStatuses.includes(calls.status) ? 'retrying' : calls.status}`
      const count = calls.count - (left.get(key) ?? 0)
      left.set(key, Math.max(-count, 0))
      return count > 0 ? { ...calls, count } : []
    })
}

export const failingNotes = (situation: RegisterSituation): readonly string[] => {
  const failing = failingPins(situation)
  return failing.length === 0
    ? []
    : [
        `${callsThat(countOf(failing), 'are')} already failing at this address, which is not held against the new code: ${handlerNames(failing)}. ${noteOnChangedSteps}`,
      ]
}
