import {
  type Ages,
  type CallGroup,
  durationSteps,
  type FailingCalls,
  type HandlerOutcomes,
  type InvocationCounts,
} from '../../model/index.ts'

/** Groups for a snapshot of an earlier release, which has only sums. Calls of unknown age are spread over the time in which they can lie. */
export const groupsOfSums = (
  handlers: readonly HandlerOutcomes[],
  failing: readonly FailingCalls[],
  { open, succeeded }: InvocationCounts,
): readonly CallGroup[] => {
  const sumsOf = ({ service, handler }: FailingCalls) =>
    handlers.filter((one) => one.service === service && one.handler === handler)
  const uncounted = failing.filter((calls) => sumsOf(calls).length === 0)
  return [
    ...handlers.flatMap(groupsOfOutcomes),
    ...failing.flatMap((calls) =>
      groupsOfFailing(
        calls,
        sumsOf(calls).find(({ deployment }) => deployment === calls.deployment),
      ),
    ),
    // The oldest snapshots only have the last success of each service.
    ...uncounted.flatMap((calls) =>
      succeeded
        .filter(({ service }) => service === calls.service)
        .map(({ lastSeconds }) => group(calls, 'succeeded', 1, [lastSeconds, lastSeconds])),
    ),
    // These releases did not time waits.
    ...open
      .filter(({ status }) => status === 'suspended')
      .map((calls) => group(calls, 'waiting', calls.count, [calls.minIdleSeconds, calls.minIdleSeconds])),
  ].filter(({ count }) => count > 0)
}

const group = (
  { service, handler, deployment }: Pick<CallGroup, 'service' | 'handler' | 'deployment'>,
  state: CallGroup['state'],
  count: number,
  ages: Ages,
  fields: Partial<CallGroup> = {},
): CallGroup => ({
  service,
  handler,
  deployment,
  state,
  count,
  started: ages,
  changed: ages,
  seconds: 0,
  ...fields,
})

const groupsOfOutcomes = (outcomes: HandlerOutcomes): readonly CallGroup[] => {
  const { retained, lately, slowSuccesses, failedInARow: streak, lastSuccessSeconds, unmoved } = outcomes
  const last = lastSuccessSeconds ?? streak?.firstSeconds ?? 0
  const past: Ages = [last + 900, last]
  const reached = [retained.succeeded - lately.succeeded, ...slowSuccesses]
  const status = Number(/^\[(\d+)\]/.exec(streak?.reason ?? '')?.[1] ?? 500)
  const error = { status, reason: streak?.reason ?? '', kind: 0 }
  return [
    ...reached.map((count, step) =>
      group(outcomes, 'succeeded', count - (reached[step + 1] ?? 0), past, {
        seconds: (4 / 3) * (durationSteps[step - 1] ?? 0),
      }),
    ),
    group(outcomes, 'succeeded', lately.succeeded, [30, 10]),
    group(outcomes, 'failed', retained.failed - (streak?.count ?? 0), past, {
      error: streak === null ? { ...error, status: 400 } : error,
    }),
    ...(streak === null
      ? []
      : [
          group(outcomes, 'failed', streak.count, [streak.firstSeconds, streak.lastSeconds], {
            error,
            example: streak.example,
          }),
        ]),
    ...unmoved.map(({ state, count, maxIdleSeconds, minIdleSeconds, example }) =>
      group(outcomes, state, count, [maxIdleSeconds, minIdleSeconds], { seconds: maxIdleSeconds, example }),
    ),
  ]
}

const groupsOfFailing = (calls: FailingCalls, sums: HandlerOutcomes | undefined): readonly CallGroup[] => {
  const { status, code, reason, count, oldestSeconds, newestSeconds, example, failedOn } = calls
  if (reason === null || failedOn !== undefined) return []
  const fields = { example, error: { status: 500, code: code ?? undefined, reason, kind: 0 } }
  const [older, known] = [count - newestSeconds.length, Math.max(0, ...newestSeconds)]
  const lately = known < 10 ? Math.min(older, sums?.lately.retried ?? 0) : 0
  return [
    group(
      calls,
      status,
      older - lately,
      [oldestSeconds, lately > 0 ? Math.min(30, oldestSeconds) : known],
      fields,
    ),
    group(calls, status, lately, [Math.min(30, oldestSeconds), known], fields),
    ...newestSeconds.map((age) => group(calls, status, 1, [age, age], fields)),
  ]
}
