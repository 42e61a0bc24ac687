import type { CallGroup } from '../../model/index.ts'
import { changedAgo } from './ages.ts'
import type { CallResult } from './classify.ts'
import type { HandlerCalls } from './evidence.ts'
import { isOpen } from './series.ts'
import { thresholds } from './thresholds.ts'

const { freshSeconds, lateFactor } = thresholds

/** The loops that have completed a round on the code that is verified, if no call of their handler has ever ended, and none stands still. */
export const findWorkingLoops = (
  { groups, releaseSeconds, watchSeconds }: HandlerCalls,
  results: ReadonlyMap<CallGroup, CallResult>,
): readonly CallGroup[] => {
  if (watchSeconds === undefined || !groups.every(isOpen)) return []
  const open = groups.filter(
    (group) => results.get(group) === 'open' && changedAgo(group).oldest <= releaseSeconds,
  )
  const loops: CallGroup[] = []
  let idleLimit: number = freshSeconds
  for (const group of open) {
    const round = group.position?.lastRound
    if (round === undefined || round.ageSeconds > releaseSeconds) continue
    loops.push(group)
    idleLimit = Math.max(idleLimit, lateFactor * round.seconds)
  }
  return open.every((group) => changedAgo(group).oldest <= idleLimit || isAsleep(group)) ? loops : []
}

const isAsleep = ({ position }: CallGroup): boolean => (position?.dueSeconds ?? -Infinity) > -freshSeconds
