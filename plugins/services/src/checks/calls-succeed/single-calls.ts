import type { ActionText, Fact } from '@restate-preflight/core'
import { type CallQuery, changeCalls, instantOf } from '@restate-preflight/core/helpers'
import type { AdminApi, FailingCalls } from '@restate-preflight/core/model'
import { countOf } from '../../calls.ts'
import { type EndingContext, stepsToKill, stepToEndGently } from '../../endings.ts'
import { type FailureFacts, isOnEarlierDeployment } from '../../failures.ts'
import {
  asOptional,
  chosenFailing,
  failingQuery,
  noteOnPins,
  type Queried,
  stepsToLatest,
} from '../../steps.ts'
import { stepsForLostJournals, stepsForMismatch } from './known-errors.ts'
import { inspect } from './messages.ts'

/** What a finding about calls that fail while their handler works counts, and what it advises. */
export interface SingleCalls {
  readonly count: number
  /** Whether fewer calls may have failed for this long. */
  readonly isUpperBound: boolean
  readonly fix: readonly ActionText[]
}

/** What the advice depends on, besides the calls. */
interface Circumstances {
  readonly context: EndingContext
  readonly api: Fact<AdminApi>
  /** The rollback, if the calls cause an outage that began with a release. */
  readonly stepsBack: readonly ActionText[]
  readonly maxSeconds: number
}

/** For paused calls of one service. */
export const pausedCalls = (
  all: readonly FailingCalls[],
  facts: FailureFacts,
  { context, api, stepsBack }: Circumstances,
): SingleCalls => {
  const earlier = all.filter((calls) => isOnEarlierDeployment(calls, facts))
  const current = all.filter((calls) => !earlier.includes(calls))
  return {
    count: countOf(all),
    isUpperBound: false,
    fix: [
      all.some(({ reason }) => reason !== null)
        ? inspect
        : {
            ...inspect,
            text: 'An operator has paused the calls. Make sure that the reason for the pause is over:',
          },
      ...stepsForMismatch(all, facts),
      ...(stepsBack.length > 0
        ? [
            ...stepsBack,
            ...asOptional(stepToResume('If you have fixed the release instead, resume', current, facts)),
          ]
        : [...noteOnPins(current), ...stepToResume('Then resume', current, facts)]),
      ...(earlier.length === 0 ? [] : stepsToLatest(earlier, chosenFailing(earlier, facts), facts, api)),
      ...asOptional(stepToResume('If you have fixed the earlier deployment instead, resume', earlier, facts)),
      ...stepsForLostJournals(all, facts, context),
      ...stepsToEnd(hopeless, all, chosenFailing(all, facts), context),
    ],
  }
}

/** For retried calls of one service. Those that began to fail within `maxSeconds` may still succeed, and are left out, unless a repair has failed. */
export const retriedCalls = (
  all: readonly FailingCalls[],
  facts: FailureFacts,
  { context, api, stepsBack, maxSeconds }: Circumstances,
): SingleCalls => {
  const earlier = all.filter((calls) => isOnEarlierDeployment(calls, facts))
  const current = all.filter((calls) => !earlier.includes(calls))
  const youngOf = ({ newestSeconds }: FailingCalls) => newestSeconds.filter((age) => age < maxSeconds).length
  const young = current.some(({ hasFailedAgain }) => hasFailedAgain)
    ? 0
    : current.reduce((sum, calls) => sum + youngOf(calls), 0)
  const left = chosenFailing(earlier, facts)
  const lasting =
    young === 0 ? chosenFailing(current, facts) : failingFor(maxSeconds, failingQuery(current, facts))
  return {
    count: countOf(all) - young,
    isUpperBound: young > 0 && current.some((calls) => youngOf(calls) === calls.newestSeconds.length),
    fix: [
      { ...inspect, optional: earlier.length > 0 },
      ...stepsForMismatch(all, facts),
      ...(stepsBack.length > 0 ? stepsBack : noteOnPins(current)),
      ...stepsForLostJournals(all, facts, context),
      ...(current.length === 0 ? [] : stepsToEnd(hopeless, current, lasting, context)),
      ...(earlier.length === 0
        ? []
        : [...stepsToLatest(earlier, left, facts, api), ...stepsToEnd('Otherwise', earlier, left, context)]),
    ],
  }
}

/** For calls of one service whose error is over. */
export const waitingCalls = (all: readonly FailingCalls[], facts: FailureFacts): SingleCalls => ({
  count: countOf(all),
  isUpperBound: false,
  fix: stepToResume('The next attempt starts by itself. To start it now, resume', all, facts),
})

/** The step that resumes these calls, or retries them at once; none if there are no calls. `verb` is the beginning of its sentence. */
export const stepToResume = (
  verb: string,
  all: readonly FailingCalls[],
  facts: FailureFacts,
): readonly ActionText[] => {
  if (all.length === 0) return []
  const { selection, named } = chosenFailing(all, facts)
  const calls = all[0]?.status === 'paused' ? named.replace(/calls?$/, 'paused $&') : named
  return [{ text: `${verb} ${calls}:`, command: changeCalls('resume', selection) }]
}

const hopeless = 'If no fix is possible'

const stepsToEnd = (
  condition: string,
  groups: readonly FailingCalls[],
  calls: Queried,
  context: EndingContext,
): readonly ActionText[] => stepsToKill(condition, calls, context, [stepToEndGently(groups, calls)])

/** Ages are rounded to a tenth of a second. */
const failingFor = (seconds: number, all: CallQuery): Queried => {
  const query =
    all.asOf == null ? all : { ...all, asOf: instantOf(Date.parse(all.asOf) - seconds * 1_000 + 50) }
  return {
    selection: query,
    query,
    named: `the calls that have failed for ${seconds} s or more`,
    them: 'them',
  }
}
