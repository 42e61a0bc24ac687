import { type ActionText, type CheckContext, defineCheck } from '@restate-preflight/core'
import { defaultOutageLimit, elapsed, type HandlerOutage } from '@restate-preflight/core/helpers'
import type { FailingCalls } from '@restate-preflight/core/model'
import {
  callsThat,
  countOf,
  exampleOf,
  explaining,
  findingsBy,
  handlerKey,
  mayExplain,
  oldestOf,
  secondsOption,
} from '../../calls.ts'
import {
  causeOf,
  deploymentOf,
  errorOf,
  repairFacts,
  isLeftBehind,
  handlerOutagesOf,
  waitingCount,
} from '../../failures.ts'
import { findWayBack } from '../../rollback.ts'
import { asOptional, noteOnPins } from '../../steps.ts'
import { earlierPins, stepsForOldHangs } from './earlier-calls.ts'
import { findFailingHolders, stepsForHolders } from './key-holders.ts'
import {
  stepsForLargeState,
  stepsForLostJournals,
  stepsForMismatch,
  stepsForServerBug,
} from './known-errors.ts'
import { messages } from './messages.ts'
import { remedyAt, stepForFirstPolls, stepsToEndHangs } from './remedies.ts'
import { pausedCalls, retriedCalls, stepToResume, waitingCalls } from './single-calls.ts'

const messageFor = ({ because, share, isSlow }: HandlerOutage) => {
  const extent = share?.failed === share?.calls ? 'all' : 'many'
  if (because === 'unmoved') return isSlow === true ? 'slow' : (`${extent}-stuck` as const)
  return because === 'failed' ? (`${extent}-end-in-error` as const) : (`${extent}-fail` as const)
}

const options = {
  maxSeconds: secondsOption('how long a single call may be retried without progress, in seconds'),
  outageCalls: {
    type: 'integer',
    default: defaultOutageLimit.calls,
    minimum: 1,
    maximum: 20,
    summary: 'the default of `calls` in the setting `outages`',
  },
} as const

export const callsSucceed = defineCheck({
  id: 'services/calls-succeed',
  should: 'the calls of every handler succeed as they did before, and none is paused or keeps failing',
  tags: ['services'],
  settleMs: 0,
  facts: repairFacts,
  absence: { spared: ['outcomes', 'api', 'children'] },
  options,
  clues: ['weak-nodes'],
  messages,
  run(context) {
    const outages = handlerOutagesOf(context)
    const young = context.lifecycle.outages.find(({ kind }) => kind === 'handler')
    if (young !== undefined && outages.length === 0)
      context.unknown(`${young.problem}, but only for a moment so far`)
    const groups = Map.groupBy(outages, (outage) => `${outage.service} ${messageFor(outage)}`)
    for (const shows of [...groups.values()].slice(0, maxOfEach)) reportOutages(shows, context)
    reportSingleCalls(outages, context)
    // A finding would hide that the check is unknown.
    if (young === undefined || outages.length > 0) reportDoubts(context)
  },
})

type Context = CheckContext<typeof repairFacts, typeof messages, typeof options>

/** Keeps a check within 100 findings, which all have evidence. */
const maxOfEach = 33

