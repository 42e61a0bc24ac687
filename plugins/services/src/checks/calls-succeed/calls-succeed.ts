import { type CheckContext, defineCheck } from '@restate-preflight/core'
import {
  defaultOutageLimit,
  elapsed,
  type HandlerOutage,
  historyOf,
  isExpected,
} from '@restate-preflight/core/host'
import type { FailingCalls } from '@restate-preflight/core/model'
import { beginningOf, callsThat, explaining, findingsBy, oldestOf, secondsOption } from '../../calls.ts'
import { causeOf, deploymentOf, errorOf, failureFacts, outagesOf, waitingCount } from '../../failures.ts'
import { messages, rollBack, stepsForPaused, stepsForRetries } from './messages.ts'

const messageFor = {
  retried: 'all-fail',
  'partly-retried': 'many-fail',
  failed: 'all-end-in-error',
  unmoved: 'all-stuck',
} as const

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
  facts: failureFacts,
  absence: { spared: ['outcomes'] },
  options,
  messages,
  run(context) {
    const outages = outagesOf(context)
    const young = context.lifecycle.outages.find(({ kind }) => kind === 'handler')
    if (young !== undefined && outages.length === 0)
      context.unknown(`${young.problem}, but only for a moment so far`)
    const groups = Map.groupBy(outages, ({ service, because }) => `${service} ${because}`)
    for (const shows of [...groups.values()].slice(0, maxOfEach)) reportOutages(shows, context)
    reportSingleCalls(outages, context)
  },
})

type Context = CheckContext<typeof failureFacts, typeof messages, typeof options>

/** A check may report 100 findings. */
const maxOfEach = 50

/** One finding for the handlers of a service that fail in the same way. */
const reportOutages = (shows: readonly HandlerOutage[], { facts, report }: Context): void => {
  const [first] = shows
  if (first === undefined) return
  const { service, example, because } = first
  const message = messageFor[because]
  const count = shows.reduce((sum, { calls }) => sum + calls, 0)
  const hasPaused = facts.failing.some((calls) => calls.status === 'paused' && isAmong(calls, shows))
  const steps = isRetried(first) && !hasPaused ? stepsForRetries : messages[message].fix
  report(
    message,
    {
      service,
      example,
      handlers: shows.map(({ handler }) => `${service}/${handler}`),
      deployments: first.deployment ?? 'none',
      seen: first.seen.replace(/[\s.:]+$/, ''),
      beginning: beginningOf(shows),
      waiting: callsThat(count, 'waits', 'wait'),
      ended: callsThat(count, 'has', 'have'),
      age: elapsed(Math.max(...shows.map(({ seconds }) => seconds)) * 1_000),
    },
    {
      key: service,
      magnitude: count,
      severity: 'high',
      shows,
      fix: shows.some(({ release }) => release !== null) ? [rollBack, ...steps] : steps,
    },
  )
}

/** The calls that are paused or keep failing while their handler works. */
const reportSingleCalls = (
  outages: readonly HandlerOutage[],
  { facts, options, look, report }: Context,
): void => {
  const { failing, services } = facts
  const retried = Map.groupBy(outages.filter(isRetried), ({ deployment }) => deployment)
  const outcomes = look('outcomes')
  const known = outcomes.status === 'collected' ? outcomes.value.handlers : []
  const historyFor = (calls: FailingCalls) => historyOf(known.filter((one) => isAmong(calls, [one])))
  const hasLasted = (calls: FailingCalls): boolean =>
    calls.status === 'paused' ||
    (calls.oldestSeconds >= options.maxSeconds && !isExpected(calls, historyFor(calls)))
  const stuck = failing
    .filter((calls) => causeOf(calls, facts) === 'other' && hasLasted(calls))
    .filter((calls) => !isAmong(calls, retried.get(deploymentOf(calls, services)) ?? []))
  for (const { all, first, count } of findingsBy(
    stuck,
    ({ service, status }) => `${service} ${status}`,
  ).slice(0, maxOfEach)) {
    const { service, status, example } = first
    const waiting = waitingCount(all, services)
    // The calls of the handler are stuck behind these.
    const causes = outages.filter(
      (outage) => outage.service === service && outage.because === 'unmoved' && waiting > count,
    )
    report(
      status === 'paused' ? 'paused' : 'retried',
      {
        service,
        example,
        calls: status === 'paused' ? callsThat(count, 'is', 'are') : callsThat(count, 'keeps', 'keep'),
        handlers: all.map(({ handler }) => handler),
        deployments: all.map((calls) => deploymentOf(calls, services)),
        error: errorOf(all),
        waiting: callsThat(waiting, 'waits', 'wait'),
        age: oldestOf(all),
      },
      {
        key: service,
        magnitude: waiting,
        fix: status === 'paused' ? stepsForPaused : stepsForRetries,
        ...explaining(causes),
      },
    )
  }
}

const isRetried = ({ because }: HandlerOutage): boolean =>
  because === 'retried' || because === 'partly-retried'

const isAmong = (
  { service, handler }: FailingCalls,
  all: readonly Pick<FailingCalls, 'service' | 'handler'>[],
): boolean => all.some((one) => one.service === service && one.handler === handler)