/** One finding for the handlers of a service that fail in the same way. */
const reportOutages = (shows: readonly HandlerOutage[], context: Context): void => {
  const { facts, look, report } = context
  // Calls that wait for a key lead to its holder, which explains the other handlers too.
  const first = shows.find(({ position }) => position?.holder !== undefined) ?? shows[0]
  if (first === undefined) return
  const { service } = first
  const message = messageFor(first)
  const count = shows.reduce((sum, { calls }) => sum + calls, 0)
  const failing = facts.failing.filter(
    (calls) =>
      isRetried(first) &&
      isAmong(calls, shows) &&
      calls.reason !== null &&
      deploymentOf(calls, facts.services) === first.deployment,
  )
  const paused = failing.filter(({ status }) => status === 'paused')
  const resume = stepToResume('Then resume', paused, facts)
  const holders = findFailingHolders(first, context)
  const wayBack = findWayBack({ outages: shows, culprits: holders, failing: facts.failing }, context)
  const isReleased = wayBack.steps.length > 0
  const [usual, moves] = [
    withRemedy(messages[message].fix, remedyAt(first.position, first.isSlow), holders),
    stepsForOldHangs(shows, facts, look('api')),
  ]
  const steps = [
    ...stepsForServerBug([...failing, ...holders], look('api')),
    ...stepsForLargeState([...failing, ...holders]),
    ...moves,
    ...(moves.length > 0
      ? asOptional(usual)
      : isReleased
        ? [...usual.slice(0, 1), ...asOptional(usual.slice(1))]
        : usual),
    ...stepForFirstPolls(failing, look('outcomes')),
    ...stepsForMismatch([...failing, ...holders], facts),
    ...(isReleased ? [...wayBack.steps, ...asOptional(resume)] : [...noteOnPins(failing), ...resume]),
    ...stepsForLostJournals([...failing, ...holders], facts, context),
    ...stepsToEndHangs(shows, facts, context),
  ]
  report(
    message,
    {
      ...exampleOf(first),
      handlers: shows.map(({ handler }) => `${service}/${handler}`),
      deployments:
        first.isOlderThanDeployment === true ? earlierPins(shows, facts) : (first.deployment ?? 'none'),
      seen: first.seen.replace(/[\s.:]+$/, ''),
      beginning: wayBack.beginning,
      waiting: callsThat(count, 'waits', 'wait'),
      share: `${shows.reduce((sum, { share, calls }) => sum + (share?.failed ?? calls), 0)} of ${shows.reduce((sum, { share }) => sum + (share?.calls ?? 0), 0)} calls`,
      ended: callsThat(count, 'has', 'have'),
      age: elapsed(Math.max(...shows.map(({ seconds }) => seconds)) * 1_000),
    },
    {
      key: service,
      magnitude: count,
      severity: 'high',
      shows,
      fix: steps,
    },
  )
}

/** A remedy takes the place of the first step, which would only find out where the calls are. */
const withRemedy = (
  steps: readonly ActionText[],
  atPosition: readonly ActionText[],
  holders: readonly FailingCalls[],
): readonly ActionText[] => {
  const remedy = holders.length > 0 ? stepsForHolders(holders) : atPosition
  return remedy.length === 0 ? steps : [...remedy, ...asOptional(steps.slice(0, 1)), ...steps.slice(1)]
}

/** Calls that are blocked for `maxSeconds`, or paused, have findings with more exact advice. */
const reportDoubts = (context: Context): void => {
  const { facts, lifecycle, options, report } = context
  const { doubts = [] } = lifecycle
  const left = doubts.filter(
    ({ state, seconds }) =>
      state !== 'paused' && !(['retrying', 'unstarted'].includes(state) && seconds >= options.maxSeconds),
  )
  const calls = left.map((doubt) => ({
    ...doubt,
    deployment: null,
    count: doubt.calls,
    oldestSeconds: doubt.seconds,
  }))
  for (const { all, first, count } of findingsBy(
    calls,
    ({ service, because }) => `${service} ${because}`,
  ).slice(0, maxOfEach))
    report(
      first.because,
      {
        ...exampleOf(first),
        handlers: all.map(handlerKey),
        handler: handlerKey(first),
        loop: [first.service, first.objectKey ?? [], first.handler].flat().join('/'),
        others: count > 1 ? `In all, ${count} loops of ${first.service} have stopped. ` : '',
        seen: first.seen.replace(/[\s.:]+$/, ''),
        waiting: callsThat(count, 'waits', 'wait'),
        ended: callsThat(count, 'has', 'have'),
        age: oldestOf(all),
      },
      {
        key: first.service,
        magnitude: count,
        severity: 'medium',
        fix: [
          ...withRemedy(
            messages[first.because].fix,
            first.because === 'left-hanging' ? [] : remedyAt(first.position),
            findFailingHolders(first, context),
          ),
          ...stepsToEndHangs(all, facts, context),
        ],
      },
    )
}

/** The calls that are paused or keep failing while their handler works. */
const reportSingleCalls = (outages: readonly HandlerOutage[], context: Context): void => {
  const { facts, lifecycle, options, look, report } = context
  const { polling = [] } = lifecycle
  const { failing, services } = facts
  const retried = Map.groupBy(outages.filter(isRetried), ({ deployment }) => deployment)
  const older = outages.filter((outage) => isRetried(outage) && outage.isOlderThanDeployment === true)
  const api = look('api')
  const hasLasted = (calls: FailingCalls): boolean =>
    calls.status === 'paused' ||
    isAmong(calls, older) ||
    ((calls.oldestSeconds >= options.maxSeconds ||
      calls.hasFailedAgain === true ||
      isLeftBehind(calls, facts)) &&
      !polling.includes(calls))
  const stuck = failing.filter((calls) => {
    const cause = causeOf(calls, facts)
    const isInOutage =
      calls.reason !== null && isAmong(calls, retried.get(deploymentOf(calls, services)) ?? [])
    return hasLasted(calls) && (cause === 'over' || (cause === 'other' && !isInOutage))
  })
  const messageIdOf = (calls: FailingCalls) =>
    calls.status === 'paused' ? 'paused' : causeOf(calls, facts) === 'over' ? 'next-attempt' : 'retried'
  const groups = findingsBy(stuck, (calls) => `${calls.service} ${messageIdOf(calls)}`)
  for (const { all, first } of groups.slice(0, maxOfEach)) {
    const { service } = first
    const message = messageIdOf(first)
    const queued = waitingCount(all, services) - countOf(all)
    // Other calls wait for the keys of these calls, or for their results.
    const causes = outages.filter(
      (outage) =>
        (older.includes(outage) && all.some((calls) => calls.reason !== null && isAmong(calls, [outage]))) ||
        (outage.because === 'unmoved' &&
          ((outage.service === service && queued > 0 && mayExplain(countOf(all) + queued, outage)) ||
            outage.awaited?.includes(service) === true)),
    )
    // A release is not to blame for a pause by an operator, or for an error that is over.
    const culprits = message === 'next-attempt' ? [] : all.filter(({ reason }) => reason !== null)
    const dated = causes.filter(({ release }) => release === null || culprits.length > 0)
    const { beginning, steps: stepsBack } = findWayBack({ outages: dated, culprits, failing }, context)
    const advice = { context, api, stepsBack, maxSeconds: options.maxSeconds }
    const { count, isUpperBound, fix: steps } = callsFor[message](all, facts, advice)
    const fix = [...stepsForServerBug(all, api), ...stepsForLargeState(all), ...steps]
    const [one, many] = verbs[message]
    report(
      message,
      {
        service,
        ...exampleOf(first),
        calls: `${isUpperBound ? 'Up to ' : ''}${callsThat(count, one, many)}`,
        handlers: all.map(({ handler }) => handler),
        deployments: all.map((calls) => deploymentOf(calls, services)),
        error: errorOf(all),
        beginning,
        change:
          first.failedOn === undefined
            ? 'Other calls have succeeded since the last error.'
            : 'A newer deployment was registered since the last error.',
        waiting: callsThat(countOf(all) + queued, 'waits', 'wait'),
        age: oldestOf(all),
      },
      {
        key: service,
        magnitude: count + queued,
        fix,
        ...explaining(causes),
        ...(message === 'next-attempt' && causes.length === 0 && { severity: 'info' }),
      },
    )
  }
}

const callsFor = { paused: pausedCalls, retried: retriedCalls, 'next-attempt': waitingCalls } as const

const verbs = {
  paused: ['is', 'are'],
  retried: ['keeps', 'keep'],
  'next-attempt': ['waits', 'wait'],
} as const

const isRetried = ({ because }: HandlerOutage): boolean =>
  because === 'retried' || because === 'partly-retried'

const isAmong = (
  { service, handler }: FailingCalls,
  all: readonly Pick<FailingCalls, 'service' | 'handler'>[],
): boolean => all.some((one) => one.service === service && one.handler === handler)
